package inspect

import (
	"slices"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// reportedSlot returns whether a rollout has a slot or waits for one, according to the status. Only the manager has the queue.
func reportedSlot(cp *controlplanev1.RKE2ControlPlane) model.Slot {
	if slices.ContainsFunc(cp.Status.Waits, func(w controlplanev1.Wait) bool { return w.Rule == plan.WaitForRolloutSlot }) {
		return model.SlotQueued
	}
	if desired.HasSlot(cp) {
		return model.SlotTaken
	}
	return model.SlotNotNeeded
}

// reportedWaves returns the state between the waves that the status of a control plane shows.
func reportedWaves(cp *controlplanev1.RKE2ControlPlane) model.Waves {
	out := model.Waves{Fleet: cp.Status.Fleet}
	for _, w := range cp.Status.Waits {
		for _, b := range w.Blockers {
			hold := model.WaveHold{ControlPlane: b.Name, Message: w.Message, Unblock: b.Unblock, NeedsOperator: w.NeedsOperator, IsStopped: len(w.Remedies) > 0}
			switch {
			case b.Kind == model.BlockerEarlierWave:
				out.WaitsFor = hold
			case w.Rule == plan.StopLaterWaves:
				out.Stops = hold
			case w.Rule == plan.WaitForRolloutSlot && b.Kind != model.BlockerFlag:
				out.Excluded = model.Exclusion{Kind: b.Kind, Name: b.Name, Message: w.Message, Unblock: b.Unblock, NeedsOperator: w.NeedsOperator}
			}
		}
	}
	return out
}
