package scenario

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/version"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var minorInPlace = Scenario{
	Name:         "minor-in-place",
	Purpose:      "The only server gets the next minor version of Kubernetes and a newer etcd in place, and keeps its data.",
	minorUpgrade: true,
	play: func(ctx context.Context, r *Run) {
		c := r.startInPlace(ctx, Spec{Name: "minor", Servers: 1, Version: minorUpgrade.from, Hosts: fixedHosts[:1], InPlace: requireInPlace}, 0)
		check, state := c.beforeMinorUpgrade(ctx), hostState{version: minorUpgrade.to}
		c.ask(ctx, state)
		r.Figure(timeline.Took("minor upgrade in place", c.reach(ctx, state)))
		check()
		c.checkNothingLeft(ctx)
		c.checkRestarts(ctx, 1)
		c.end(ctx, "A minor upgrade in place")
	},
}

var minorReplace = Scenario{
	Name:         "minor-replace",
	Purpose:      "The only server is replaced by one with the next minor version of Kubernetes and a newer etcd. The data stay.",
	minorUpgrade: true,
	play: func(ctx context.Context, r *Run) {
		c := r.incident(ctx, Spec{Name: "minor", Servers: 1, Version: minorUpgrade.from, MaxSurge: 1, DrainSeconds: 60}, 0)
		check, state := c.beforeMinorUpgrade(ctx), hostState{version: minorUpgrade.to}
		r.Note("setting version %s", state.version)
		c.PatchPlane(ctx, state.spec())
		c.WaitComplete(ctx, 1, state.version)
		r.Figure(timeline.Took("minor upgrade by replacement", time.Since(c.began)))
		r.checkNone("server", "kubelet and API server have the release", c.hostFaults(ctx, state), "%s", state.version)
		check()
		c.conclude(ctx, "A minor upgrade by replacement")
		c.checkReplaced(1)
	},
}

// beforeMinorUpgrade writes data, and returns the check that a newer etcd has these data.
func (c *Cluster) beforeMinorUpgrade(ctx context.Context) (check func()) {
	require(c.write(ctx, "before"))
	create(ctx, c.Workload, keptSecret())
	c.r.checkNone("server", "runs the previous minor version at first", c.hostFaults(ctx, hostState{version: minorUpgrade.from}), "%s", minorUpgrade.from)
	before := c.etcdVersion(ctx)
	return func() {
		now := c.etcdVersion(ctx)
		c.r.Check("etcd", "has a newer version", before.LessThan(now), "%s, before %s", now, before)
		err := c.Workload.Get(ctx, client.ObjectKeyFromObject(marker("before")), marker("before"))
		c.r.Check("data", "written before is readable after", err == nil, "error: %v", err)
		c.checkSecretKept(ctx, "after the upgrade")
	}
}

// etcdVersion asks the member of the only server for its version.
func (c *Cluster) etcdVersion(ctx context.Context) (running *version.Version) {
	c.waitNone(ctx, "the version of etcd", func(ctx context.Context) []string {
		member := must(c.Etcd.Client(internalIP(&must(c.servers(ctx))[0])))
		running = must(version.ParseGeneric(must(member.Status(ctx, member.Endpoints()[0])).Version))
		return nil
	})
	return running
}
