package forecast

import (
	"slices"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
)

func TestForecastWaitsForTheTurnAndListsAllSteps(t *testing.T) {
	texts := func(f *Forecast) (out []string) {
		for _, e := range f.Events {
			out = append(out, e.Text)
		}
		return out
	}
	const opens, free = "a maintenance window opens on Saturday", "a rollout slot becomes free"
	take, release := model.TakePlace{}.Describe(), model.ReleasePlace{}.Describe()
	steps := texts(foresee(t, fleet(3, 1, true)))
	for place, want := range map[model.Place][]string{
		model.PlaceNotNeeded: slices.Concat([]string{opens}, steps),
		model.PlaceQueued:    slices.Concat([]string{opens, free, take}, steps, []string{release}),
		model.PlaceTaken:     slices.Concat([]string{release, opens, free, take}, steps, []string{release}),
	} {
		s := fleet(3, 1, true)
		s.ControlPlane.Place, s.ControlPlane.ClosedWindow = place, &model.ClosedWindow{OpensAt: s.Now.Add(time.Hour), Opening: "Saturday"}
		if f := foresee(t, s); !f.Settled || f.ClosedWindow == nil || !slices.Equal(texts(f), want) {
			t.Errorf("place %q: settled %t, window %v, steps %q", place, f.Settled, f.ClosedWindow, texts(f))
		}
	}
}

func TestScalingNeedsNoTurn(t *testing.T) {
	s := fleet(3, 1, false)
	s.ControlPlane.Replicas = 5
	want := foresee(t, s)
	s.ControlPlane.Place, s.ControlPlane.ClosedWindow = model.PlaceQueued, &model.ClosedWindow{OpensAt: s.Now.Add(time.Hour), Opening: "Saturday"}
	if f := foresee(t, s); f.ClosedWindow != nil || !slices.Equal(f.Events, want.Events) {
		t.Errorf("window %v, steps %v", f.ClosedWindow, f.Events)
	}
}
