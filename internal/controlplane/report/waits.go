package report

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/shorten"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/verdict"
)

// Limits of the status schema.
const (
	maxWaits       = 32
	maxWaitText    = 1024
	maxBlockers    = 8
	maxBlockerText = 512
)

// waits returns the waits of the Decision for the status. A failed action comes
// first, because the Decision was to carry out that action.
func (r reporter) waits() []controlplanev1.Wait {
	var all []model.Wait
	for _, failure := range r.Failures {
		all = append(all, model.Wait{
			Rule: r.Decision.Rule, Message: failure, NeedsOperator: r.verdict.FailureLasts,
			Cause: model.CauseFailing, Remedies: []model.WaitRemedy{model.RemedyCorrectBlocker},
		})
	}
	all = append(all, r.verdict.Waits...)
	var out []controlplanev1.Wait
	for _, w := range all[:min(len(all), maxWaits)] {
		out = append(out, r.wait(w))
	}
	return out
}

// wait converts one wait for the status. The wait and its blockers keep their start times from the current status,
// because for some blockers the Observation only has the time at which it was made.
func (r reporter) wait(w model.Wait) controlplanev1.Wait {
	var before controlplanev1.Wait
	same := func(o controlplanev1.Wait) bool {
		isOtherJoin := w.Cause == model.CauseJoin && !slices.ContainsFunc(o.Blockers, func(b controlplanev1.Blocker) bool { return b.Name == w.Blockers[0].Name })
		return o.Rule == w.Rule && o.Machine == w.Machine && !isOtherJoin
	}
	if i := slices.IndexFunc(r.ControlPlane.Status.Waits, same); i >= 0 {
		before = r.ControlPlane.Status.Waits[i]
	}
	out := controlplanev1.Wait{
		Rule: w.Rule, Machine: w.Machine, Message: shorten.To(maxWaitText, model.Stable(w.Message)),
		Since: earlier(before.Since, r.Observation.Now), NeedsOperator: w.NeedsOperator,
		Cause: controlplanev1.WaitCause(w.Cause), Remedies: retyped[controlplanev1.WaitRemedy](w.Remedies),
	}
	if w.NeedsOperator {
		out.Runbook = verdict.Runbook(w)
	}
	for _, b := range w.Blockers[:min(len(w.Blockers), maxBlockers)] {
		blocker := controlplanev1.Blocker{Kind: b.Kind, Name: shorten.To(maxBlockerText, b.Name), Unblock: shorten.To(maxBlockerText, model.Stable(b.Unblock))}
		var since metav1.Time
		if i := slices.IndexFunc(before.Blockers, func(o controlplanev1.Blocker) bool { return o.Kind == blocker.Kind && o.Name == blocker.Name }); i >= 0 {
			since = before.Blockers[i].Since
		}
		blocker.Since = earlier(since, b.Since)
		out.Blockers = append(out.Blockers, blocker)
	}
	return out
}

// earlier returns the earlier of two times. Zero means unknown.
func earlier(stored metav1.Time, seen time.Time) metav1.Time {
	if seen.IsZero() {
		return stored
	}
	if !stored.IsZero() && !seen.Before(stored.Time) {
		return stored
	}
	// The API stores whole seconds.
	return metav1.NewTime(seen.Truncate(time.Second))
}
