package metal3

import (
	"context"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// InPlace is the scenario metal3-in-place.
var InPlace = harness.Scenario{
	Name: "metal3-in-place",
	Purpose: "Metal3's real provider creates a server from the Metal3 template on the only host. The server is upgraded in place, and " +
		"the cluster is deleted.",
	Short: true,
	Setup: harness.Setup{Metal3: true},
	Play: func(ctx context.Context, r *harness.Run) {
		cluster := create(ctx, r, harness.Spec{Name: "edge", Servers: 1, Version: harness.VersionOld}, 0, nil)
		cluster.Clients.Gap = changes.GapOfOne
		cluster.PatchPlane(ctx, changes.InPlaceMode(changes.RequireInPlace))
		c, state := changes.WatchInPlace(ctx, cluster), changes.HostState{Version: harness.VersionNew}
		c.Ask(ctx, state)
		r.Figure(timeline.Took("upgrade in place", c.Reach(ctx, state)))
		c.CheckNothingLeft(ctx)
		c.CheckPods(ctx)
		c.End(ctx, "A server of Metal3 is upgraded in place")
		deleteCluster(ctx, cluster)
	},
}
