package network

import (
	"context"
	"fmt"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// InPlace is the scenario network-in-place.
var InPlace = harness.Scenario{
	Name: "network-in-place",
	Purpose: "Three servers with kube-proxy, flannel and CoreDNS get a release in place that changes both charts, while a pod calls a Service by name. " +
		"Drover does not wait for a Job that needs the next server, and waits for the rollout of flannel.",
	PodNetwork: true,
	Play:       playInPlace,
}

// Replace is the scenario network-replace.
var Replace = harness.Scenario{
	Name:       "network-replace",
	Purpose:    "Like network-in-place, but the servers are replaced. Each drain ends with pods that have networks of their own.",
	PodNetwork: true,
	Play:       playReplace,
}

// machinesWith returns the Machines with an event since the clients began, in the order of the events.
func (c *cluster) machinesWith(is func(timeline.Event) bool) (names []string) {
	for _, e := range c.Run.Log.Events() {
		if e.At.After(c.Began) && is(e) {
			names = append(names, e.Machine)
		}
	}
	return names
}

func (c *cluster) waitCount(ctx context.Context, what string, count func() int, number int) {
	c.WaitNone(ctx, what, func(ctx context.Context) []string {
		if count() >= number {
			return nil
		}
		rest := []string{fmt.Sprint(count())}
		for _, w := range c.TypedPlane(ctx).Status.Waits {
			rest = append(rest, w.Rule)
		}
		return rest
	})
}

func playInPlace(ctx context.Context, r *harness.Run) {
	c := start(ctx, r, harness.Spec{Name: "net", InPlace: changes.RequireInPlace})
	inPlace, state := changes.WatchInPlace(ctx, c.Cluster), changes.HostState{Version: harness.VersionNew}
	restarted := func() []string {
		return c.machinesWith(func(e timeline.Event) bool { return e.Begins(timeline.StepSwitch) })
	}
	restarts := func() int { return len(restarted()) }
	release := c.stallFlannel(ctx)
	inPlace.Ask(ctx, state)

	c.waitCount(ctx, "the first restart", restarts, 1)
	first := restarted()[0]
	c.allowJobs(ctx, func(node string) bool { return node != first })
	c.waitJobFails(ctx)
	c.waitCount(ctx, "the second restart, although the Jobs fail", restarts, 2)

	r.Note("moving the Jobs to the upgraded server")
	c.allowJobs(ctx, func(node string) bool { return node == first })
	c.checkWaitsForFlannel(ctx, restarts, 2)
	c.allowJobs(ctx, anywhere)
	release()

	inPlace.Reach(ctx, state)
	r.Figure(timeline.Took("upgrade of three servers", time.Since(c.Began)))
	c.end(ctx)
	inPlace.CheckNothingLeft(ctx)
	inPlace.CheckPods(ctx)
	inPlace.CheckRestarts(ctx, 1)
	inPlace.End(ctx, "Three servers with a pod network are upgraded in place")
}

func playReplace(ctx context.Context, r *harness.Run) {
	c := start(ctx, r, harness.Spec{Name: "net", Commands: asFromRegistry(harness.VersionOld, harness.VersionNew)})
	deleted := func() []string {
		return c.machinesWith(func(e timeline.Event) bool { return e.Kind == timeline.MachineDeleting })
	}
	deletions := func() int { return len(deleted()) }
	release, startJobs := c.stallFlannel(ctx), c.postponeJobs(ctx)
	c.AskForUpgrade(ctx)

	var first string
	c.WaitNone(ctx, "the first new Node", func(ctx context.Context) []string {
		for _, m := range c.ServersAt(ctx, harness.VersionNew) {
			first = m.Status.NodeRef.Name
			if first != "" {
				return nil
			}
		}
		return []string{"none yet"}
	})
	c.allowJobs(ctx, func(node string) bool { return node != first })
	startJobs()
	c.waitJobFails(ctx)
	c.waitCount(ctx, "the first deletion, although the Jobs fail", deletions, 1)
	c.WaitServersGone(ctx, deleted()[0])

	r.Note("moving the Jobs to the new server")
	c.allowJobs(ctx, func(node string) bool { return node == first })
	c.checkWaitsForFlannel(ctx, deletions, 1)
	c.allowJobs(ctx, anywhere)
	release()

	c.WaitComplete(ctx, c.Spec.Servers, harness.VersionNew)
	r.Figure(timeline.Took("upgrade of three servers", time.Since(c.Began)))
	c.end(ctx)
	c.CheckReplaced(c.Spec.Servers)
	c.Conclude(ctx, "Three servers with a pod network are replaced")
}
