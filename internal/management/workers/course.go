package workers

import (
	"fmt"
	"slices"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/fieldowner"
	"github.com/drover-project/drover/internal/version"
)

// VersionPath is the field with the version of a group.
var VersionPath = []string{"spec", "template", "spec", "version"}

// Course is how a group gets the version of the servers, or why it does not.
type Course int

// The courses.
const (
	// HasVersion means that the spec of the group has the version.
	HasVersion Course = iota
	// LeftOut means that the group is not meant to get the version.
	LeftOut
	// Deferred means that an annotation in the topology keeps the group from the version.
	Deferred
	// ByTopology means that Cluster API sets the version.
	ByTopology
	// OwnedByTool means that a tool would set the version back.
	OwnedByTool
	// SetBack means that the group has had the version from Drover, and has an older one again.
	SetBack
	// InvalidConsent means that the annotation may be a mistyped Never or Always.
	InvalidConsent
	// LacksConsent means that Drover may not set the version.
	LacksConsent
	// ByDrover means that Drover sets the version after the servers.
	ByDrover
)

// CourseTo returns how the group gets a version. The reason is a predicate whose subject is the group, and is empty for
// HasVersion, ByTopology and ByDrover.
func (g *Group) CourseTo(target version.Version, topology *clusterv1.Topology) (_ Course, reason string) {
	has, consent := g.Template.Version, g.GetAnnotations()[controlplanev1.FollowServersAnnotation]
	current, _ := version.OfKubernetes(has)
	isDeferred := g.BelongsToTopology() && g.isDeferred(topology.Workers)
	// If only the rke2rN changes, Cluster API 1.14.2 finds no order of the versions, and leaves the workers as they are.
	followsTopology := g.BelongsToTopology() && !isDeferred && !version.SameKubernetes(has, target.String())
	switch {
	case consent == controlplanev1.FollowNever && !followsTopology:
		return LeftOut, "has the annotation follow-servers=Never"
	case has == target.String():
		return HasVersion, ""
	case consent != "" && !IsConsent(consent):
		return InvalidConsent, fmt.Sprintf("has the invalid annotation follow-servers=%.40q: use Always, Never or a version", consent)
	case has == "" && !g.FollowsAlways():
		return LeftOut, "has no version"
	case current.Compare(target) > 0:
		return LeftOut, "has the later version " + has
	case isDeferred:
		return Deferred, "is deferred by an annotation in the topology"
	case followsTopology:
		return ByTopology, ""
	case g.GetAnnotations()[controlplanev1.FollowedVersionAnnotation] == target.String():
		return SetBack, "was set back from " + target.String()
	case g.VersionOwner() != "":
		return OwnedByTool, "has its version from " + g.VersionOwner()
	case !g.FollowsAlways() && consent != target.String():
		return LacksConsent, "has no annotation follow-servers for " + target.String()
	default:
		return ByDrover, ""
	}
}

// IsConsent reports whether a text is a valid value of the annotation follow-servers.
func IsConsent(text string) bool {
	_, err := version.Parse(text)
	return err == nil || text == controlplanev1.FollowAlways || text == controlplanev1.FollowNever
}

// FollowsAlways reports whether the group has a standing consent.
func (g *Group) FollowsAlways() bool {
	return g.GetAnnotations()[controlplanev1.FollowServersAnnotation] == controlplanev1.FollowAlways
}

// VersionOwner returns where a tool gets the version of the group, empty if no tool would set the version back. A
// topology applies the version that a group has, until it upgrades the group itself. With a standing consent, only the
// field counts, because the tool applies the rest of the object.
func (g *Group) VersionOwner() string {
	switch {
	case g.BelongsToTopology():
		return ""
	case g.FollowsAlways():
		return fieldowner.OfField(g.Object, VersionPath...)
	default:
		return fieldowner.Of(g.Object, VersionPath...)
	}
}

// BelongsToTopology reports whether the topology of the Cluster manages the group.
func (g *Group) BelongsToTopology() bool {
	_, owned := g.GetLabels()[clusterv1.ClusterTopologyOwnedLabel]
	return owned
}

// isDeferred repeats the rule of Cluster API (exp/topology/desiredstate): one annotation defers a group, and the other
// also all later groups of the same kind.
func (g *Group) isDeferred(workers clusterv1.WorkersTopology) bool {
	type entry struct {
		name string
		meta clusterv1.ObjectMeta
	}
	var entries []entry
	own := g.GetLabels()[clusterv1.ClusterTopologyMachineDeploymentNameLabel]
	for _, d := range workers.MachineDeployments {
		entries = append(entries, entry{d.Name, d.Metadata})
	}
	if g.Kind == PoolKind {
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

// MissingVersion returns the version for a group with a standing consent whose spec has none, empty if the group must wait
// for a rollout. No worker changes: a group gets the version of its newest worker back, and a group without a worker gets
// that of the servers.
func (g *Group) MissingVersion(machines []clusterv1.Machine, ofServers string) string {
	if g.Template.Version != "" || !g.FollowsAlways() || g.IsFrozen() {
		return ""
	}
	if pool, isPool := g.Object.(*clusterv1.MachinePool); isPool && len(pool.Spec.ProviderIDList) > 0 {
		return "" // only the kubelets know, and not their release
	}
	// A worker without a version gets no bootstrap data, unless it is air-gapped.
	started := slices.DeleteFunc(slices.Clone(machines), func(m clusterv1.Machine) bool {
		return !g.Has(&m) || m.Spec.Bootstrap.DataSecretName == nil
	})
	if len(started) == 0 {
		return ofServers
	}
	if versioned := slices.DeleteFunc(started, func(m clusterv1.Machine) bool { return m.Spec.Version == "" }); len(versioned) > 0 {
		return slices.MaxFunc(versioned, func(a, b clusterv1.Machine) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) }).Spec.Version
	}
	return ""
}
