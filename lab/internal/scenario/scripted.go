package scenario

import (
	"context"
	"slices"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// The scenarios of this file are fixed lists of the steps of `lab soak`.

var allDeleted = Scenario{
	Name: "all-deleted",
	Purpose: "A user deletes all three Machines at once, and the load balancer drops them. The servers leave one at a time, " +
		"each after its replacement votes.",
	play: scripted(Spec{Name: "all", Servers: 3, MaxSurge: 1, Balancer: DropDeletedMachines}, 0,
		"drop-all", inOrder, replaced(3), votersAtLeast(3)),
}

var surgeZero = Scenario{
	Name:    "surge-zero",
	Purpose: "Three servers are upgraded with maxSurge 0. There are never four servers, and always two voters.",
	play:    scripted(Spec{Name: "zero", Servers: 3}, 0, "upgrade", inOrder, replaced(3), noSpareServer, votersAtLeast(2)),
}

var hostKilledDraining = Scenario{
	Name:    "host-killed-draining",
	Purpose: "A host loses power during the drain. Pods and kubelet do not respond any more, and the server still leaves.",
	play: scripted(Spec{Name: "draining", Servers: 3, MaxSurge: 1, DrainSeconds: 60}, stopSeconds,
		"delete=follower expect=evicted destroy=leaving", inOrder, replaced(1)),
}

var nodeDeletedLeaving = Scenario{
	Name: "node-deleted-leaving",
	Purpose: "A user deletes the Node of a server during the drain. The server still leaves, and Drover does not wait for the " +
		"deleted Node.",
	play: scripted(Spec{Name: "impatient", Servers: 3, MaxSurge: 1, DrainSeconds: 60}, briefSeconds,
		"delete=follower expect=evicted delete-node=leaving", inOrder, replaced(1)),
}

var onlyServerDeleted = Scenario{
	Name: "only-server-deleted",
	Purpose: "A user deletes the only Machine, and the load balancer drops it. A replacement joins without the endpoint, and a " +
		"budget holds the drain.",
	play: scripted(Spec{Name: "only", Servers: 1, MaxSurge: 1, Balancer: DropDeletedMachines}, 0,
		"protect drop-all expect=draining sleep=15s unprotect", inOrder, replaced(1)),
}

var onlyServerUnhealthy = Scenario{
	Name: "only-server-unhealthy",
	Purpose: "A MachineHealthCheck marks the only server, which still works. The load balancer drops deleted Machines, so the " +
		"replacement comes first.",
	play: scripted(Spec{Name: "marked", Servers: 1, MaxSurge: 1, Balancer: DropDeletedMachines}, 0,
		"remediate=oldest", inOrder, replaced(1), createdBeforeDeleted),
}

var voterWithoutNode = Scenario{
	Name: "voter-without-node",
	Purpose: "The API server of a second server cannot start, so its member votes without a Node. A user deletes the Machine " +
		"and sets the spec back, and the first server stays.",
	// The hold makes sure that the user deletes the Machine, and that no other server gets the bad spec.
	play: scripted(Spec{Name: "voter", Servers: 1, MaxSurge: 1}, 0, "bad=apiserver expect=voter hold delete=newest revert", replaced(1)),
}

var badChangeReverted = Scenario{
	Name:    "bad-change-reverted",
	Purpose: "Each component in turn gets a bad setting in a cluster with one server. Setting the spec back is always enough.",
	play:    scripted(Spec{Name: "reverted", Servers: 1, MaxSurge: 1}, 0, eachMistake, replaced(len(mistakes))),
}

var badChangeSurgeZero = Scenario{
	Name:    "bad-change-surge-zero",
	Purpose: "Each component in turn gets a bad setting in a cluster with three servers and maxSurge 0. Setting the spec back is always enough.",
	play:    scripted(Spec{Name: "tight", Servers: 3}, 0, eachMistake, replaced(2*len(mistakes)), votersAtLeast(2)),
}

// eachMistake lets each bad server come as far as the server can.
const eachMistake = `
	bad=apiserver          expect=voter   wait=settled revert expect=settled
	bad=scheduler          expect=voter   wait=settled revert expect=settled
	bad=controller-manager expect=voter   wait=settled revert expect=settled
	bad=etcd               expect=created wait=settled revert expect=settled
	bad=kubelet            expect=created wait=settled revert expect=settled
	bad=join               expect=created wait=settled revert`

// check records a finding about a complete cluster.
type check func(ctx context.Context, c *Cluster)

// scripted returns a scenario in which the operator plays a list of steps. The checks add to the judge's.
func scripted(s Spec, podSeconds int, list string, checks ...check) func(context.Context, *Run) {
	steps := must(parseSteps(list))
	return func(ctx context.Context, r *Run) {
		s.Version = versionOld
		c := r.incident(ctx, s, podSeconds)
		o := &operator{Cluster: c, stall: patience}
		o.play(ctx, steps)
		advised := slices.ContainsFunc(r.Log.Events(), func(e timeline.Event) bool { return e.Kind == timeline.AdviceFollowed })
		r.Check("operator", "played every step and no other", o.skipped == 0 && !advised, "%d skipped, advice followed: %t", o.skipped, advised)
		for _, check := range checks {
			check(ctx, c)
		}
	}
}

// inOrder suits scenarios in which each server that leaves has a Node.
func inOrder(ctx context.Context, c *Cluster) { c.r.Add(c.leaving(ctx)...) }

func replaced(servers int) check {
	return func(_ context.Context, c *Cluster) { c.checkReplaced(servers) }
}

func votersAtLeast(voters int) check {
	return func(_ context.Context, c *Cluster) {
		fewest := timeline.FewestVoters(c.r.Log.Events(), c.began)
		c.r.Check("etcd", "never too few voters", fewest >= voters, "at least %d voters, %d required", fewest, voters)
	}
}

func noSpareServer(_ context.Context, c *Cluster) {
	most := timeline.MostServers(c.r.Log.Events())
	c.r.Check("control plane", "never more servers than asked for", most == c.Spec.Servers, "at most %d servers at once", most)
}

func createdBeforeDeleted(_ context.Context, c *Cluster) {
	events := c.r.Log.Events()
	deletion := slices.IndexFunc(events, func(e timeline.Event) bool { return e.Kind == timeline.MachineDeleting })
	made := timeline.ServersCreated(events[:max(deletion, 0)])
	c.r.Check("control plane", "the replacement is created before the deletion", made > c.Spec.Servers, "%d servers before the deletion", made)
}
