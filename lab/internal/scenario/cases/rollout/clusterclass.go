package rollout

import (
	"context"
	"fmt"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// versionCandidate is older than VersionNew also for Cluster API, which can't order versions that differ only in rke2rN.
// With such versions, Cluster API 1.14.2 never upgrades the workers of a topology (docs/operate/rollouts.md).
const versionCandidate = "v1.36.3-rc1+rke2r1"

// ClusterClassUpgrade is the scenario clusterclass-upgrade.
var ClusterClassUpgrade = harness.Scenario{
	Name: "clusterclass-upgrade",
	Purpose: "A cluster of a ClusterClass is upgraded through spec.topology.version. Each machine is replaced once, and the " +
		"workers follow the servers.",
	Play: playClusterClassUpgrade,
}

func playClusterClassUpgrade(ctx context.Context, r *harness.Run) {
	s := harness.Spec{Name: "topology", Servers: 3, Workers: 1, Version: versionCandidate, MaxSurge: 1, DrainSeconds: 300}
	c := r.CreateFrom(ctx, s, s.ClassObjects())
	c.RunPods(ctx, harness.BriefSeconds)
	pods := c.RunWorkerPods(ctx)
	c.StartClients(ctx)
	before := harness.Must(c.Plane(ctx, harness.ControlPlaneKind.Version)).GetGeneration()

	r.Note("setting spec.topology.version to %s", harness.VersionNew)
	harness.Patch(ctx, r.Management, harness.Object(harness.ClusterKind, s.Name, nil),
		harness.Fields{"spec": harness.Fields{"topology": harness.Fields{"version": harness.VersionNew}}})
	harness.Require(r.WaitFor(ctx, "the upgrade of the topology", func(ctx context.Context) (bool, string, error) {
		return topologyUpgraded(ctx, c)
	}))
	harness.Require(c.WaitWorkerPods(ctx, len(pods)))
	c.End(ctx, harness.VersionNew)

	c.CheckReplacedOnce(timeline.Server, s.Servers)
	c.CheckReplacedOnce(timeline.Worker, s.Workers)
	early := earlyWorkers(r.Log.Events())
	r.CheckNone("workers", "are upgraded after the last old server is gone", early, "%d too early", len(early))
	// More changes would mean that Drover and the topology controller overwrite each other.
	changes := harness.Must(c.Plane(ctx, harness.ControlPlaneKind.Version)).GetGeneration() - before
	r.Check("control plane", "the spec has changed once", changes == 1, "%d changes", changes)
}

// topologyUpgraded reports whether every kubelet has the newer version, and the Cluster reports the end of the upgrade.
func topologyUpgraded(ctx context.Context, c *harness.Cluster) (bool, string, error) {
	machines, err := c.ListMachines(ctx)
	if err != nil {
		return false, "", err
	}
	var open []string
	for _, m := range machines {
		if m.Status.NodeInfo == nil || m.Status.NodeInfo.KubeletVersion != harness.VersionNew {
			open = append(open, m.Name)
		}
	}
	if len(open) > 0 {
		return false, "not yet on " + strings.Join(open, ", "), nil
	}
	cluster := &clusterv1.Cluster{}
	if err := c.Run.Management.Get(ctx, c.Spec.Key(), cluster); err != nil {
		return false, "", err
	}
	for _, name := range []string{clusterv1.ClusterTopologyReconciledCondition, clusterv1.ClusterAvailableCondition} {
		if !conditions.IsTrue(cluster, name) {
			return false, fmt.Sprintf("%s: %s", name, conditions.GetMessage(cluster, name)), nil
		}
	}
	return true, "", nil
}

// earlyWorkers returns the workers that got the newer version while an older server existed. A kubelet must not be newer
// than an API server. One watch reports all Machines, so the order of the events is correct.
func earlyWorkers(events []timeline.Event) []string {
	var early []string
	old := map[string]bool{}
	for _, e := range events {
		switch created := e.Kind == timeline.MachineCreated; {
		case created && e.Role == timeline.Server && e.Version != harness.VersionNew:
			old[e.Machine] = true
		case created && e.Role == timeline.Worker && e.Version == harness.VersionNew && len(old) > 0:
			early = append(early, e.Machine)
		case e.Kind == timeline.MachineGone:
			delete(old, e.Machine)
		}
	}
	return early
}
