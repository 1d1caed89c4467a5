package rollout

import (
	"context"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// WorkersWhileWaiting is the scenario workers-while-waiting.
var WorkersWhileWaiting = harness.Scenario{
	Name: "workers-while-waiting",
	Purpose: "While a version waits for a window, a worker is added and another one is remediated. Workers with the new " +
		"version wait for the server.",
	Play: playWorkersWhileWaiting,
}

// WorkersWhileWaitingClass is the scenario workers-while-waiting-clusterclass.
var WorkersWhileWaitingClass = harness.Scenario{
	Name: "workers-while-waiting-clusterclass",
	Purpose: "While the version of a topology is held, a worker is added and another one is remediated. After the hold, " +
		"the workers follow the server.",
	Play: playWorkersWhileWaitingClass,
}

func playWorkersWhileWaiting(ctx context.Context, r *harness.Run) {
	later := harness.WeeklyWindow(harness.InWindowZone(time.Now().Add(harness.Week/2)), "1h")
	c := r.Incident(ctx, harness.Spec{Name: "waiting", Servers: 1, Workers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60, Windows: later}, 0)
	r.Note("setting the version %s outside of the window", harness.VersionNew)
	c.PatchPlane(ctx, harness.Fields{"version": harness.VersionNew})
	c.AwaitWait(ctx, harness.WindowRule)
	pool := scaleAndRemediate(ctx, c)

	r.Note("giving the workers a new MachineSet with the version %s", harness.VersionNew)
	harness.Patch(ctx, r.Management, pool, harness.Fields{"spec": harness.Fields{"template": harness.Fields{"spec": harness.Fields{"version": harness.VersionNew}}}})
	checkNewerWorkersWait(ctx, c)

	r.Note("opening the window")
	c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{"windows": nil}})
	finishAfterWait(ctx, c)
}

func playWorkersWhileWaitingClass(ctx context.Context, r *harness.Run) {
	s := harness.Spec{Name: "waiting", Servers: 1, Workers: 1, Version: versionCandidate, MaxSurge: 1, DrainSeconds: 60}
	c := r.CreateFrom(ctx, s, s.ClassObjects())
	c.WaitNodesSettled(ctx)
	c.CoverServers(ctx)
	c.StartClients(ctx)
	plane := c.PlaneAt(harness.ControlPlaneKind.Version)
	r.Note("holding the rollout, and setting spec.topology.version to %s", harness.VersionNew)
	c.Annotate(ctx, plane, controlplanev1.HoldRolloutAnnotation, "a test")
	harness.Patch(ctx, r.Management, harness.Object(harness.ClusterKind, s.Name, nil),
		harness.Fields{"spec": harness.Fields{"topology": harness.Fields{"version": harness.VersionNew}}})
	c.WaitNone(ctx, "the version in the spec of the control plane", func(ctx context.Context) []string {
		if has := c.TypedPlane(ctx).Spec.Version; has != harness.VersionNew {
			return []string{has}
		}
		return nil
	})
	c.AwaitWait(ctx, "hold_rollout")
	scaleAndRemediate(ctx, c)

	r.Note("ending the hold")
	c.Annotate(ctx, plane, controlplanev1.HoldRolloutAnnotation, nil)
	finishAfterWait(ctx, c)
}

// scaleAndRemediate adds a worker as the cluster autoscaler does, lets a MachineHealthCheck replace the first worker, and
// scales back. The result is the MachineDeployment.
func scaleAndRemediate(ctx context.Context, c *harness.Cluster) client.Object {
	r, first, server := c.Run, c.Workers(ctx)[0], harness.Must(c.Servers(ctx))[0]
	pool := harness.Object(harness.MachineDeploymentKind, first.Labels[clusterv1.MachineDeploymentNameLabel], nil)
	scale := func(replicas int) {
		r.Note("scaling MachineDeployment %s to %d", pool.GetName(), replicas)
		harness.Patch(ctx, r.Management, pool, harness.Fields{"spec": harness.Fields{"replicas": replicas}})
	}
	began := time.Now()
	scale(2)
	awaitWorkers(ctx, c, 2, c.Spec.Version, "")
	r.Figure(timeline.Took("a new worker while the version waits", time.Since(began)))

	r.Note("restarting the manager, and requesting the remediation of Machine %s", first.Name)
	harness.Require(r.RestartManager(ctx, control.StartRequest{}))
	check := c.HealthCheck()
	check.Name += "-workers"
	check.Spec.Selector = metav1.LabelSelector{MatchLabels: map[string]string{clusterv1.MachineDeploymentNameLabel: pool.GetName()}}
	check.Spec.Checks = clusterv1.MachineHealthCheckChecks{}
	harness.Create(ctx, r.Management, check)
	began = time.Now()
	c.Annotate(ctx, &first, clusterv1.RemediateMachineAnnotation, "")
	awaitWorkers(ctx, c, 2, c.Spec.Version, first.Name)
	r.Figure(timeline.Took("remediation of a worker while the version waits", time.Since(began)))

	scale(1)
	awaitWorkers(ctx, c, 1, c.Spec.Version, "")
	servers := harness.MachineNames(harness.Must(c.Servers(ctx)))
	r.Check("workers", "are added and remediated while the server waits", slices.Equal(servers, []string{server.Name}), "servers: %v", servers)
	return pool
}

// awaitWorkers waits for a number of workers with ready Nodes and a version, none of which is the Machine gone.
func awaitWorkers(ctx context.Context, c *harness.Cluster, replicas int, version, gone string) {
	c.WaitNone(ctx, fmt.Sprintf("%d workers at %s", replicas, version), func(ctx context.Context) (faults []string) {
		workers := c.Workers(ctx)
		if len(workers) != replicas {
			faults = append(faults, harness.Count("workers", len(workers), replicas))
		}
		for _, m := range workers {
			switch {
			case m.Name == gone:
				faults = append(faults, m.Name+" still exists")
			case !conditions.IsTrue(&m, clusterv1.MachineNodeReadyCondition) || m.Status.NodeInfo == nil:
				faults = append(faults, m.Name+" has no ready Node")
			case m.Status.NodeInfo.KubeletVersion != version:
				faults = append(faults, m.Name+" runs "+m.Status.NodeInfo.KubeletVersion)
			}
		}
		for _, set := range machineSets(ctx, c) {
			if len(faults) > 0 && conditions.IsTrue(&set, clusterv1.MachineSetScalingUpCondition) {
				faults = append(faults, harness.OneLine(conditions.GetMessage(&set, clusterv1.MachineSetScalingUpCondition)))
			}
		}
		return faults
	})
}

// checkNewerWorkersWait records that a MachineSet with the waiting version asks for a Machine and gets none.
func checkNewerWorkersWait(ctx context.Context, c *harness.Cluster) {
	c.WaitNone(ctx, "a MachineSet with the new version", func(ctx context.Context) []string {
		for _, set := range machineSets(ctx, c) {
			if set.Spec.Template.Spec.Version == harness.VersionNew && conditions.IsTrue(&set, clusterv1.MachineSetScalingUpCondition) {
				return nil
			}
		}
		return []string{"none scales up"}
	})
	looks, faults := c.Run.Watch(ctx, 2*harness.ReactionTime, func(context.Context) ([]string, error) {
		return earlyWorkers(c.Run.Log.Events()), nil
	})
	c.Run.CheckNone("workers", "do not get the version that waits", faults, "%d looks", looks)
}

// finishAfterWait records that Cluster API's checks apply again from the first new server on, and that the upgrade ends.
func finishAfterWait(ctx context.Context, c *harness.Cluster) {
	r := c.Run
	c.WaitNone(ctx, "the preflight checks to apply again", func(ctx context.Context) []string { return skippingSets(ctx, c) })
	servers := len(harness.Must(c.Servers(ctx)))
	r.Check("MachineSets", "have their preflight checks while the server is replaced", servers == 2, "%d servers", servers)
	awaitWorkers(ctx, c, 1, harness.VersionNew, "")
	c.End(ctx, harness.VersionNew)
	early := earlyWorkers(r.Log.Events())
	r.CheckNone("workers", "are upgraded after the last old server is gone", early, "%d too early", len(early))
	r.CheckNone("MachineSets", "skip no check after the upgrade", skippingSets(ctx, c), "no annotation")
}

// skippingSets returns the names of the MachineSets that skip a preflight check.
func skippingSets(ctx context.Context, c *harness.Cluster) (names []string) {
	for _, set := range machineSets(ctx, c) {
		if _, skips := set.Annotations[clusterv1.MachineSetSkipPreflightChecksAnnotation]; skips {
			names = append(names, set.Name)
		}
	}
	return names
}

func machineSets(ctx context.Context, c *harness.Cluster) []clusterv1.MachineSet {
	list := &clusterv1.MachineSetList{}
	harness.Require(c.Run.Management.List(ctx, list, client.InNamespace(harness.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: c.Spec.Name}))
	return list.Items
}
