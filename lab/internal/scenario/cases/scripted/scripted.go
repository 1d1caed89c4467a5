package scripted

import (
	"context"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/soak"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// AllDeleted is the scenario all-deleted.
var AllDeleted = harness.Scenario{
	Name: "all-deleted",
	Purpose: "A user deletes all three Machines at once, and the load balancer drops them. Drover is stopped until the endpoint is " +
		"down. The servers leave one at a time, each after its replacement votes.",
	Play: soak.Scripted(harness.Spec{Name: "all", Servers: 3, MaxSurge: 1, Balancer: harness.DropDeletedMachines}, 0,
		"drop-all", inOrder, replaced(3), votersAtLeast(3)),
}

// SurgeZero is the scenario surge-zero.
var SurgeZero = harness.Scenario{
	Name:    "surge-zero",
	Purpose: "Three servers are upgraded with maxSurge 0. There are never four servers, and always two voters.",
	Play:    soak.Scripted(harness.Spec{Name: "zero", Servers: 3}, 0, "upgrade", inOrder, replaced(3), noSpareServer, votersAtLeast(2)),
}

// HostKilledDraining is the scenario host-killed-draining.
var HostKilledDraining = harness.Scenario{
	Name:    "host-killed-draining",
	Purpose: "A host loses power during the drain. Pods and kubelet do not respond any more, and the server still leaves.",
	Play: soak.Scripted(harness.Spec{Name: "draining", Servers: 3, MaxSurge: 1, DrainSeconds: 60}, harness.StopSeconds,
		"delete=follower expect=evicted destroy=leaving", inOrder, replaced(1)),
}

// NodeDeletedLeaving is the scenario node-deleted-leaving.
var NodeDeletedLeaving = harness.Scenario{
	Name: "node-deleted-leaving",
	Purpose: "A user deletes the Node of a server during the drain. The server still leaves, and Drover does not wait for the " +
		"deleted Node.",
	Play: soak.Scripted(harness.Spec{Name: "impatient", Servers: 3, MaxSurge: 1, DrainSeconds: 60}, harness.BriefSeconds,
		"delete=follower expect=evicted delete-node=leaving", inOrder, replaced(1)),
}

// OnlyServerDeleted is the scenario only-server-deleted.
var OnlyServerDeleted = harness.Scenario{
	Name: "only-server-deleted",
	Purpose: "A user deletes the only Machine, and the load balancer drops it. A replacement joins without the endpoint, and a " +
		"budget holds the drain.",
	Play: soak.Scripted(harness.Spec{Name: "only", Servers: 1, MaxSurge: 1, Balancer: harness.DropDeletedMachines}, 0,
		"protect drop-all expect=draining sleep=15s unprotect", inOrder, replaced(1)),
}

// OnlyServerUnhealthy is the scenario only-server-unhealthy.
var OnlyServerUnhealthy = harness.Scenario{
	Name: "only-server-unhealthy",
	Purpose: "A MachineHealthCheck marks the only server, which still works. The load balancer drops deleted Machines, so the " +
		"replacement comes first.",
	Play: soak.Scripted(harness.Spec{Name: "marked", Servers: 1, MaxSurge: 1, Balancer: harness.DropDeletedMachines}, 0,
		"remediate=oldest", inOrder, replaced(1), createdBeforeDeleted),
}

// VoterWithoutNode is the scenario voter-without-node.
var VoterWithoutNode = harness.Scenario{
	Name: "voter-without-node",
	Purpose: "The API server of a second server cannot start, so its member votes without a Node. A user deletes the Machine " +
		"and sets the spec back, and the first server stays.",
	// The hold makes sure that the user deletes the Machine, and that no other server gets the bad spec.
	Play: soak.Scripted(harness.Spec{Name: "voter", Servers: 1, MaxSurge: 1}, 0, "bad=apiserver expect=voter hold delete=newest revert", replaced(1)),
}

// RestoreWhileWorkerDrains is the scenario restore-while-worker-drains.
var RestoreWhileWorkerDrains = harness.Scenario{
	Name: "restore-while-worker-drains",
	Purpose: "A budget holds the drain of a deleted worker, and a restore deletes the only server. The worker keeps its host " +
		"until it is drained, and its pod until the budget no longer counts the pod of that server.",
	Setup: harness.Setup{S3: true},
	Play: soak.Scripted(harness.Spec{Name: "draining", Servers: 1, Workers: 1, PodsOnWorkers: true, MaxSurge: 1}, 0,
		"protect snapshot delete-worker=oldest sleep=15s restore sleep=10s unprotect", evictedAfterLostPods),
}

// BadChangeReverted is the scenario bad-change-reverted.
var BadChangeReverted = harness.Scenario{
	Name:    "bad-change-reverted",
	Purpose: "One component after the other gets a bad setting in a cluster with one server. Setting the spec back is always enough.",
	Play:    soak.Scripted(harness.Spec{Name: "reverted", Servers: 1, MaxSurge: 1}, 0, eachMistake, replaced(len(harness.Mistakes))),
}

// BadChangeSurgeZero is the scenario bad-change-surge-zero.
var BadChangeSurgeZero = harness.Scenario{
	Name:    "bad-change-surge-zero",
	Purpose: "One component after the other gets a bad setting in a cluster with three servers and maxSurge 0. Setting the spec back is always enough.",
	Play:    soak.Scripted(harness.Spec{Name: "tight", Servers: 3}, 0, eachMistake, replaced(2*len(harness.Mistakes)), votersAtLeast(2)),
}

// eachMistake lets each bad server come as far as the server can.
const eachMistake = `
	bad=apiserver          expect=voter   wait=settled revert expect=settled
	bad=scheduler          expect=voter   wait=settled revert expect=settled
	bad=controller-manager expect=voter   wait=settled revert expect=settled
	bad=etcd               expect=created wait=settled revert expect=settled
	bad=kubelet            expect=created wait=settled revert expect=settled
	bad=join               expect=created wait=settled revert`

// inOrder suits scenarios in which each server that leaves has a Node.
func inOrder(ctx context.Context, c *harness.Cluster) { c.Run.Add(c.Leaving(ctx)...) }

func replaced(servers int) soak.Check {
	return func(_ context.Context, c *harness.Cluster) { c.CheckReplaced(servers) }
}

func votersAtLeast(voters int) soak.Check {
	return func(_ context.Context, c *harness.Cluster) {
		fewest := timeline.FewestVoters(c.Run.Log.Events(), c.Began)
		c.Run.Check("etcd", "never too few voters", fewest >= voters, "at least %d voters, %d required", fewest, voters)
	}
}

func noSpareServer(_ context.Context, c *harness.Cluster) {
	most := timeline.MostServers(c.Run.Log.Events())
	c.Run.Check("control plane", "never more servers than asked for", most == c.Spec.Servers, "at most %d servers at once", most)
}

func createdBeforeDeleted(_ context.Context, c *harness.Cluster) {
	events := c.Run.Log.Events()
	deletion := slices.IndexFunc(events, func(e timeline.Event) bool { return e.Kind == timeline.MachineDeleting })
	made := timeline.ServersCreated(events[:max(deletion, 0)])
	c.Run.Check("control plane", "the replacement is created before the deletion", made > c.Spec.Servers, "%d servers before the deletion", made)
}

// evictedAfterLostPods compares events of one watch, so their order is exact.
func evictedAfterLostPods(_ context.Context, c *harness.Cluster) {
	events := c.Run.Log.Events()
	nodes := timeline.NodesOf(events)
	firstOn := func(role timeline.Role, kinds ...timeline.Kind) int {
		created := slices.IndexFunc(events, func(e timeline.Event) bool { return e.Kind == timeline.MachineCreated && e.Role == role })
		return slices.IndexFunc(events, func(e timeline.Event) bool {
			isCovered := strings.HasPrefix(e.Object, harness.Namespace+"/slow")
			return isCovered && slices.Contains(kinds, e.Kind) && e.Node == nodes[events[created].Machine]
		})
	}
	lost, evicted := firstOn(timeline.Server, timeline.PodTerminating, timeline.PodGone), firstOn(timeline.Worker, timeline.PodTerminating)
	c.Run.Check("workers", "the drain waits for the lost pods", 0 <= lost && lost < evicted,
		"the pod of the previous server ends with event %d, that of the worker with event %d", lost, evicted)
}
