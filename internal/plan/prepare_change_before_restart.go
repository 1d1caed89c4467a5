package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// BlockedRetry is how long Drover waits before a blocked change is prepared for the second time.
const BlockedRetry = model.BlockedRetry

// PrepareChangeBeforeRestart is the name of the rule below.
const PrepareChangeBeforeRestart = "prepare_change_before_restart"

// prepareChangeBeforeRestart stages the change on all hosts at once. The rule needs no window and no slot, so that
// a slow download uses up neither, and a wrong mirror shows at once.
var prepareChangeBeforeRestart = Rule{
	Name:           PrepareChangeBeforeRestart,
	Activity:       Restarting,
	SubjectRunbook: model.RunbookInPlaceFails,
	Why:            "A download that fails or a full disk costs nothing before the first restart. Later, the rollout would stop with servers that differ.",
	Next:           "the servers restart one after the other",
	NextAlone:      "the server restarts",
	Options: []Option{
		{text: "correct what the message names: Drover tries again after 2 minutes, and for a new release less often each time"},
		{text: "correct the spec, or set the spec back: nothing has changed", applies: preparesNoRenewal},
		useReplacement,
	},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		var waits []model.Wait
		for _, m := range v.toChange() {
			switch c := m.Change; {
			case c == nil, v.isBlocked(m) && c.For >= model.RetryAfter(c.Retries):
				return do(model.PrepareChange{Machine: m.Name, Purpose: v.purposeToPrepare(m)})
			case v.isBlocked(m):
				waits = append([]model.Wait{v.notPrepared(m)}, waits...)
			case c.Step != model.StepPrepare, c.State == model.ChangeSucceeded:
			case isRefused(m):
				waits = append([]model.Wait{v.refusedWait(m)}, waits...)
			case isStuckInPreparation(m):
				waits = append([]model.Wait{v.notPrepared(m)}, waits...)
			default:
				subject := c.Purpose.Traits().Subject
				waits = append(waits, v.changeWait(m, fmt.Sprintf("the host of Machine %s prepares %s%s", m.Name, subject, hostSays(m)), "wait until the host has prepared "+subject))
			}
		}
		if len(waits) == 0 {
			return pass()
		}
		return wait(waits...)
	},
}

func (v *view) notPrepared(m *model.Machine) model.Wait {
	subject := m.Change.Purpose.Traits().Subject
	if v.isBlocked(m) {
		return forOperator(v.changeWait(m, fmt.Sprintf("%s can't be prepared on Machine %s, and no server restarts%s", subject, m.Name, hostSays(m)),
			fmt.Sprintf("correct the cause: Drover tries again after %s", model.RetryAfter(m.Change.Retries))),
			model.CauseFailing, model.RemedyCorrectBlocker, model.RemedyChangeSpec)
	}
	return forOperator(v.changeWait(m, fmt.Sprintf("the host of Machine %s has not prepared %s within %s, and no server restarts%s", m.Name, subject, SlowPrepare, hostSays(m)),
		"check the task pod on Node "+m.NodeName+" in the namespace kube-system, and the network of the host ("+model.Manual+"operate/in-place-fails.md)"),
		model.CauseOverdue, model.RemedyRepairServer)
}

func preparesNoRenewal(s *model.Observation) bool {
	return !slices.ContainsFunc(s.Machines, func(m model.Machine) bool { return hasRenewal(&m) })
}
