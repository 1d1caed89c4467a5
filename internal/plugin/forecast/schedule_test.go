package forecast

import (
	"slices"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
)

func TestForecastWaitsForWindowAndSlotAndListsAllSteps(t *testing.T) {
	texts := func(f *Forecast) (out []string) {
		for _, e := range f.Events {
			out = append(out, e.Text)
		}
		return out
	}
	const opens, free = "a maintenance window opens on Saturday", "a rollout slot becomes free"
	take, release := model.TakeSlot{}.Describe(), model.ReleaseSlot{}.Describe()
	steps := texts(foresee(t, fleet(3, 1, true)))
	for slot, want := range map[model.Slot][]string{
		model.SlotNotNeeded: slices.Concat([]string{opens}, steps),
		model.SlotQueued:    slices.Concat([]string{opens, free, take}, steps, []string{release}),
		model.SlotTaken:     slices.Concat([]string{release, opens, free, take}, steps, []string{release}),
	} {
		s := fleet(3, 1, true)
		s.ControlPlane.Slot, s.ControlPlane.ClosedWindow = slot, &model.ClosedWindow{OpensAt: s.Now.Add(time.Hour), Opening: "Saturday"}
		if f := foresee(t, s); !f.Settled || f.ClosedWindow == nil || !slices.Equal(texts(f), want) {
			t.Errorf("slot %q: settled %t, window %v, steps %q", slot, f.Settled, f.ClosedWindow, texts(f))
		}
	}
}

func TestScalingIgnoresTheSchedule(t *testing.T) {
	s := fleet(3, 1, false)
	s.ControlPlane.Replicas = 5
	want := foresee(t, s)
	s.ControlPlane.Slot, s.ControlPlane.ClosedWindow = model.SlotQueued, &model.ClosedWindow{OpensAt: s.Now.Add(time.Hour), Opening: "Saturday"}
	if f := foresee(t, s); f.ClosedWindow != nil || !slices.Equal(f.Events, want.Events) {
		t.Errorf("window %v, steps %v", f.ClosedWindow, f.Events)
	}
}
