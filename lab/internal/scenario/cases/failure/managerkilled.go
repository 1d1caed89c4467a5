package failure

import (
	"context"
	"time"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// managerLife returns how long a manager runs from its start to its kill: 5 to 20 seconds. Drover measures waits with its
// own clock and begins again after a restart, so a manager that never outlives the wait for load balancers (5 seconds)
// would never drain a server.
func managerLife(kills int) time.Duration { return time.Duration(1+kills%4) * 5 * time.Second }

// ManagerKilled is the scenario manager-killed.
var ManagerKilled = harness.Scenario{
	Name:    "manager-killed",
	Purpose: "Drover is killed again and again during an upgrade, after 5 to 20 seconds. The upgrade completes, and no member is removed twice.",
	Play:    playManagerKilled,
}

func playManagerKilled(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, harness.Spec{Name: "killed", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60}, 0)
	c.AskForUpgrade(ctx)
	lives := func(ctx context.Context, kills int) error { return await.Duration(ctx, managerLife(kills)) }
	kills := r.KillManager(ctx, &control.StartRequest{}, lives, func() {
		c.WaitComplete(ctx, c.Spec.Servers, harness.VersionNew)
	})
	r.Check("manager", "was killed many times", kills >= 10, "%d times", kills)
	c.End(ctx, harness.VersionNew)
	c.CheckReplaced(c.Spec.Servers)
}
