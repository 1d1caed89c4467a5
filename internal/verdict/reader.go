package verdict

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// NextReport is what a reader waits for while the status is older than what the reader can see.
const NextReport = "the next report of the manager"

// Reader is what an observer beside the manager knows.
type Reader struct {
	// Stored is the manager's verdict. IsStale is true if Stored is about an earlier spec, and HasWaits if the status has waits.
	Stored            Verdict
	IsStale, HasWaits bool
	// IsLimited is true if the reader could not read the workload cluster or etcd, and IsForbidden if a missing
	// permission is the reason.
	IsLimited, IsForbidden bool
}

// Judge is the function Judge for a reader. Only the manager knows how long everything has lasted, so its verdict
// counts, unless the reader has seen something newer. isOwn is true in that case.
func (r Reader) Judge(in Input) (out Result, isOwn bool) {
	out = Judge(in)
	hasChanged := r.IsStale || (!in.Decision.Settled() && !r.HasWaits)
	switch {
	case r.IsForbidden && r.Stored.State == Settled && hasChanged: // Judge takes what was not read for an outage
		out.Verdict = Verdict{State: Progressing, Cause: model.CauseWork, Message: NextReport}
	case !r.IsForbidden && r.overtakes(in.Decision, out.Verdict):
		return out, true
	default:
		out.Verdict = r.Stored
	}
	(&judge{Input: in, s: &in.Observation}).describe(&out.Verdict)
	return out, false
}

func (r Reader) overtakes(d model.Decision, own Verdict) bool {
	switch stored := r.Stored; {
	case r.IsStale:
		return true
	case own.IsRefusal():
		return !stored.IsRefusal()
	case own.Cause == model.CauseQuorumLost, own.Cause == model.CauseAlarm:
		return own.Cause != stored.Cause
	case stored.State == Settled:
		return !r.IsLimited || !d.Settled()
	case stored.Cause == model.CauseHold, stored.Cause == model.CauseConfirmation: // both end without a new spec
		return !slices.ContainsFunc(d.Waits, func(w model.Wait) bool { return w.Cause == stored.Cause })
	default:
		return false
	}
}
