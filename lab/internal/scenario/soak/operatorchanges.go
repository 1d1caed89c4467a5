package soak

import (
	"context"
	"slices"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
)

// inPlaceOperations are drawn only into lists with changes in place.
var inPlaceOperations = []operation{
	{name: "in-place", arguments: []string{changes.Never, changes.Prefer, changes.RequireInPlace}, weight: 5, do: (*operator).setMode,
		useful: func(in intent, to string) bool { return to != in["in-place"] }},
	{name: "setting", weight: 6, needs: []string{"in-place"}, do: (*operator).nextSetting},
}

func changesInPlace(mode string) bool {
	return mode == changes.Prefer || mode == changes.RequireInPlace
}

// isChange reports whether the step makes servers outdated, in a way that needs no replacement.
func (s step) isChange() bool {
	return s.name == "upgrade" || s.name == "setting" || (s.name == "bad" && s.argument != "join")
}

// opensInPlace reports whether a list with changes in place may have a step at a position.
func opensInPlace(position int, s step) bool {
	switch position {
	case 0:
		return changesInPlace(s.argument)
	case 1:
		return s.isChange()
	}
	return true
}

// replacesNothing reports whether all Machines and pods must survive a step.
func (o *operator) replacesNothing(s step) bool {
	switch {
	case s.name == "in-place":
		// With a failing command, Prefer replaces the servers that Require has kept.
		return s.argument == changes.RequireInPlace || (s.argument == changes.Prefer && o.Spec.InPlace != changes.RequireInPlace)
	case !changesInPlace(o.Spec.InPlace):
		return false
	case s.isChange() && o.Spec.Servers == 2 && o.Spec.InPlace == changes.Prefer:
		return false // a restart would cost the quorum
	case s.name == "bad" && o.Spec.InPlace == changes.RequireInPlace:
		return true
	}
	return s.isChange() || slices.Contains([]string{
		"revert", "surge", "health-check", "protect", "unprotect", "hold", "release", "pause", "resume", "kill-manager",
	}, s.name)
}

func (o *operator) setMode(ctx context.Context, mode string) {
	o.Spec.InPlace = mode
	o.setPlane(ctx, harness.Fields{"spec": changes.InPlaceMode(mode)})
	rollout := harness.WorkerRollout(1)
	if changesInPlace(mode) {
		rollout = harness.WorkerRollout(0)
	}
	o.setWorkers(ctx, harness.Fields{"rollout": rollout})
}

func (o *operator) nextSetting(ctx context.Context, _ string) {
	o.setting++
	o.setPlane(ctx, harness.Fields{"spec": o.setting.Spec()})
}
