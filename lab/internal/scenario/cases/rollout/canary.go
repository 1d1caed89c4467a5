package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// CanaryStopsFleet is the scenario canary-stops-fleet.
var CanaryStopsFleet = harness.Scenario{
	Name: "canary-stops-fleet",
	Purpose: "Four clusters in three waves get a change that breaks a workload, and later one whose new pods never become ready. Only the " +
		"first wave gets them, also after a killed manager, a rollback of that wave and a further commit. A good change reaches all.",
	Setup:  harness.Setup{ProviderLater: true},
	Large:  true,
	Plugin: true,
	Play:   playCanaryStopsFleet,
}

const (
	soakTime = 30 * time.Second
	// openAfter is longer than a barrier that wrongly opens would stay closed: the soak time, and three
	// observations of a canary.
	openAfter = soakTime + 45*time.Second
	// The contents of the file on the hosts. The workload is not ready with badContent.
	firstContent, badContent, goodContent = "first", "bad", "good"
	shopName                              = "shop"
)

var (
	inWaves = control.StartRequest{Args: []string{"--wave-soak-time=" + soakTime.String()}}
	// A change that reaches no canary within the soak time is meant for the later waves alone, and begins there. A busy
	// workstation needs minutes to show that they wait for it.
	whileCommitArrives = control.StartRequest{Args: []string{"--wave-soak-time=1h"}}
)

// wavedFleet contains clusters with one server, by wave. Later waves come first by name, and get each change first.
type wavedFleet struct {
	r     *harness.Run
	waves [][]*harness.Cluster
	// servers contains the name of the host of each cluster.
	servers map[*harness.Cluster]string
}

func (f *wavedFleet) all() []*harness.Cluster      { return slices.Concat(f.waves...) }
func (f *wavedFleet) canaries() []*harness.Cluster { return f.waves[0] }
func (f *wavedFleet) later() []*harness.Cluster    { return slices.Concat(f.waves[1:]...) }

func playCanaryStopsFleet(ctx context.Context, r *harness.Run) {
	harness.Require(r.Lab.StartProvider(ctx, whileCommitArrives), "start the manager")
	f := createWaves(ctx, r)
	began := time.Now()

	r.Note("giving all clusters a file that breaks the workload, the canaries last")
	f.set(ctx, f.later(), badContent)
	f.awaitBlocker(ctx, "")
	f.set(ctx, f.canaries(), badContent)
	harness.Require(r.RestartManager(ctx, inWaves))
	f.awaitOperator(ctx, "wait_for_health_checks")
	r.Figure(timeline.Took("from the bad change to canaries that need an operator", time.Since(began)))
	f.checkBroken(ctx)
	f.checkStopped(ctx, "while the canaries fail", "health check "+shopName+" fails")

	r.Note("killing the manager, and starting the manager again")
	harness.Require(r.RestartManager(ctx, inWaves))
	f.checkStopped(ctx, "after a killed manager", "health check "+shopName+" fails")

	r.Note("rolling back only the canaries, and removing Drover's annotation as kubectl replace would")
	f.set(ctx, f.canaries(), firstContent)
	f.awaitOperator(ctx, "stop_later_waves")
	for _, c := range f.canaries() {
		reconciling, stalled := reports(ctx, c, controlplanev1.ReconcilingCondition), reports(ctx, c, controlplanev1.StalledCondition)
		r.Check(c.Spec.Name, "is Current for Helm and Flux after its rollback", !reconciling && !stalled, "Reconciling %t, Stalled %t", reconciling, stalled)
		c.Annotate(ctx, c.PlaneAt(harness.ControlPlaneKind.Version), controlplanev1.WaveRecordAnnotation, nil)
	}
	harness.Require(r.RestartManager(ctx, inWaves))
	f.checkStopped(ctx, "after the rollback and another killed manager", "rolled back")
	f.checkStatus(ctx)

	r.Note("adding a harmless file to the list of each cluster, which still has the bad file in later waves")
	motd := harness.Fields{"path": "/etc/motd", "content": "welcome"}
	f.setFiles(ctx, f.later(), append(filesOf(badContent, shop()), motd))
	f.setFiles(ctx, f.canaries(), append(filesOf(firstContent, shop()), motd))
	f.awaitOperator(ctx, "stop_later_waves")
	f.checkStopped(ctx, "after the canaries have soaked a further commit", "has rolled back or corrected a change of files")

	r.Note("reverting the change in all clusters")
	f.set(ctx, f.all(), firstContent)
	f.awaitSettled(ctx, firstContent)

	f.rollOutStuckWorkload(ctx)
	f.rollOutGoodChange(ctx)
	r.CheckNone("fleet", "no Machine was created", f.replacedSince(began), "%d clusters", len(f.all()))
	f.canaries()[0].DrawPage("A bad change stops at the canaries")
}

// rollOutStuckWorkload gives the workload new pods that never become ready, while its old pod stays available.
func (f *wavedFleet) rollOutStuckWorkload(ctx context.Context) {
	f.r.Note("giving all clusters a manifest whose pods never become ready")
	stuck := shop()
	stuck.Spec.ProgressDeadlineSeconds = new(int32(30))
	stuck.Spec.Template.Spec.Containers[0].ReadinessProbe.Exec.Command = []string{"/bin/sh", "-c", "false"}
	f.setFiles(ctx, f.all(), filesOf(firstContent, stuck))
	f.awaitOperator(ctx, "wait_for_health_checks")
	for _, c := range f.canaries() {
		f.r.Check(c.Spec.Name, "needs an operator although the old pod is available", isShopReady(ctx, c), "%s", verdictOf(ctx, c).Message)
	}
	f.checkStopped(ctx, "while the rollout of the workload is stuck", "health check "+shopName+" fails")
	f.set(ctx, f.all(), firstContent)
	f.awaitSettled(ctx, firstContent)
}

// createWaves creates the clusters at the same time, each with a workload and a health check.
func createWaves(ctx context.Context, r *harness.Run) *wavedFleet {
	// Six clusters can keep two cores busy even while nothing changes.
	waveOf := []int{0, 0, 1, 2}
	f := &wavedFleet{r: r, waves: make([][]*harness.Cluster, slices.Max(waveOf)+1), servers: map[*harness.Cluster]string{}}
	all, errs := make([]*harness.Cluster, len(waveOf)), make([]error, len(waveOf))
	var group sync.WaitGroup
	for i := range all {
		s := harness.Spec{
			Name: fmt.Sprintf("site-%c", 'd'-i), Servers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60,
			InPlace: changes.RequireInPlace, Files: filesOf(firstContent, shop()),
			Annotations: map[string]string{controlplanev1.RolloutOrderAnnotation: strconv.Itoa(waveOf[i])},
		}
		group.Go(func() { errs[i] = harness.Attempt(func() { all[i] = r.Create(ctx, s) }) })
	}
	group.Wait()
	harness.Require(errors.Join(errs...))
	for i, c := range all {
		f.waves[waveOf[i]] = append(f.waves[waveOf[i]], c)
		f.servers[c] = harness.Must(c.Servers(ctx))[0].Spec.InfrastructureRef.Name
		c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{
			"minHealthySeconds": 10, "healthCheckTimeoutSeconds": 60,
			"healthChecks": []any{harness.Fields{"name": shopName, "kind": "Deployment", "namespace": harness.Namespace, "objectName": shopName}},
		}})
	}
	f.awaitSettled(ctx, firstContent)
	return f
}

// filesOf returns the file with the setting, and a manifest that RKE2 applies.
func filesOf(content string, workload *appsv1.Deployment) []any {
	workload.APIVersion, workload.Kind = "apps/v1", "Deployment"
	return []any{
		harness.Fields{"path": harness.SettingFile, "content": content},
		harness.Fields{"path": "/var/lib/rancher/rke2/server/manifests/shop.yaml", "content": string(harness.Must(yaml.Marshal(workload)))},
	}
}

// shop returns a workload that is ready unless the file on its host has the bad content.
func shop() *appsv1.Deployment {
	d := harness.Deployment(shopName, 1, "while :; do sleep 3600; done", corev1.PodSpec{
		Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}},
		Volumes:     []corev1.Volume{{Name: "etc", VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/etc"}}}},
	})
	container := &d.Spec.Template.Spec.Containers[0]
	container.VolumeMounts = []corev1.VolumeMount{{Name: "etc", MountPath: "/run/host/etc", ReadOnly: true}}
	container.ReadinessProbe = &corev1.Probe{
		ProbeHandler:  corev1.ProbeHandler{Exec: &corev1.ExecAction{Command: []string{"/bin/sh", "-c", "grep -qv " + badContent + " /run/host" + harness.SettingFile}}},
		PeriodSeconds: 2, TimeoutSeconds: 20, FailureThreshold: 1,
	}
	return d
}

func (f *wavedFleet) set(ctx context.Context, clusters []*harness.Cluster, content string) {
	f.setFiles(ctx, clusters, filesOf(content, shop()))
}

func (f *wavedFleet) setFiles(ctx context.Context, clusters []*harness.Cluster, files []any) {
	for _, c := range slices.Backward(clusters) {
		c.PatchPlane(ctx, harness.Fields{"files": files})
	}
}

// content returns what the file on the host of a cluster contains.
func (f *wavedFleet) content(ctx context.Context, c *harness.Cluster) string {
	return strings.TrimSpace(harness.Must(f.r.Script(ctx, f.servers[c], "cat "+harness.SettingFile)))
}

func isShopReady(ctx context.Context, c *harness.Cluster) bool {
	d := &appsv1.Deployment{}
	harness.Require(client.IgnoreNotFound(c.Workload.Get(ctx, client.ObjectKey{Namespace: harness.Namespace, Name: shopName}, d)))
	return d.Status.AvailableReplicas == 1
}

// verdictOf returns the verdict about the current spec, zero if there is none yet.
func verdictOf(ctx context.Context, c *harness.Cluster) controlplanev1.Verdict {
	plane := c.TypedPlane(ctx)
	if plane.Status.ObservedGeneration != plane.Generation || plane.Status.Verdict == nil {
		return controlplanev1.Verdict{}
	}
	return *plane.Status.Verdict
}

// awaitOperator waits until the canaries need an operator under a rule.
func (f *wavedFleet) awaitOperator(ctx context.Context, rule string) {
	for _, c := range f.canaries() {
		c.WaitNone(ctx, c.Spec.Name+" to need an operator under "+rule, func(ctx context.Context) []string {
			if v := verdictOf(ctx, c); v.State != controlplanev1.VerdictNeedsOperator || v.Rule != rule {
				return []string{fmt.Sprintf("%s: %s", v.State, v.Message)}
			}
			return nil
		})
	}
}

// awaitSettled waits until all clusters have a content and a ready workload, and need nothing.
func (f *wavedFleet) awaitSettled(ctx context.Context, content string) {
	for _, c := range f.all() {
		c.WaitNone(ctx, c.Spec.Name+" to settle", func(ctx context.Context) []string {
			if v := verdictOf(ctx, c); v.State != controlplanev1.VerdictSettled || !isShopReady(ctx, c) {
				return []string{fmt.Sprintf("%s: %s", v.State, v.Message)}
			}
			return nil
		})
		has := f.content(ctx, c)
		f.r.Check(c.Spec.Name, "is settled with a ready workload and the content "+content, has == content, "%s", has)
	}
}
