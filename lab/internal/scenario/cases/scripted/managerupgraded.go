package scripted

import (
	"context"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/soak"
)

// earlierProvider is the provider that `make earlier-drover` builds.
const earlierProvider = "earlier"

// ManagerUpgraded is the scenario manager-upgraded.
var ManagerUpgraded = harness.Scenario{
	Name: "manager-upgraded",
	Purpose: "An earlier build of Drover is upgraded during an upgrade of a cluster. The new build continues the upgrade, replaces no " +
		"server twice, and replaces nothing in a second cluster of a ClusterClass.",
	Setup: harness.Setup{Provider: earlierProvider},
	Large: true,
	Play:  playManagerUpgraded,
}

func playManagerUpgraded(ctx context.Context, r *harness.Run) {
	bystander := r.CreateBystander(ctx, harness.BystanderSpec())
	bystander.WaitBystander(ctx)
	before := harness.Must(r.Replaceable(ctx, bystander))
	afterwards := func(ctx context.Context, c *harness.Cluster) {
		r.RestartCore(ctx)
		c.ApplyAgain(ctx)
		c.Touch(ctx, "applied-again")
		r.CheckNothingReplaced(ctx, "by the upgrade of Drover", before, bystander)
	}
	// The servers of the first build join through the load balancer.
	s := harness.Spec{Name: "upgraded", Servers: 3, MaxSurge: 1, Users: harness.TemplateUsers, APICheck: true}
	soak.Scripted(s, 0, "upgrade expect=created upgrade-manager", inOrder, afterwards, replaced(s.Servers))(ctx, r)
}
