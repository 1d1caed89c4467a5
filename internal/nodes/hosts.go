package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/workload/pdb"
)

// hostHooks keep the host of a worker (ADR 22). While no server's Machine stays, Cluster API skips the drain with its
// hook, and stops only at the other one.
var hostHooks = []string{controlplanev1.PreDrainHookDrainNeedsServerAnnotation, controlplanev1.PreTerminateHookDrainNeedsServerAnnotation}

// KeepHosts gives the workers the hooks while no drain is possible, and removes them afterwards. It asks no workload
// cluster, so the hooks of a deleted worker stay until resumeDrains.
func (k *Keeper) KeepHosts(ctx context.Context, s *scope.Scope) error {
	cached, err := s.CachedMachines(ctx, k.Client)
	if err != nil || s.Paused() {
		return err
	}
	areNeeded := needsHooks(s, cached, nil)
	if !slices.ContainsFunc(cached, func(m clusterv1.Machine) bool { return hookStep(s, &m, areNeeded).isAtOnce() }) {
		return nil
	}
	// A cache may still show a server that Drover has deleted.
	return k.KeepHostsWithout(ctx, s)
}

// KeepHostsWithout is KeepHosts before the deletion of some servers.
func (k *Keeper) KeepHostsWithout(ctx context.Context, s *scope.Scope, servers ...string) error {
	machines, err := s.AllMachines(ctx, k.Live)
	if err != nil {
		return err
	}
	areNeeded := needsHooks(s, machines, servers)
	var errs []error
	for i := 0; i < len(machines) && ctx.Err() == nil; i++ {
		errs = append(errs, k.onCurrent(ctx, &machines[i], func(m *clusterv1.Machine) error {
			switch hookStep(s, m, areNeeded) {
			case addHooks:
				return k.patch(ctx, m, setHooks)
			case removeHooks:
				return k.releaseHost(ctx, m)
			default:
				return nil
			}
		}))
	}
	return errors.Join(append(errs, ctx.Err())...)
}

// resumeDrains releases each deleted worker whose budgets are true again.
func (v *visit) resumeDrains(ctx context.Context) error {
	if !slices.ContainsFunc(v.machines, func(m clusterv1.Machine) bool { return hasHooks(&m) }) {
		return nil
	}
	v.again(soon)
	machines, err := v.s.AllMachines(ctx, v.Live)
	if err != nil {
		return err
	}
	areNeeded, orphans := needsHooks(v.s, machines, nil), pdb.NewOrphans(v.cluster)
	var errs []error
	for i := range machines {
		if hookStep(v.s, &machines[i], areNeeded) == resumeDrain {
			errs = append(errs, v.resumeDrain(ctx, &machines[i], orphans))
		}
	}
	return errors.Join(errs...)
}

func (v *visit) resumeDrain(ctx context.Context, m *clusterv1.Machine, orphans *pdb.Orphans) error {
	pods, err := v.cluster.PodsOn(ctx, m.Status.NodeRef.Name)
	if err != nil {
		return err
	}
	for i := range pods {
		if areCounted, err := orphans.AreCounted(ctx, &pods[i]); areCounted || err != nil {
			return err
		}
	}
	return v.releaseHost(ctx, m)
}

// needsHooks reports whether no worker can be drained, although the cluster is meant to go on.
func needsHooks(s *scope.Scope, machines []clusterv1.Machine, leaving []string) bool {
	hasServer := slices.ContainsFunc(machines, func(m clusterv1.Machine) bool {
		return !workers.Is(&m) && m.DeletionTimestamp.IsZero() && !slices.Contains(leaving, m.Name)
	})
	return !isDeleted(s) && (!hasServer || restores(s))
}

// stepOfHooks is what the hooks of a Machine need.
type stepOfHooks int

const (
	leaveHooks stepOfHooks = iota
	addHooks
	removeHooks
	// resumeDrain is removeHooks after a look at the budgets.
	resumeDrain
)

func (s stepOfHooks) isAtOnce() bool { return s == addHooks || s == removeHooks }

func hookStep(s *scope.Scope, m *clusterv1.Machine, areNeeded bool) stepOfHooks {
	willBeDrained := workers.NeedsDrain(m) && !isDeleted(s)
	switch {
	case !workers.Is(m), workers.Worker{Machine: m}.Frozen() != "":
		return leaveHooks
	case areNeeded && willBeDrained && !hasHooks(m):
		return addHooks
	case areNeeded && willBeDrained, !hasHooks(m):
		return leaveHooks
	case willBeDrained && !m.DeletionTimestamp.IsZero():
		return resumeDrain
	default:
		return removeHooks
	}
}

func hasHooks(m *clusterv1.Machine) bool {
	return slices.ContainsFunc(hostHooks, func(hook string) bool { return metav1.HasAnnotation(m.ObjectMeta, hook) })
}

func setHooks(m *clusterv1.Machine) {
	for _, hook := range hostHooks {
		metav1.SetMetaDataAnnotation(&m.ObjectMeta, hook, "")
	}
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
	return k.patch(ctx, updated, func(m *clusterv1.Machine) {
		for _, hook := range hostHooks {
			delete(m.Annotations, hook)
		}
	})
}
