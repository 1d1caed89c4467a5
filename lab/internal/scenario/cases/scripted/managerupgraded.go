package scripted

import (
	"context"
	"path/filepath"
	"strings"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/soak"
)

// earlierProvider is the provider that `make earlier-drover` builds.
const earlierProvider = "earlier"

// joinsThroughBalancer is the only released build whose servers join through the load balancer.
const joinsThroughBalancer = "08b6d64"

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
	s := harness.Spec{Name: "upgraded", Servers: 3, MaxSurge: 1, Users: harness.TemplateUsers}
	s.APICheck = strings.HasPrefix(earlierCommit(), joinsThroughBalancer)
	r.Note("the load balancer checks port 6443 also for port 9345: %t", s.APICheck)
	soak.Scripted(s, 0, "upgrade expect=created upgrade-manager", inOrder, afterwards, replaced(s.Servers))(ctx, r)
}

// earlierCommit returns the commit of the earlier provider, which is a link to a directory with that name.
func earlierCommit() string {
	link := harness.Must(beside.Program("providers/" + earlierProvider))
	return filepath.Base(harness.Must(filepath.EvalSymlinks(link)))
}
