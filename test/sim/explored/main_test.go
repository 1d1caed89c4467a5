package main

import (
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/explorer"
)

func TestABrokenRowFailsAndStopsNoOther(t *testing.T) {
	var sound explorer.Options
	sound.Servers, sound.Surge = 1, 1
	idle := sound
	idle.Decide = func(o model.Observation) model.Decision { return plan.DecideWith(nil, o) }
	var out strings.Builder
	err := explore([]explorer.Run{
		{Name: "idle", Explorations: []explorer.Options{sound, idle}}, {Name: "sound", Explorations: []explorer.Options{sound}},
	}, &out)
	if err == nil || !strings.HasPrefix(err.Error(), "idle, : BROKEN") || !strings.HasPrefix(out.String(), "sound, : ") {
		t.Errorf("got the error %v and the output:\n%s", err, &out)
	}
}
