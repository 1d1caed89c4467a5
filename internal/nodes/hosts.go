package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
)

// hostHook keeps the host of a worker. While no server's Machine stays, Cluster API gives up each drain, and deletes the
// host at once (ADR 22).
const hostHook = controlplanev1.PreTerminateHookDrainNeedsServerAnnotation

// KeepHosts gives the workers the hook if no server stays, and otherwise lets their deletions go on with the drain.
func (k *Keeper) KeepHosts(ctx context.Context, s *scope.Scope) error {
	cached, err := s.CachedMachines(ctx, k.Client)
	if err != nil || s.Paused() {
		return err
	}
	isNeeded := needsHooks(s, cached, nil)
	if !slices.ContainsFunc(cached, func(m clusterv1.Machine) bool { return hasWrongHook(&m, isNeeded) }) {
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
	isNeeded := needsHooks(s, machines, servers)
	var errs []error
	for i := range machines {
		if hasWrongHook(&machines[i], isNeeded) && ctx.Err() == nil {
			errs = append(errs, k.correctHook(ctx, &machines[i], isNeeded))
		}
	}
	return errors.Join(append(errs, ctx.Err())...)
}

// needsHooks reports whether Cluster API skips drains, although the cluster is meant to go on.
func needsHooks(s *scope.Scope, machines []clusterv1.Machine, leaving []string) bool {
	return !isDeleted(s) && !slices.ContainsFunc(machines, func(m clusterv1.Machine) bool {
		return !workers.Is(&m) && m.DeletionTimestamp.IsZero() && !slices.Contains(leaving, m.Name)
	})
}

func hasWrongHook(m *clusterv1.Machine, isNeeded bool) bool {
	if !workers.Is(m) || (workers.Worker{Machine: m}).Frozen() != "" {
		return false
	}
	return metav1.HasAnnotation(m.ObjectMeta, hostHook) != (isNeeded && workers.NeedsDrain(m))
}

func (k *Keeper) correctHook(ctx context.Context, m *clusterv1.Machine, isNeeded bool) error {
	return k.onCurrent(ctx, m, func(m *clusterv1.Machine) error {
		switch {
		case !hasWrongHook(m, isNeeded):
			return nil
		case metav1.HasAnnotation(m.ObjectMeta, hostHook):
			return k.releaseHost(ctx, m)
		default:
			return k.patch(ctx, m, func(m *clusterv1.Machine) { metav1.SetMetaDataAnnotation(&m.ObjectMeta, hostHook, "") })
		}
	})
}

// releaseHost first takes back that the deletion has reached the hook, or Cluster API would not return to the drain.
func (k *Keeper) releaseHost(ctx context.Context, m *clusterv1.Machine) error {
	updated := m.DeepCopy()
	if !desired.PreTerminateSince(m).IsZero() {
		desired.RestartDeletion(&updated.Status)
		if err := k.Client.Status().Patch(ctx, updated, optimistic.From(m)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("failed to patch the status of Machine %s: %w", m.Name, err)
		}
	}
	return k.patch(ctx, updated, func(m *clusterv1.Machine) { delete(m.Annotations, hostHook) })
}
