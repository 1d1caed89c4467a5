package soak

import (
	"context"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// scheduleOperations are drawn only into lists with windows and slots.
var scheduleOperations = []operation{
	{name: "close-window", weight: 10, useful: without("close-window"), do: (*operator).closeWindow},
	{name: "open-window", weight: 5, undoes: []string{"close-window"}, do: (*operator).openWindow},
	{name: "occupy", weight: 10, useful: without("occupy"), do: (*operator).occupy},
	{name: "vacate", weight: 5, undoes: []string{"occupy"}, do: (*operator).vacate},
}

// scheduleNotice is the time in which a manager acts on an observation from before a step.
const scheduleNotice = "25s"

// shortHealthySeconds is the value of minHealthySeconds. The step wait ends after lullTime without progress.
const shortHealthySeconds = 10

// schedule is what the operator knows about the window and the slot.
type schedule struct {
	// closed and queued are true while the window or the slot keeps every healthy server from being begun.
	closed, queued bool
	// disturbed is true if a step may have made a repair or a revert necessary since the cluster was last idle.
	disturbed bool
}

// managerArgs returns the flags of the manager for a list of steps.
func managerArgs(steps []step) []string {
	if contains(steps, "occupy") {
		return []string{harness.OneSlot}
	}
	return nil
}

// noteStep tells the judge when a step may give the provider a reason to begin a server without a window or a rollout slot.
func (o *operator) noteStep(name string) {
	calm := slices.Contains([]string{
		"upgrade", "setting", "in-place", "hold", "release", "pause", "resume", "protect", "unprotect", "kill-manager", "snapshot",
		"close-window", "open-window", "occupy", "vacate", "minor", "workers", "delete-worker", "fail-worker", "break-workload", "heal-workload",
	}, name)
	o.disturbed = o.disturbed || !calm
	if o.disturbed && (o.closed || o.queued) {
		o.noteWindowOrSlot()
	}
}

func (o *operator) noteWindowOrSlot() {
	// Without a surge, a new Machine finishes a replacement.
	if (o.closed || o.queued) && !o.disturbed && o.Spec.MaxSurge > 0 {
		o.Run.Log.Append(timeline.Event{Kind: timeline.WindowOrSlotLost})
	} else {
		o.Run.Log.Append(timeline.Event{Kind: timeline.WindowAndSlotPossible})
	}
}

// loseWindowOrSlot makes a change, and gives the provider the time to notice the change.
func (o *operator) loseWindowOrSlot(ctx context.Context, change func()) {
	atRest := o.isIdle(ctx)
	o.disturbed = o.disturbed && !atRest
	change()
	if !atRest {
		o.sleep(ctx, scheduleNotice)
	}
}

// setRollout sets a field that makes no server outdated, so the judge gets no event.
func (o *operator) setRollout(ctx context.Context, field string, value any) {
	o.editPlane(ctx, harness.Fields{"spec": harness.Fields{"rollout": harness.Fields{field: value}}})
}

func (o *operator) closeWindow(ctx context.Context, _ string) {
	o.loseWindowOrSlot(ctx, func() { o.setRollout(ctx, "windows", harness.ClosedWindow()) })
	o.closed = true
	o.noteWindowOrSlot()
}

func (o *operator) openWindow(ctx context.Context, _ string) {
	o.closed = false
	o.noteWindowOrSlot()
	o.setRollout(ctx, "windows", harness.WeeklyWindow(harness.InWindowZone(time.Now()), "6d"))
}

func (o *operator) occupy(ctx context.Context, _ string) {
	o.loseWindowOrSlot(ctx, func() { o.Run.OccupySlot(ctx) })
	o.setRollout(ctx, "minHealthySeconds", shortHealthySeconds)
	o.queued = !o.HasSlot(ctx)
	o.noteWindowOrSlot()
}

func (o *operator) vacate(ctx context.Context, _ string) {
	o.queued = false
	o.noteWindowOrSlot()
	o.retry(ctx, o.Run.VacateSlot)
}
