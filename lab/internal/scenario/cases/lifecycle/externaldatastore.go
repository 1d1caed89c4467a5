package lifecycle

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// ExternalDatastore is the scenario external-datastore.
var ExternalDatastore = harness.Scenario{
	Name: "external-datastore",
	Purpose: "Two servers with an external datastore are upgraded, one loses power and is replaced, and both Machines are " +
		"deleted at once. Clients are served.",
	Play: playExternalDatastore,
}

func playExternalDatastore(ctx context.Context, r *harness.Run) {
	startDatastore(ctx, r)
	c := r.Incident(ctx, harness.Spec{
		Name: "outside", Servers: 2, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60, Datastore: datastoreName + "-endpoint",
	}, 0)
	c.Upgrade(ctx)
	c.Remediate(ctx, &harness.Must(c.Servers(ctx))[0])
	c.WaitComplete(ctx, c.Spec.Servers, harness.VersionNew)
	c.WaitPods(ctx)
	c.WaitServersGone(ctx, deleteServers(ctx, c)...)
	c.WaitComplete(ctx, c.Spec.Servers, harness.VersionNew)
	c.WaitNodesGone(ctx)
	c.Clients.Finish(ctx, r)
	events := r.Log.Events()
	r.Add(drainedFirst(events, c.Hurt)...)
	r.Check("Nodes", "no removal of a member is requested", !slices.ContainsFunc(events, func(e timeline.Event) bool { return e.Kind == timeline.NodeRemoveAsked }), "of %d servers that left", len(timeline.Departures(events)))
	c.DrawPage(c.Spec.Name)
}

// drainedFirst checks that each server that left in order was excluded from load balancers and had no pods when its
// host was released.
func drainedFirst(events []timeline.Event, hurt map[string][]string) []timeline.Finding {
	var out []timeline.Finding
	for _, d := range timeline.Departures(events) {
		if len(hurt[d.Machine]) > 0 {
			continue
		}
		var excluded, pods time.Time
		released := harness.ReleasedAt(events, d.Machine)
		for _, e := range events {
			switch {
			case e.Kind == timeline.NodeExcluded && e.Node == d.Node:
				excluded = e.At
			case e.Kind == timeline.PodGone && e.Node == d.Node:
				pods = e.At
			}
		}
		f := timeline.Finding{Subject: d.Machine, Rule: "out of the load balancer, then without pods, then released"}
		f.Measured = "no pod was seen to leave"
		if !pods.IsZero() {
			f.OK = !excluded.IsZero() && excluded.Before(pods) && pods.Before(released)
			f.Measured = fmt.Sprintf("pods gone %s after it was taken out, released %s after that", pods.Sub(excluded).Round(time.Second), released.Sub(pods).Round(time.Second))
		}
		out = append(out, f)
	}
	return out
}

// deleteServers deletes every Machine of the control plane, like a user, and returns their names.
func deleteServers(ctx context.Context, c *harness.Cluster) []string {
	machines := harness.Must(c.Servers(ctx))
	for _, m := range machines {
		c.DeleteMachine(ctx, &m)
	}
	return harness.MachineNames(machines)
}
