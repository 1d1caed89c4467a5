package inplace

import (
	"context"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// PatchThree is the scenario patch-three: the changes of in-place-three in one restart, and without the replacement.
var PatchThree = harness.Scenario{
	Name:    "patch-three",
	Purpose: "Three servers get a patch release, a setting and a file in place, one after the other and with one restart each.",
	Play: func(ctx context.Context, r *harness.Run) {
		c := changes.StartInPlace(ctx, r, harness.Spec{Name: "three", Servers: 3, MaxSurge: 1, InPlace: changes.RequireInPlace}, 0)
		checkCordon, state := cordon(ctx, c.Cluster), changes.HostState{Version: harness.VersionNew, Setting: 1}
		c.Ask(ctx, state)
		r.Figure(timeline.Took("change of three servers", c.Reach(ctx, state)))
		c.CheckNothingLeft(ctx)
		c.CheckPods(ctx)
		c.CheckRestarts(ctx, 1)
		checkCordon()
		c.End(ctx, "Three servers are changed in place")
	},
}
