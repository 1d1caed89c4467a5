package scenario

import "context"

// earlierProvider is the provider that `make earlier-drover` builds.
const earlierProvider = "earlier"

var managerUpgraded = Scenario{
	Name: "manager-upgraded",
	Purpose: "An earlier build of Drover is upgraded during an upgrade of a cluster. The new build continues the upgrade, " +
		"replaces no server twice, and replaces nothing in a second cluster.",
	setup: Setup{Provider: earlierProvider},
	play:  playManagerUpgraded,
}

func playManagerUpgraded(ctx context.Context, r *Run) {
	bystander := r.createBystander(ctx, bystanderSpec())
	bystander.waitBystander(ctx)
	before := must(r.replaceable(ctx, bystander))
	afterwards := func(ctx context.Context, c *Cluster) {
		r.restartCore(ctx)
		c.applyAgain(ctx)
		c.touch(ctx, "applied-again")
		r.checkNothingReplaced(ctx, "by the upgrade of Drover", before, bystander)
	}
	s := Spec{Name: "upgraded", Servers: 3, MaxSurge: 1, Users: templateUsers}
	scripted(s, 0, "upgrade expect=created upgrade-manager", inOrder, afterwards, replaced(s.Servers))(ctx, r)
}
