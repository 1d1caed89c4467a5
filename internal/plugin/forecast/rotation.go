package forecast

import (
	"errors"
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
)

// ErrUnusualRotation is returned for a rotation with more rounds than the model has.
var ErrUnusualRotation = errors.New("the rotation first finishes an interrupted rotation of the encryption keys, and a plan can't list these rounds")

// mostRounds is the number of rounds of a rotation that finds no interrupted rotation.
const mostRounds = 3

// assumeRotation adds the rotation to the World. One worker of the model stands for all workers that have not begun.
func (f *forecaster) assumeRotation(r environment.Rotation) {
	switch first := f.first.Rotation; {
	case first == nil:
		return
	case first.Step != model.RotationWorkers && first.What != model.EncryptionKeys:
		r.Workers = 1
	case r.Worker == environment.WorkerWaits:
		r.Workers = min(r.Workers, 1)
	default:
		r.Workers = min(r.Workers, 2)
	}
	f.world.AssumeRotation(r)
}

// rotation returns the Rotation of the first Observation with the progress of the model.
func (f *forecaster) rotation(now *model.Rotation) *model.Rotation {
	first := f.first.Rotation
	if now == nil || first == nil {
		return nil
	}
	r := *first
	r.Step = now.Step
	r.Round = now.Round
	r.Started = now.Started || first.Started
	r.OutageAccepted = now.OutageAccepted
	r.Attempt = now.Attempt
	r.Snapshot = now.Snapshot
	if r.Snapshot != nil {
		r.Snapshot.Name = first.Snapshot.Name
	}
	if r.Attempt.State == first.Attempt.State {
		r.Attempt.Message = first.Attempt.Message
	}
	workersCanRestart := first.Workers.Known && first.Workers.Value.Problem == ""
	if first.Step != model.RotationWorkers || workersCanRestart {
		r.Workers = now.Workers
	}
	return &r
}

// describeWorkers returns the step that stands for the restarts of all workers that have not begun.
func (f *forecaster) describeWorkers() string {
	r := f.first.Rotation
	switch workers := r.Workers.Value; {
	case r.Step == model.RotationWorkers && workers.Busy:
		return fmt.Sprintf("restart RKE2 on each remaining worker (%d), one at a time", workers.Left-1)
	case r.Step == model.RotationWorkers:
		return fmt.Sprintf("restart RKE2 on each remaining worker (%d), one at a time", workers.Left)
	case r.What == model.Token:
		return "if the cluster is adopted, restart RKE2 on each worker, one at a time"
	default:
		return "restart RKE2 on each worker, one at a time"
	}
}

// outageWait returns the wait that asks the user to confirm an outage.
func outageWait(d model.Decision) (model.Wait, bool) {
	i := slices.IndexFunc(d.Waits, func(w model.Wait) bool { return w.Offers(model.RemedyAcceptOutage) })
	if i < 0 {
		return model.Wait{}, false
	}
	return d.Waits[i], true
}
