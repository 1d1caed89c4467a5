package scenario

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var externalDatastore = Scenario{
	Name: "external-datastore",
	Purpose: "Two servers with an external datastore are upgraded, one loses power and is replaced, and both Machines are " +
		"deleted at once. Clients are served.",
	play: playExternalDatastore,
}

func playExternalDatastore(ctx context.Context, r *Run) {
	r.startDatastore(ctx)
	c := r.incident(ctx, Spec{
		Name: "outside", Servers: 2, Version: versionOld, MaxSurge: 1, DrainSeconds: 60, Datastore: datastoreName + "-endpoint",
	}, 0)
	c.upgrade(ctx)
	c.remediate(ctx, &must(c.servers(ctx))[0])
	c.WaitComplete(ctx, c.Spec.Servers, versionNew)
	c.waitPods(ctx)
	c.waitServersGone(ctx, c.deleteServers(ctx)...)
	c.WaitComplete(ctx, c.Spec.Servers, versionNew)
	c.WaitNodesGone(ctx)
	c.clients.finish(ctx, r)
	events := r.Log.Events()
	r.Add(drainedFirst(events, c.hurt)...)
	r.Check("Nodes", "no removal of a member is requested", !slices.ContainsFunc(events, func(e timeline.Event) bool { return e.Kind == timeline.NodeRemoveAsked }), "of %d servers that left", len(timeline.Departures(events)))
	c.drawPage(c.Spec.Name)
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
		released := releasedAt(events, d.Machine)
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
func (c *Cluster) deleteServers(ctx context.Context) []string {
	machines := must(c.servers(ctx))
	for _, m := range machines {
		c.deleteMachine(ctx, &m)
	}
	return machineNames(machines)
}
