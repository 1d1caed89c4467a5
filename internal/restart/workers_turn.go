package restart

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/model"
)

// One worker restarts at a time, so a PDB or a full Node would let the certificates of all workers expire. A restart
// that does not get to its switch gives way to a renewal that can begin.

// isStuckBeforeRenewal reports whether the restart has to give way.
func (w *rolloutWorker) isStuckBeforeRenewal(ctx context.Context) (bool, error) {
	r, _ := RecordOf(w.subject.Machine)
	if !w.isStuck(r) {
		return false, nil
	}
	machines, err := w.scope.CachedMachines(ctx, w.Client)
	tried := 0
	for _, m := range workersOf(machines) {
		due := w.candidate(w.scope, m, model.ForRenewal)
		isItself := m.Name == w.subject.Machine.Name && r.Purpose() == model.ForRenewal
		if isItself || !due.isDue() || due.frozen()+due.rival() != "" || tried == maxCandidates {
			continue
		}
		tried++
		if due.look(ctx).unfit()+due.described().Paused() == "" && due.isDue() {
			return true, nil
		}
	}
	return false, err
}

// isStuck reports whether a restart does not get to its switch. A blocked renewal keeps its turn until its next attempt is
// due, so that the wait names the cause.
func (w *rolloutWorker) isStuck(r ChangeRecord) bool {
	switch {
	case !r.BelongsToRollout(), r.Step == model.StepSwitch:
		return false
	case r.State == model.ChangeBlocked:
		return r.Purpose() == model.ForReboot || w.Lasted(r) >= model.BlockedRetry
	default:
		return w.Lasted(r) > r.LateAfter()
	}
}

// turns remembers when the renewal of a worker has given way, so that two blocked workers don't keep out a third one. A
// restart of Drover costs one attempt for each blocked worker.
type turns struct {
	mu      sync.Mutex
	gaveWay map[types.UID]time.Time
}

// keepTurns limits the memory for Machines that are gone.
const keepTurns = 7 * 24 * time.Hour

func (t *turns) giveWay(m *clusterv1.Machine, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.gaveWay == nil {
		t.gaveWay = map[types.UID]time.Time{}
	}
	maps.DeleteFunc(t.gaveWay, func(_ types.UID, at time.Time) bool { return now.Sub(at) > keepTurns })
	t.gaveWay[m.UID] = now
}

// sort puts the worker last that has given way last.
func (t *turns) sort(workers []*clusterv1.Machine) {
	t.mu.Lock()
	defer t.mu.Unlock()
	slices.SortFunc(workers, func(a, b *clusterv1.Machine) int {
		return cmp.Or(t.gaveWay[a.UID].Compare(t.gaveWay[b.UID]), cmp.Compare(a.Name, b.Name))
	})
}
