package observe_test

import (
	"encoding/json"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/test/support/clustertest"
)

const nextPatch = "v1.36.3+rke2r2"

func observed(t *testing.T, o *observe.Observer, s *scope.Scope) model.Observation {
	t.Helper()
	observation, err := o.Observe(t.Context(), s)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return observation
}

// changing returns a scope whose server m0 has a change to the next patch release.
func changing(t *testing.T, w *clustertest.World, step model.ChangeStep, state model.ChangeState) *scope.Scope {
	t.Helper()
	s := w.Scope()
	s.ControlPlane.Spec.Version, s.ControlPlane.Spec.Rollout.InPlace.Mode = nextPatch, controlplanev1.InPlacePrefer
	_, to := desired.ServerStates(s.ControlPlane, s.Machines["m0"], s.Configs["m0"])
	text, err := json.Marshal(restart.ChangeRecord{ID: "a", Step: step, State: state, Digest: to.Digest(), HealthTimeoutSeconds: 600})
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	s.Machines["m0"].Annotations[controlplanev1.ChangeAnnotation] = string(text)
	return s
}

func TestChangeIsDesired(t *testing.T) {
	w := clustertest.New(t, 0)
	w.AddServer(0)
	for name, c := range map[string]struct {
		step model.ChangeStep
		edit func(*scope.Scope)
		want bool
	}{
		"the same spec":        {model.StepPrepare, func(*scope.Scope) {}, true},
		"another version":      {model.StepPrepare, func(s *scope.Scope) { s.ControlPlane.Spec.Version = "v1.36.3+rke2r3" }, false},
		"a replacement reason": {model.StepPrepare, func(s *scope.Scope) { s.ControlPlane.Spec.MachineTemplate.Spec.InfrastructureRef.Name = "other" }, false},
		"nothing to change":    {model.StepPrepare, func(s *scope.Scope) { s.Machines["m0"].Spec.Version = nextPatch }, false},
		"an interrupted end":   {model.StepSwitch, func(s *scope.Scope) { s.Machines["m0"].Spec.Version = nextPatch }, true},
		"running, more time":   {model.StepSwitch, func(s *scope.Scope) { s.ControlPlane.Spec.Rollout.InPlace.HealthTimeoutSeconds = ptr.To[int32](900) }, true},
		"reverted, same spec":  {model.StepEnded, func(*scope.Scope) {}, true},
		"reverted, more time":  {model.StepEnded, func(s *scope.Scope) { s.ControlPlane.Spec.Rollout.InPlace.HealthTimeoutSeconds = ptr.To[int32](900) }, false},
	} {
		s := changing(t, w, c.step, model.ChangeSucceeded)
		c.edit(s)
		NewWithT(t).Expect(observed(t, observer(w, &network{}), s).Machines[0].Change.Desired).To(Equal(c.want), name)
	}
}

// The only server's API is away, and the state changes: the step still becomes overdue.
func TestChangeBecomesOverdue(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	w.Connected = false
	now, o := time.Now(), observer(w, &network{})
	o.Now = func() time.Time { return now }
	after := func(d time.Duration, state model.ChangeState) []any {
		now = now.Add(d)
		c := observed(t, o, changing(t, w, model.StepSwitch, state)).Machines[0].Change
		return []any{c.For, c.Late, c.Overdue}
	}
	g.Expect(after(0, model.ChangeRunning)).To(Equal([]any{time.Duration(0), false, false}))
	g.Expect(after(20*time.Minute, model.ChangeRunning)).To(Equal([]any{20 * time.Minute, true, false}))
	g.Expect(after(40*time.Minute, model.ChangeFailed)).To(Equal([]any{time.Duration(0), true, true}))
}

// A superseded server that is unreachable is deleted.
func TestSupersededCountsFromTheChangeInPlace(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	w.AddServer(1)
	for version, want := range map[string][]bool{nextPatch: {false, false}, clustertest.Version: {true, false}} {
		s := w.Scope()
		s.ControlPlane.Spec.Version = version
		older, younger := s.Machines["m0"], s.Machines["m1"]
		older.CreationTimestamp, younger.CreationTimestamp = metav1.Unix(1, 0), metav1.Unix(2, 0)
		older.Spec.Version, older.Annotations[controlplanev1.ChangedAtAnnotation] = nextPatch, "2026-01-01T00:00:00Z"
		observation := observed(t, observer(w, &network{}), s)
		g.Expect([]bool{observation.Machines[0].Superseded, observation.Machines[1].Superseded}).To(Equal(want), version)
	}
}

func TestOnlyServerWithoutSurge(t *testing.T) {
	w := clustertest.New(t, 0)
	w.AddServer(0)
	for _, c := range []struct {
		mode                         controlplanev1.InPlaceMode
		commands                     []string
		replacementReasons, problems int
	}{
		{controlplanev1.InPlaceNever, nil, 0, 1}, {"", []string{"true"}, 0, 1},
		{controlplanev1.InPlacePrefer, nil, 0, 0}, {controlplanev1.InPlacePrefer, []string{"true"}, 1, 1},
		{controlplanev1.InPlaceRequire, []string{"true"}, 1, 0},
	} {
		s := w.Scope()
		spec := &s.ControlPlane.Spec
		spec.Version, spec.Replicas, spec.PreRKE2Commands, spec.Rollout.InPlace.Mode = nextPatch, ptr.To[int32](1), c.commands, c.mode
		spec.Rollout.Strategy = &controlplanev1.RolloutStrategy{RollingUpdate: &controlplanev1.RollingUpdate{MaxSurge: ptr.To(intstr.FromInt32(0))}}
		observation := observed(t, observer(w, &network{}), s)
		NewWithT(t).Expect([]int{len(observation.Machines[0].ReplacementReasons), len(observation.ControlPlane.Problems)}).To(Equal([]int{c.replacementReasons, c.problems}), "%+v", c)
	}
}

func TestChartsAreReadBetweenTwoServers(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	w.AddServer(1)
	chart := bundledChart("rke2-cilium")
	w.Create(w.Workload, chart)
	now, o := time.Now(), observer(w, &network{})
	o.Now = func() time.Time { return now }

	s := changing(t, w, model.StepPrepare, model.ChangeSucceeded)
	g.Expect(observed(t, o, s).PendingChart).To(BeNil(), "the first server does not wait")
	s.Machines["m1"].Spec.Version = nextPatch
	g.Expect(observed(t, o, s).PendingChart).To(HaveField("Name", "rke2-cilium"))
	now = now.Add(time.Minute)
	g.Expect(observed(t, o, s).PendingChart).To(HaveField("For", time.Minute))
	w.Create(w.Workload, &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: "cilium", Annotations: map[string]string{"meta.helm.sh/release-name": "rke2-cilium"}},
		Status:     appsv1.DaemonSetStatus{DesiredNumberScheduled: 30, UpdatedNumberScheduled: 1},
	})
	g.Expect(observed(t, o, s).PendingChart).To(And(HaveField("PodsLeft", 29), HaveField("For", time.Duration(0))), "each step of a rollout begins the time again")
	s.ControlPlane.Annotations = map[string]string{controlplanev1.IgnoredChartsAnnotation: "a,rke2-cilium"}
	g.Expect(observed(t, o, s).PendingChart).To(BeNil())
	w.Connected = false
	g.Expect(observed(t, o, s).PendingChart).To(HaveField("Name", ""), "silence is no proof")
}

func TestRenewalAfterARevert(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	s := changing(t, w, model.StepEnded, model.ChangeReverted)
	m, expiry := s.Machines["m0"], time.Now().AddDate(0, 0, 20).UTC().Truncate(time.Second)
	s.ControlPlane.Spec.Rollout.Before.CertificatesExpiryDays, s.ControlPlane.Generation = ptr.To[int32](30), 2
	m.Annotations[clusterv1.MachineCertificatesExpiryDateAnnotation] = expiry.Format(time.RFC3339)
	m.Annotations[controlplanev1.CreatedAtAnnotation] = expiry.AddDate(-1, 0, 0).Format(time.RFC3339)
	m.Annotations[controlplanev1.RevertedChangeAnnotation] = m.Annotations[controlplanev1.ChangeAnnotation]
	from, _ := desired.ServerStates(s.ControlPlane, m, s.Configs["m0"])
	text, err := json.Marshal(restart.ChangeRecord{
		ID: "b", Step: model.StepPrepare, State: model.ChangeRunning, Digest: from.Digest(), HealthTimeoutSeconds: 600,
		Restart: desired.Restart{Certificates: true}, OnlyRestart: true, Generation: 2,
	})
	g.Expect(err).NotTo(HaveOccurred())
	m.Annotations[controlplanev1.ChangeAnnotation] = string(text)
	o := observer(w, &network{})
	o.Now = time.Now
	seen := observed(t, o, s).Machines[0]
	g.Expect(seen.CertificatesExpireAt).To(BeTemporally("==", expiry))
	g.Expect(seen.Change).To(And(HaveField("Purpose", model.ForRenewal), HaveField("Desired", true), HaveField("AfterRevert", true)))

	s.ControlPlane.Spec.Version, s.ControlPlane.Generation = "v1.36.3+rke2r3", 3
	g.Expect(observed(t, o, s).Machines[0].Change).To(And(HaveField("Desired", false), HaveField("AfterRevert", false)))
}

func TestRollbackOfTheManagementClusterIsSeen(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	s, o := w.Scope(), observer(w, &network{})
	s.ControlPlane.Spec.Replicas, s.ControlPlane.Spec.Rollout.InPlace.RestoreOnFailure = ptr.To[int32](1), true
	g.Expect(observed(t, o, s).Cluster.ManagesItself).To(BeFalse())
	ca, err := secrets.LookupCA(t.Context(), w.Management, s.ClusterKey(), secrets.ServerCA)
	g.Expect(err).NotTo(HaveOccurred())
	o.ManagementCA = ca.Cert
	g.Expect(observed(t, o, s).Cluster.ManagesItself).To(BeTrue())
}

func TestHostOfANewServerIsAsked(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	s, o := w.Scope(), observer(w, &network{})
	s.ControlPlane.Spec.Rollout.RebootAfter = metav1.NewTime(o.Now().Add(-time.Hour))
	s.Machines["m0"].Annotations[controlplanev1.CreatedAtAnnotation] = o.Now().Format(time.RFC3339)
	metav1.SetMetaDataAnnotation(&s.ControlPlane.ObjectMeta, controlplanev1.RebootAssumedUntilAnnotation, "none")
	g.Expect(observed(t, o, s).Machines[0]).To(And(HaveField("Due", ConsistOf(model.ForReboot)), HaveField("MayHaveBooted", true), HaveField("Outdated", BeEmpty())))
}

// The Job of a chart fails on a server with an older Kubernetes, until that server is upgraded or gone.
func TestChartsAreReadBeforeADeletion(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	w.AddServer(1)
	chart := bundledChart("rke2-coredns")
	labels := map[string]string{"helmcharts.helm.cattle.io/chart": chart.GetName()}
	named := metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: "helm-install-rke2-coredns", Labels: labels}
	w.Create(w.Workload, chart)
	w.Create(w.Workload, &batchv1.Job{ObjectMeta: named, Spec: batchv1.JobSpec{Selector: &metav1.LabelSelector{MatchLabels: labels}}})
	w.Create(w.Workload, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{
		Namespace: metav1.NamespaceSystem, Name: "sh.helm.release.v1.rke2-coredns.v1",
		Labels: map[string]string{"owner": "helm", "name": chart.GetName(), "version": "1", "status": "deployed"},
	}})
	s, o := w.Scope(), observer(w, &network{})
	w.Create(w.Workload, &corev1.Pod{
		ObjectMeta: named, Spec: corev1.PodSpec{HostNetwork: true, NodeName: s.Machines["m0"].Status.NodeRef.Name},
		Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1}}}}},
	})
	pendingWith := func(replicas int32, version, upgraded string) *model.PendingChart {
		s = w.Scope()
		s.ControlPlane.Spec.Replicas, s.ControlPlane.Spec.Version = &replicas, version
		if m := s.Machines[upgraded]; m != nil {
			m.Spec.Version = version
		}
		return observed(t, o, s).PendingChart
	}
	const nextKubernetes = "v1.36.4+rke2r1"
	g.Expect(pendingWith(1, nextKubernetes, "")).To(BeNil(), "no server has upgraded the charts")
	g.Expect(pendingWith(2, nextKubernetes, "m0")).To(BeNil(), "the next step creates a server")
	g.Expect(pendingWith(1, nextKubernetes, "m0")).To(HaveField("Name", "rke2-coredns"), "the Job fails on the new server")
	g.Expect(pendingWith(1, nextKubernetes, "m1")).To(BeNil(), "the Job fails on the old server")
	g.Expect(pendingWith(1, "v1.36.3+rke2r9", "m1")).To(HaveField("Name", "rke2-coredns"), "both have the same Kubernetes")
}

func bundledChart(name string) *unstructured.Unstructured {
	chart := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "helm.cattle.io/v1", "kind": "HelmChart"}}
	chart.SetNamespace(metav1.NamespaceSystem)
	chart.SetName(name)
	chart.SetAnnotations(map[string]string{"helm.cattle.io/chart-url": "https://example.com/chart.tgz"})
	return chart
}
