package failure

import (
	"context"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// UnhealthyReplaced is the scenario unhealthy-replaced.
var UnhealthyReplaced = harness.Scenario{
	Name: "unhealthy-replaced",
	Purpose: "A host loses power. A MachineHealthCheck marks the Machine, and Drover replaces the server and records the " +
		"replacement.",
	Play: playUnhealthyReplaced,
}

func playUnhealthyReplaced(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, harness.Spec{Name: "unhealthy", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 30}, 0)
	victim := c.Follower(ctx)
	c.Remediate(ctx, victim)
	c.End(ctx, harness.VersionOld)
	c.CheckRecord(ctx, victim.Name)
}
