package restart

import (
	"context"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/drover-project/drover/internal/plan/worker"
)

// Worker is one worker with the record of one purpose. A Worker decides nothing. Package test/sim/workers repeats the order of
// the writes of each step.
type Worker interface {
	// Read reads the objects of the worker.
	Read(ctx context.Context) error
	// Facts describes the last Read, with the effects of the steps since then.
	Facts() worker.Facts
	// Do carries out a step that makes requests.
	Do(ctx context.Context, d worker.Decision) error
}

// maxSteps limits one pass. No restart needs that many steps without a wait.
const maxSteps = 12

// Drive carries out one pass for a worker, and returns the last decision.
func Drive(ctx context.Context, w Worker) (worker.Decision, error) {
	var d worker.Decision
	if err := w.Read(ctx); err != nil {
		return d, err
	}
	for range maxSteps {
		f := w.Facts()
		f.Followed = d.Step == worker.Follow
		d = worker.Next(f)
		var err error
		switch d.Step {
		case worker.Wait, worker.Offer:
		case worker.Follow:
			err = followWorker(ctx, w, d, f)
		default:
			ctrl.LoggerFrom(ctx).Info("Continuing the restart of a worker", "step", d.Step, "rule", d.Rule)
			err = w.Do(ctx, d)
		}
		if err != nil || d.Step.EndsPass() {
			return d, err
		}
	}
	return worker.Decision{Step: worker.Wait, Blocker: worker.Progress, Message: "the change continues"}, nil
}

// followWorker reads again after a result. A Node that was Ready before the result proves nothing.
func followWorker(ctx context.Context, w Worker, d worker.Decision, before worker.Facts) error {
	if err := w.Do(ctx, d); err != nil {
		return err
	}
	if now := w.Facts().Attempt; now.Step == before.Attempt.Step && now.State == before.Attempt.State {
		return nil
	}
	return w.Read(ctx)
}
