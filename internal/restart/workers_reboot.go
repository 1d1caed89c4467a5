package restart

import (
	"context"
	"errors"
	"slices"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// The host of a worker that is newer than the request is only asked, by a preparation that leads to no reboot. So a new
// VM needs no window and no slot, and a host that has not booted joins the rollout afterwards.

// mayHaveBooted reports whether the host of a new worker has not been asked yet.
func mayHaveBooted(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) bool {
	return desired.IsNewerThanReboot(cp, m) && m.Annotations[controlplanev1.RebootDueAnnotation] != desired.RebootRequest(cp)
}

// askNewWorker begins the preparation on one such worker.
func (c *Changer) askNewWorker(ctx context.Context, s *scope.Scope, all []*clusterv1.Machine) error {
	unasked := slices.DeleteFunc(slices.Clone(all), func(m *clusterv1.Machine) bool {
		if !mayHaveBooted(s.ControlPlane, m) || hasRolloutRecord(m) {
			return true
		}
		w := c.candidate(s, m, model.ForReboot)
		return !w.isDue() || w.paused() != ""
	})
	var queue model.WorkerQueue
	c.findNext(ctx, s, model.ForReboot, unasked, &queue)
	if queue.Next == "" {
		return nil
	}
	if err := c.PrepareWorker(ctx, s, queue.Next, model.ForReboot); !errors.Is(err, ErrWorkerChanged) {
		return err
	}
	return nil
}

func (w *rolloutWorker) isOnlyAsked(r ChangeRecord) bool {
	return r.Purpose() == model.ForReboot && r.Step == model.StepPrepare && mayHaveBooted(w.scope.ControlPlane, w.subject.Machine)
}

// hasAnswered reports whether the question has ended. If the host can't tell, the rollout reports why.
func (w *rolloutWorker) hasAnswered(r ChangeRecord) bool {
	return w.isOnlyAsked(r) && (r.State != model.ChangeRunning || w.Lasted(r) > r.LateAfter())
}

// drop forgets the restart. The answer of a host is noted afterwards, because with it the record would lead to a reboot.
func (w *rolloutWorker) drop(ctx context.Context, r ChangeRecord) error {
	if w.delaysRenewal && r.Purpose() == model.ForRenewal {
		w.turns.giveWay(w.subject.Machine, w.now())
	}
	mustReboot := w.hasAnswered(r) && w.isDue()
	if err := w.End(ctx, w.subject, model.Dropped); err != nil || !mustReboot {
		return err
	}
	return w.patchMachine(ctx, w.subject, func(m *clusterv1.Machine) { m.Annotations[controlplanev1.RebootDueAnnotation] = r.Restart.Reboot })
}
