package inplace

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/version"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// Minor is the scenario minor-in-place.
var Minor = harness.Scenario{
	Name: "minor-in-place",
	Purpose: "The only server gets the next minor version in place. The kubelet, the API server and etcd report newer versions, and " +
		"the data stay.",
	MinorUpgrade: true,
	OneServer:    true,
	Play: func(ctx context.Context, r *harness.Run) {
		c := changes.StartInPlace(ctx, r, harness.Spec{Name: "minor", Servers: 1, Version: harness.MinorUpgrade.From,
			Hosts: harness.FixedHosts[:1], InPlace: changes.RequireInPlace}, 0)
		check, state := beforeMinorUpgrade(ctx, c.Cluster), changes.HostState{Version: harness.MinorUpgrade.To}
		c.Ask(ctx, state)
		r.Figure(timeline.Took("minor upgrade in place", c.Reach(ctx, state)))
		check()
		c.CheckNothingLeft(ctx)
		c.CheckRestarts(ctx, 1)
		c.End(ctx, "A minor upgrade in place")
	},
}

// MinorReplace is the scenario minor-replace.
var MinorReplace = harness.Scenario{
	Name:         "minor-replace",
	Purpose:      "The only server is replaced by one with the next minor version of Kubernetes and a newer etcd. The data stay.",
	MinorUpgrade: true,
	OneServer:    true,
	Play: func(ctx context.Context, r *harness.Run) {
		c := r.Incident(ctx, harness.Spec{Name: "minor", Servers: 1, Version: harness.MinorUpgrade.From, MaxSurge: 1, DrainSeconds: 60}, 0)
		check, state := beforeMinorUpgrade(ctx, c), changes.HostState{Version: harness.MinorUpgrade.To}
		r.Note("setting version %s", state.Version)
		c.PatchPlane(ctx, state.Spec())
		c.WaitComplete(ctx, 1, state.Version)
		r.Figure(timeline.Took("minor upgrade by replacement", time.Since(c.Began)))
		r.CheckNone("server", "kubelet and API server have the release", changes.HostFaults(ctx, c, state), "%s", state.Version)
		check()
		c.Conclude(ctx, "A minor upgrade by replacement")
		c.CheckReplaced(1)
	},
}

// beforeMinorUpgrade writes data, and returns the check that a newer etcd has these data.
func beforeMinorUpgrade(ctx context.Context, c *harness.Cluster) (check func()) {
	harness.Require(restores.WriteMarker(ctx, c, "before"))
	harness.Create(ctx, c.Workload, rotations.KeptSecret())
	c.Run.CheckNone("server", "runs the previous minor version at first",
		changes.HostFaults(ctx, c, changes.HostState{Version: harness.MinorUpgrade.From}), "%s", harness.MinorUpgrade.From)
	before := etcdVersion(ctx, c)
	return func() {
		now := etcdVersion(ctx, c)
		c.Run.Check("etcd", "has a newer version", before.LessThan(now), "%s, before %s", now, before)
		err := c.Workload.Get(ctx, client.ObjectKeyFromObject(restores.Marker("before")), restores.Marker("before"))
		c.Run.Check("data", "written before is readable after", err == nil, "error: %v", err)
		rotations.CheckSecretKept(ctx, c, "after the upgrade")
	}
}

// etcdVersion asks the member of the only server for its version.
func etcdVersion(ctx context.Context, c *harness.Cluster) (running *version.Version) {
	c.WaitNone(ctx, "the version of etcd", func(ctx context.Context) []string {
		member := harness.Must(c.Etcd.Client(harness.InternalIP(&harness.Must(c.Servers(ctx))[0])))
		running = harness.Must(version.ParseGeneric(harness.Must(member.Status(ctx, member.Endpoints()[0])).Version))
		return nil
	})
	return running
}
