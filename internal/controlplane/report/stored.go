package report

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/shorten"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/verdict"
)

// maxTimers is a limit of the status schema.
const maxTimers = 64

// RecordOf returns the verdict in the status of a control plane. The second result is false if there is none.
func RecordOf(cp *controlplanev1.RKE2ControlPlane) (verdict.Memory, bool) {
	var out verdict.Memory
	out.Stalled = is(cp.Status.Conditions, controlplanev1.StalledCondition, metav1.ConditionTrue)
	v := cp.Status.Verdict
	if v == nil {
		return out, false
	}
	out.Verdict = verdict.Verdict{
		State: verdict.State(v.State), Activity: verdict.Topic(v.Activity), Cause: model.WaitCause(v.Cause), Rule: v.Rule, Message: v.Message,
		Remedies: retyped[model.WaitRemedy](v.Remedies), Since: v.Since.UTC(), StallsAt: v.StallsAt.UTC(), Stalled: out.Stalled,
		Pending: v.Pending, PausedMachines: v.PausedMachines,
	}
	out.NewServer = verdict.NewServer{Machine: v.NewServer, Failures: int(v.FailedNewServers)}
	for _, t := range v.Timers {
		left := verdict.Left{Steps: int(t.StepsLeft)}
		if t.ObjectsLeft != nil {
			left.Objects = new(int(*t.ObjectsLeft))
		}
		out.Timers = append(out.Timers, verdict.Timer{
			Subject: t.Subject, Cause: model.WaitCause(t.Cause), Since: t.Since.Time, ExpiredAt: t.ExpiredAt.Time, Left: left,
		})
	}
	return out, true
}

// stored is the reverse of RecordOf.
func stored(r verdict.Memory) *controlplanev1.Verdict {
	out := &controlplanev1.Verdict{
		State: controlplanev1.VerdictState(r.State), Cause: controlplanev1.WaitCause(r.Cause), Rule: r.Rule, Message: shorten.To(maxWaitText, model.Stable(r.Message)),
		Remedies: retyped[controlplanev1.WaitRemedy](r.Remedies), Runbook: r.Runbook(), Since: metav1.NewTime(r.Since), StallsAt: metav1.NewTime(r.StallsAt),
		Activity: string(r.Activity), Pending: r.Pending, PausedMachines: r.PausedMachines,
		NewServer: r.NewServer.Machine, FailedNewServers: int32(r.NewServer.Failures),
	}
	for _, t := range r.Timers[:min(len(r.Timers), maxTimers)] {
		timer := controlplanev1.VerdictTimer{
			Subject: t.Subject, Cause: controlplanev1.WaitCause(t.Cause), Since: metav1.NewTime(t.Since), ExpiredAt: metav1.NewTime(t.ExpiredAt),
			StepsLeft: int32(t.Left.Steps),
		}
		if t.Left.Objects != nil {
			timer.ObjectsLeft = new(int32(*t.Left.Objects))
		}
		out.Timers = append(out.Timers, timer)
	}
	return out
}

// WaitOf returns a wait of the status as a wait of the model.
func WaitOf(w controlplanev1.Wait) model.Wait {
	out := model.Wait{
		Rule: w.Rule, Machine: w.Machine, Message: w.Message, NeedsOperator: w.NeedsOperator,
		Cause: model.WaitCause(w.Cause), Remedies: retyped[model.WaitRemedy](w.Remedies),
	}
	for _, b := range w.Blockers {
		out.Blockers = append(out.Blockers, model.Blocker{Kind: b.Kind, Name: b.Name, Since: b.Since.Time, Unblock: b.Unblock})
	}
	return out
}

func retyped[To, From ~string](values []From) []To {
	var out []To
	for _, v := range values {
		out = append(out, To(v))
	}
	return out
}
