package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/plan/node"
	"github.com/drover-project/drover/internal/workload/pdb"
)

// KeepHosts gives the workers the hooks while no drain is possible, and removes them afterwards. It asks no workload
// cluster, so the hooks of a deleted worker stay until resumeDrains.
func (k *Keeper) KeepHosts(ctx context.Context, s *scope.Scope) error {
	cached, err := s.CachedMachines(ctx, k.Client)
	if err != nil || s.Paused() {
		return err
	}
	all := hostsOf(s, cached, k.Live, k.Client)
	changesHooks := func(m clusterv1.Machine) bool {
		step := node.NextForHost(all.facts(ctx, &m))
		return step == node.AddHooks || step == node.RemoveHooks
	}
	if !slices.ContainsFunc(cached, changesHooks) {
		return nil
	}
	// A cache may still show a server that Drover has deleted.
	return k.KeepHostsWithout(ctx, s)
}

// KeepHostsWithout is KeepHosts before the deletion of some servers.
func (k *Keeper) KeepHostsWithout(ctx context.Context, s *scope.Scope, servers ...string) error {
	return k.keepHosts(ctx, s, servers, func(*clusterv1.Machine) (bool, error) { return false, nil })
}

// resumeDrains releases each deleted worker whose budgets are true again.
func (v *visit) resumeDrains(ctx context.Context) error {
	if !slices.ContainsFunc(v.machines, func(m clusterv1.Machine) bool { return workers.HasHostHooks(&m) }) {
		return nil
	}
	v.again(soon)
	orphans := pdb.NewOrphans(v.cluster)
	return v.keepHosts(ctx, v.s, nil, func(m *clusterv1.Machine) (bool, error) {
		pods, err := v.cluster.PodsOn(ctx, m.Status.NodeRef.Name)
		if err != nil {
			return false, err
		}
		areCounted, err := orphans.AreCounted(ctx, pods)
		return !areCounted, err
	})
}

func (k *Keeper) keepHosts(ctx context.Context, s *scope.Scope, leaving []string, areBudgetsTrue func(*clusterv1.Machine) (bool, error)) error {
	machines, err := s.AllMachines(ctx, k.Live)
	if err != nil {
		return err
	}
	if !restores(s) { // a restore keeps all hosts while a server stays
		machines = slices.DeleteFunc(machines, func(m clusterv1.Machine) bool { return slices.Contains(leaving, m.Name) })
	}
	all := hostsOf(s, machines, k.Live, k.Client)
	keep := func(m *clusterv1.Machine) (err error) {
		facts := all.facts(ctx, m)
		if node.NextForHost(facts) == node.ReadBudgets {
			if facts.BudgetsAreTrue, err = areBudgetsTrue(m); err != nil {
				return err
			}
		}
		switch node.NextForHost(facts) {
		case node.AddHooks:
			return k.patch(ctx, m, workers.AddHostHooks)
		case node.RemoveHooks:
			return k.releaseHost(ctx, m)
		default:
			return nil
		}
	}
	var errs []error
	for i := 0; i < len(machines) && ctx.Err() == nil; i++ {
		errs = append(errs, k.onCurrent(ctx, &machines[i], keep))
	}
	return errors.Join(append(errs, ctx.Err())...)
}

// releaseHost first takes back the steps of a deletion. Otherwise Cluster API would not return to the drain, or would
// count the outage against its timeout.
func (k *Keeper) releaseHost(ctx context.Context, m *clusterv1.Machine) error {
	updated := m.DeepCopy()
	desired.RestartDeletion(&updated.Status)
	if !equality.Semantic.DeepEqual(updated.Status, m.Status) {
		if err := k.Client.Status().Patch(ctx, updated, optimistic.From(m)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("failed to patch the status of Machine %s: %w", m.Name, err)
		}
	}
	return k.patch(ctx, updated, workers.RemoveHostHooks)
}
