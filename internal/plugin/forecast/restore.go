package forecast

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// restore returns the Restore of the first Observation with the progress of the model.
func (f *forecaster) restore(now *model.Restore) *model.Restore {
	if now == nil || f.first.Restore == nil {
		return now
	}
	r := *f.first.Restore
	r.Started = now.Started
	r.LossAccepted = now.LossAccepted || r.LossAccepted
	r.OtherClusterAccepted = now.OtherClusterAccepted || r.OtherClusterAccepted
	r.PreviousNodes = now.PreviousNodes
	if r.TakenAt.IsZero() {
		r.TakenAt = now.TakenAt
	}
	if failed := r.Copy.Known && !r.Copy.Value; !failed {
		r.Copy = now.Copy
	}
	return &r
}

// resumesPreviousRestore returns the end of the Forecast if a refusal lets a started restore
// go on. The Observation shows only the name of that restore.
func (f *forecaster) resumesPreviousRestore(d model.Decision) (model.Wait, bool) {
	if _, refused := d.Action.(model.RefuseRestore); !refused || f.first.Restore.Supersedes == "" {
		return model.Wait{}, false
	}
	name := f.first.Restore.Supersedes
	return model.Wait{
		Rule: d.Rule, Message: fmt.Sprintf("restore %s is not superseded and goes on", name),
		Blockers: []model.Blocker{{Kind: string(model.RestoreOperation), Name: name, Unblock: "repeat the command after the refusal to see the steps of this restore"}},
	}, true
}

// noteConfirmation records the first wait for a confirmation.
func (f *forecaster) noteConfirmation(d model.Decision) {
	if w, asked := outageWait(d); asked && f.out.Confirmation == nil {
		f.out.Confirmation = &w
	}
	if d.Rule != plan.AcceptLossBeforeRestore || f.out.Confirmation != nil {
		return
	}
	w := d.Waits[0]
	if r := f.first.Restore; r.TakenAt.IsZero() { // the wait names a time of the model
		w.Message = fmt.Sprintf("restore %s of %s: all changes since the time of the data would be lost", r.Name, r.Source)
		w.Blockers[0].Unblock = "after the verification, set spec.acceptLossSince to status.snapshot.takenAt, or delete the RKE2Restore"
	}
	f.out.Confirmation = &w
}
