package workers

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/cluster-api/util/labels/format"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/version"
)

// The kinds of groups.
const (
	DeploymentKind = "MachineDeployment"
	PoolKind       = "MachinePool"
)

// Group is a MachineDeployment or a MachinePool. The object may belong to a cache.
type Group struct {
	client.Object
	Kind, Cluster string
	// Template is the spec of new workers.
	Template *clusterv1.MachineSpec
	Desired  int32
	// Available is nil until Cluster API has counted.
	Available *int32
	// Availability is the condition Available, zero for none.
	Availability metav1.Condition
	// OnDelete is true if Cluster API replaces only the Machines that a user deletes.
	OnDelete bool
	// ScalingUp is why Cluster API creates no Machine, or what it creates.
	ScalingUp string

	rolloutPaused bool
}

// OfDeployment returns the Group of a MachineDeployment.
func OfDeployment(d *clusterv1.MachineDeployment) *Group {
	return &Group{
		Object: d, Kind: DeploymentKind, Cluster: d.Spec.ClusterName, Template: &d.Spec.Template.Spec,
		Desired: ptr.Deref(d.Spec.Replicas, 1), Available: d.Status.AvailableReplicas,
		Availability:  ptr.Deref(conditions.Get(d, clusterv1.AvailableCondition), metav1.Condition{}),
		OnDelete:      d.Spec.Rollout.Strategy.Type == clusterv1.OnDeleteMachineDeploymentStrategyType,
		ScalingUp:     conditions.GetMessage(d, clusterv1.ScalingUpCondition),
		rolloutPaused: ptr.Deref(d.Spec.Paused, false),
	}
}

// OfPool returns the Group of a MachinePool. If the pool has no Machines, Cluster API 1.14 counts each instance as
// available, and only its deprecated status counts the Nodes.
func OfPool(p *clusterv1.MachinePool) *Group {
	available := p.Status.AvailableReplicas
	if old := p.Status.Deprecated; old != nil && old.V1Beta1 != nil && available != nil {
		available = new(min(*available, old.V1Beta1.ReadyReplicas)) //nolint:staticcheck // see above
	}
	return &Group{
		Object: p, Kind: PoolKind, Cluster: p.Spec.ClusterName, Template: &p.Spec.Template.Spec,
		Desired: ptr.Deref(p.Spec.Replicas, 1), Available: available,
		Availability: ptr.Deref(conditions.Get(p, clusterv1.AvailableCondition), metav1.Condition{}),
	}
}

// GroupOf returns the Group of a MachineDeployment or a MachinePool.
func GroupOf(o client.Object) *Group {
	if pool, isPool := o.(*clusterv1.MachinePool); isPool {
		return OfPool(pool)
	}
	return OfDeployment(o.(*clusterv1.MachineDeployment))
}

// List returns the groups that are not being deleted, in the order in which they get a version: by kind and name.
func List(ctx context.Context, r client.Reader, options ...client.ListOption) ([]*Group, error) {
	deployments, pools := &clusterv1.MachineDeploymentList{}, &clusterv1.MachinePoolList{}
	if err := r.List(ctx, deployments, options...); err != nil {
		return nil, fmt.Errorf("failed to list MachineDeployments: %w", err)
	}
	if err := r.List(ctx, pools, options...); err != nil && !meta.IsNoMatchError(err) {
		return nil, fmt.Errorf("failed to list MachinePools: %w", err)
	}
	var out []*Group
	for i := range deployments.Items {
		out = append(out, OfDeployment(&deployments.Items[i]))
	}
	for i := range pools.Items {
		out = append(out, OfPool(&pools.Items[i]))
	}
	out = slices.DeleteFunc(out, func(g *Group) bool { return !g.GetDeletionTimestamp().IsZero() })
	slices.SortFunc(out, func(a, b *Group) int { return cmp.Compare(a.Title(), b.Title()) })
	return out, nil
}

// GroupsOf is List for one Cluster. Do not change the objects: a cache does not copy them.
func GroupsOf(ctx context.Context, r client.Reader, cluster client.ObjectKey) ([]*Group, error) {
	return List(ctx, r, client.InNamespace(cluster.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: cluster.Name}, client.UnsafeDisableDeepCopy)
}

// DeploymentOf returns the MachineDeployment of a Machine, nil for none.
func DeploymentOf(ctx context.Context, r client.Reader, m *clusterv1.Machine) (*Group, error) {
	d, key := &clusterv1.MachineDeployment{}, client.ObjectKey{Namespace: m.Namespace, Name: m.Labels[clusterv1.MachineDeploymentNameLabel]}
	if key.Name == "" {
		return nil, nil //nolint:nilnil // the Machine has no MachineDeployment
	}
	if err := r.Get(ctx, key, d); err != nil {
		return nil, client.IgnoreNotFound(fmt.Errorf("failed to read MachineDeployment %s: %w", key, err))
	}
	return OfDeployment(d), nil
}

// Title returns the kind and the name.
func (g *Group) Title() string { return g.Kind + " " + g.GetName() }

// Has reports whether a Machine belongs to the group.
func (g *Group) Has(m *clusterv1.Machine) bool {
	label := clusterv1.MachineDeploymentNameLabel
	if g.Kind == PoolKind {
		label = clusterv1.MachinePoolNameLabel
	}
	name := m.Labels[label]
	return name != "" && (name == g.GetName() || name == format.MustFormatValue(g.GetName()))
}

// IsFrozen reports whether the object must not be written, as during a move to another management cluster.
func (g *Group) IsFrozen() bool { return annotations.HasPaused(g.Object) }

// Paused returns why no worker of the group may begin a change.
func (g *Group) Paused() string {
	if g.rolloutPaused || g.IsFrozen() {
		return g.Title() + " is paused"
	}
	return ""
}

// IsUnavailable reports whether Cluster API calls the group unavailable, or the group has no available worker. With
// maxUnavailable 1, Cluster API calls a group of one worker available in any case.
func (g *Group) IsUnavailable() bool {
	hasNone := g.Available != nil && *g.Available == 0 && g.Desired > 0
	return g.Availability.Status == metav1.ConditionFalse || hasNone
}

// Outdated counts the workers that have another version than the group, or are still being changed to it. Only the
// kubelets tell that for a MachinePool, which need not have Machines.
func (g *Group) Outdated(machines []clusterv1.Machine) int {
	n := 0
	if pool, isPool := g.Object.(*clusterv1.MachinePool); isPool {
		for _, v := range pool.Status.Versions {
			if !version.SameKubernetes(v.Version, g.Template.Version) {
				n += int(v.Replicas)
			}
		}
		return n
	}
	for i := range machines {
		if m := &machines[i]; g.Has(m) && (m.Spec.Version != g.Template.Version || IsUpdating(m)) {
			n++
		}
	}
	return n
}

// IsUnproven reports whether an unavailable group has yet to show that its new workers work. A worker that has joined and
// is down now proves nothing against a release on which other workers run.
func (g *Group) IsUnproven(machines []clusterv1.Machine) bool {
	if pool, isPool := g.Object.(*clusterv1.MachinePool); isPool {
		return g.IsUnavailable() || (g.Available != nil && len(pool.Status.NodeRefs) < int(g.Desired))
	}
	joined := 0
	for i := range machines {
		if m := &machines[i]; g.Has(m) && m.Status.NodeRef.IsDefined() {
			joined++
		}
	}
	return g.IsUnavailable() && (ptr.Deref(g.Available, 0) == 0 || joined < int(g.Desired))
}

// AwaitsDeletions reports whether workers keep another version until a user deletes their Machines, which may be never.
func (g *Group) AwaitsDeletions(machines []clusterv1.Machine) bool {
	return g.OnDelete && g.Outdated(machines) > 0
}

// IsUnderWay reports whether Cluster API has yet to bring the version of the group to working workers.
func (g *Group) IsUnderWay(machines []clusterv1.Machine) bool {
	return !g.AwaitsDeletions(machines) && (g.Outdated(machines) > 0 || g.IsUnproven(machines))
}
