package worker

import (
	"cmp"

	"github.com/drover-project/drover/internal/model"
)

// towardsSwitch lead a worker that has passed all gates to its restart.
var towardsSwitch = Rules{
	{
		Name:   "offer_worker_to_planner",
		Why:    "Only the planner begins a restart for a rotation or a rollout, so that one worker restarts at a time.",
		when:   func(f *Facts) bool { return f.Purpose != model.ForChange && f.Attempt.Step == "" },
		decide: do(Offer),
	},
	{
		Name:   "prepare_before_restart",
		Why:    "Downloads and checks must fail while the worker is still unaffected.",
		when:   func(f *Facts) bool { return f.Attempt.Step == "" || f.at(model.StepPrepare, "") },
		decide: do(Prepare),
	},
	{
		Name: "give_up_preparation",
		Why:  "A rotation has one record for all workers, so one blocked host would delay the others.",
		when: func(f *Facts) bool {
			late := f.at(model.StepPrepare, model.ChangeRunning) && f.Followed && f.Attempt.For >= PrepareTime
			return f.Purpose == model.ForRotation && (late || f.Attempt.State == model.ChangeBlocked)
		},
		decide: func(f *Facts) Decision {
			return Decision{Step: GiveUp, Message: cmp.Or(f.Attempt.Message, "the host has not ended the preparation in time")}
		},
	},
	{
		Name: "retry_blocked_preparation",
		Why:  "A full disk or a failed download can end without a change of any object.",
		when: func(f *Facts) bool { return f.Attempt.State == model.ChangeBlocked },
		decide: func(f *Facts) Decision {
			if f.Attempt.For >= model.RetryAfter(f.Attempt.Retries) {
				return Decision{Step: Prepare}
			}
			return wait(Host, f.Purpose.Traits().Subject+" can't be prepared, and is tried again: "+f.Attempt.Message)
		},
	},
	{
		Name:   "wait_for_preparation",
		Why:    "A host cancels a restart that is not prepared, and the Node would be drained in vain.",
		when:   func(f *Facts) bool { return f.at(model.StepPrepare, model.ChangeRunning) },
		decide: func(f *Facts) Decision { return progress("the host prepares " + f.Purpose.Traits().Subject)(f) },
	},
	{
		Name:   "announce_restart",
		Why:    "No host may restart without a record, or while a MachineHealthCheck can delete its Machine.",
		when:   func(f *Facts) bool { return f.Attempt.Step == model.StepPrepare },
		decide: do(Announce),
	},
	{
		Name:   "drain_before_restart",
		Why:    "Kubernetes supports a new minor version of the kubelet only after a drain.",
		when:   func(f *Facts) bool { return f.Attempt.Step == model.StepAnnounce && f.Attempt.NeedsDrain },
		decide: do(Drain),
	},
	{
		Name:   "wait_for_drain",
		Why:    "A PodDisruptionBudget may keep pods on the Node.",
		when:   func(f *Facts) bool { return f.at(model.StepDrain, model.ChangeRunning) },
		decide: progress("the Node is drained"),
	},
	{
		Name:   "confirm_drain",
		Why:    "The user or an interrupted Drop may have uncordoned the Node since the drain was recorded as complete.",
		when:   func(f *Facts) bool { return f.Attempt.Step == model.StepDrain && !f.Followed },
		decide: do(Follow),
	},
	{
		Name:   "restart_worker",
		Why:    "RKE2 reads its release, configuration and certificates only at its start.",
		when:   func(f *Facts) bool { return f.Attempt.Step == model.StepAnnounce || f.Attempt.Step == model.StepDrain },
		decide: do(Switch),
	},
}
