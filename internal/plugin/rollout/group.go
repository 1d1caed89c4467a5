package rollout

import (
	"slices"
	"strings"

	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/cluster-api/util/labels/format"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/version"
)

// group is a MachineDeployment or a MachinePool.
type group struct {
	client.Object
	kind, version string
	// machineLabel has the name of the group on each of its Machines.
	machineLabel string
	desired      int32
	// isSettled is true if the status shows only the desired, available workers of the current spec.
	isSettled bool
	// rests is why Cluster API replaces no worker, empty if it does.
	rests string
	// message is what the group waits for, empty if unknown.
	message string
}

func deploymentGroup(d *clusterv1.MachineDeployment) group {
	g := group{Object: d, kind: "MachineDeployment", version: d.Spec.Template.Spec.Version, machineLabel: clusterv1.MachineDeploymentNameLabel, desired: ptr.Deref(d.Spec.Replicas, 1)}
	s := d.Status
	g.isSettled = s.ObservedGeneration >= d.Generation && allEqual(g.desired, s.Replicas, s.UpToDateReplicas, s.AvailableReplicas)
	g.message = conditions.GetMessage(d, clusterv1.MachineDeploymentScalingUpCondition)
	switch {
	case ptr.Deref(d.Spec.Paused, false), annotations.HasPaused(d):
		g.rests = g.title() + " is paused"
	case d.Spec.Rollout.Strategy.Type == clusterv1.OnDeleteMachineDeploymentStrategyType:
		g.rests = g.title() + " has the strategy OnDelete: delete its Machines, one after the other"
	}
	return g
}

// poolGroup asks the kubelets, because a MachinePool need not have Machines.
func poolGroup(p *clusterv1.MachinePool) group {
	g := group{Object: p, kind: "MachinePool", version: p.Spec.Template.Spec.Version, machineLabel: clusterv1.MachinePoolNameLabel, desired: ptr.Deref(p.Spec.Replicas, 1)}
	s := p.Status
	isOutdated := func(v clusterv1.StatusVersion) bool { return !version.SameKubernetes(v.Version, g.version) }
	g.isSettled = s.ObservedGeneration >= p.Generation && allEqual(g.desired, s.Replicas, s.AvailableReplicas) && !slices.ContainsFunc(s.Versions, isOutdated)
	if annotations.HasPaused(p) {
		g.rests = g.title() + " is paused"
	}
	return g
}

func allEqual(want int32, numbers ...*int32) bool {
	return !slices.ContainsFunc(numbers, func(n *int32) bool { return ptr.Deref(n, 0) != want })
}

func (g group) title() string { return g.kind + " " + g.GetName() }

func (g group) has(m clusterv1.Machine) bool {
	return slices.ContainsFunc([]string{g.GetName(), format.MustFormatValue(g.GetName())}, func(name string) bool { return m.Labels[g.machineLabel] == name })
}

// isDone reports whether all workers run a version. The status of a MachineDeployment counts outdated Machines as
// up-to-date for a moment after a change.
func (g group) isDone(target version.Version, machines []clusterv1.Machine) bool {
	lags := func(m clusterv1.Machine) bool {
		return g.kind == "MachineDeployment" && g.has(m) && (m.Spec.Version != g.version || isUpdating(&m))
	}
	return g.version == target.String() && g.isSettled && !slices.ContainsFunc(machines, lags)
}

func isUpdating(m *clusterv1.Machine) bool {
	_, marked := m.Annotations[clusterv1.UpdateInProgressAnnotation]
	return marked || conditions.IsTrue(m, clusterv1.MachineUpdatingCondition)
}

func (g group) belongsToTopology() bool {
	_, owned := g.GetLabels()[clusterv1.ClusterTopologyOwnedLabel]
	return owned
}

// followsTopology reports whether Cluster API sets the version. If only the rke2rN changes, Cluster API 1.14.2 finds no
// order of the versions, and leaves the workers as they are.
func (g group) followsTopology(target version.Version) bool {
	return g.belongsToTopology() && !version.SameKubernetes(g.version, target.String())
}

// leftOut returns why an upgrade does not include the group, empty if it does.
func (g group) leftOut(target version.Version, topology clusterv1.Topology) string {
	current, _ := version.OfKubernetes(g.version)
	switch {
	case g.version == target.String():
		return ""
	case g.version == "":
		return "has no version"
	case current.Compare(target) > 0:
		return "has the later version " + g.version
	case g.belongsToTopology() && g.isDeferred(topology.Workers):
		return "is deferred by an annotation in the topology"
	default:
		return ""
	}
}

// isDeferred repeats the rule of Cluster API (exp/topology/desiredstate): one annotation defers a group, and the other
// also all later groups of the same kind.
func (g group) isDeferred(workers clusterv1.WorkersTopology) bool {
	type entry struct {
		name string
		meta clusterv1.ObjectMeta
	}
	var entries []entry
	own := g.GetLabels()[clusterv1.ClusterTopologyMachineDeploymentNameLabel]
	for _, d := range workers.MachineDeployments {
		entries = append(entries, entry{d.Name, d.Metadata})
	}
	if g.kind == "MachinePool" {
		own, entries = g.GetLabels()[clusterv1.ClusterTopologyMachinePoolNameLabel], nil
		for _, p := range workers.MachinePools {
			entries = append(entries, entry{p.Name, p.Metadata})
		}
	}
	for _, e := range entries {
		_, holds := e.meta.Annotations[clusterv1.ClusterTopologyHoldUpgradeSequenceAnnotation]
		_, defers := e.meta.Annotations[clusterv1.ClusterTopologyDeferUpgradeAnnotation]
		if holds || e.name == own {
			return holds || defers
		}
	}
	return false
}

func titles(groups []group) string {
	var out []string
	for _, g := range groups {
		out = append(out, g.title())
	}
	return strings.Join(out, ", ")
}
