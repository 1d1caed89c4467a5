package controlplane

import (
	"context"
	"slices"
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// turnInterval is the minimum interval between two observations of any unreachable
// clusters. A network failure makes hundreds of clusters unreachable at once. Their new
// conditions would otherwise occupy all workers and the management cluster for a minute.
const turnInterval = 500 * time.Millisecond

// turns distributes the observations of unreachable clusters over time, in the order of
// arrival. The zero value is ready to use.
type turns struct {
	mu   sync.Mutex
	free time.Time
}

// take returns the next free time.
func (t *turns) take(now time.Time) time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	turn := now
	if t.free.After(now) {
		turn = t.free
	}
	t.free = turn.Add(turnInterval)
	return turn
}

// untilTurn returns how long a control plane waits for the next observation. Only
// unreachable clusters without urgent work wait. At the end of an outage, all clusters
// respond at once, so the first observation afterwards also needs a turn.
func (r *Reconciler) untilTurn(ctx context.Context, s *scope.Scope, now time.Time) time.Duration {
	urgent, failed := isUrgent(s), r.probeFailed(ctx, s)
	_, m := r.memory.update(client.ObjectKeyFromObject(s.ControlPlane), func(m *reported) {
		waits := (failed || m.outage) && !urgent && !m.evidence
		if waits && m.turn.IsZero() {
			m.turn = r.turns.take(now)
		}
		if !waits || !m.turn.After(now) {
			m.turn = time.Time{}
		}
	})
	return max(0, m.turn.Sub(now))
}

// rememberForTurn stores the facts of an observation that untilTurn needs.
func (r *Reconciler) rememberForTurn(ctx context.Context, s *scope.Scope, observed model.Snapshot) {
	outage := isUnreachable(observed) && r.probeFailed(ctx, s)
	r.memory.update(client.ObjectKeyFromObject(s.ControlPlane), func(m *reported) {
		m.outage, m.evidence = outage, collectsEvidence(observed)
	})
}

func (r *Reconciler) probeFailed(ctx context.Context, s *scope.Scope) bool {
	return r.Clusters.GetHealthCheckingState(ctx, s.ClusterKey()).ConsecutiveFailures > 0
}

// isUrgent reports whether a user or another controller waits for Drover.
func isUrgent(s *scope.Scope) bool {
	cp := s.ControlPlane
	return !s.InitializedOnRecord() || cp.Generation != cp.Status.ObservedGeneration || s.Restore != nil ||
		!cp.DeletionTimestamp.IsZero() || !s.Cluster.DeletionTimestamp.IsZero() ||
		s.HasDeletingMachine() || len(s.Machines.Filter(desired.Marked)) > 0
}

// collectsEvidence reports whether Drover measures how long a server has been unreachable,
// or a member unmatched. The next observation must not wait: a lost connection resets
// these durations, and the time without a connection would otherwise count as evidence.
func collectsEvidence(s model.Snapshot) bool {
	return slices.ContainsFunc(s.Machines, func(m model.Machine) bool { return s.Unreachable(&m) }) ||
		slices.ContainsFunc(s.Etcd.Members.Value, func(m model.Member) bool { return m.Machine == "" })
}
