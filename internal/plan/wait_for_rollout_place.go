package plan

import "github.com/drover-project/drover/internal/model"

// WaitForRolloutSlot is the name of the rule that waits for a slot, and takes an offered slot. A control
// plane is in the queue while this rule decides.
const WaitForRolloutSlot = "wait_for_rollout_place"

// waitForRolloutSlot comes after all rules that hold a rollout, so that only a rollout that would begin now
// takes a slot.
var waitForRolloutSlot = Rule{
	Name:     WaitForRolloutSlot,
	Activity: RollingOut,
	Phrase:   RolloutWaits,
	Runbook:  model.RunbookRolloutSlots,
	Why:      "One commit can change all clusters at once. With a limit of concurrent rollouts, a bad change reaches only that many clusters. With waves, it reaches only the first wave.",
	Next:     "the control plane takes a rollout slot, and its rollout begins",
	Options: []Option{
		{text: "if the wait names a cluster of an earlier wave, run kubectl drover explain for that cluster"},
		{text: "kubectl drover status -A shows the rollouts that have a slot; a rollout with a problem keeps its slot until you repair or revert the rollout"},
		{text: "to get a slot sooner, set spec.rollout.order, or the annotation rollout-order that overrides it, to a lower number, which also skips the waves in between; with the value unlimited, no slot is needed"},
	},
	decide: func(v *view) (model.Decision, bool) {
		if !v.lacksSlot() || !v.waitsOnlyForWindowOrSlot() {
			return pass()
		}
		if v.ControlPlane.Slot == model.SlotOffered {
			return do(model.TakeSlot{})
		}
		return wait(queueWait(v.ControlPlane.Waves))
	},
}

func queueWait(waves model.Waves) model.Wait {
	because := func(message string, b model.Blocker) model.Wait {
		return model.Wait{Cause: model.CauseQueue, Message: message, Blockers: []model.Blocker{b}}
	}
	switch earlier, excluded := waves.WaitsFor, waves.Excluded; {
	case excluded.Kind != "":
		w := because(excluded.Message, model.Blocker{Kind: excluded.Kind, Name: excluded.Name, Unblock: excluded.Unblock})
		if excluded.NeedsOperator {
			w.Cause = model.CauseWave
			w.NeedsOperator = true
			w.Remedies = []model.WaitRemedy{model.RemedyCorrectBlocker}
		}
		return w
	case earlier.ControlPlane != "":
		w := because(earlier.Message, model.Blocker{Kind: model.BlockerEarlierWave, Name: earlier.ControlPlane, Unblock: earlier.Unblock})
		if earlier.IsStopped {
			w.Remedies = []model.WaitRemedy{model.RemedyChangeSpec, model.RemedyCorrectBlocker}
		}
		if earlier.NeedsOperator {
			w.Cause = model.CauseWave
			w.NeedsOperator = true
		}
		return w
	case waves.WithoutLimit:
		return because("the rollout waits until Drover has checked the earlier waves",
			model.Blocker{Kind: model.BlockerFlag, Name: "--wave-soak-time", Unblock: "wait some seconds"})
	case waves.Fleet != "":
		return because("the rollout waits for a free rollout slot of fleet "+waves.Fleet, model.Blocker{
			Kind: model.BlockerFlag, Name: "--max-concurrent-rollouts",
			Unblock: "wait until another rollout of the fleet has ended: kubectl drover status shows the rollouts that have a slot in each of its namespaces",
		})
	default:
		return because("the rollout waits for a free rollout slot", model.Blocker{
			Kind: model.BlockerFlag, Name: "--max-concurrent-rollouts",
			Unblock: "wait until another rollout has ended: kubectl drover status -A shows the rollouts that have a slot",
		})
	}
}
