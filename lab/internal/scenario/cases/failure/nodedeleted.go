package failure

import (
	"context"
	"time"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// NodeDeletedRunning is the scenario node-deleted.
var NodeDeletedRunning = harness.Scenario{
	Name: "node-deleted",
	Purpose: "A user deletes the Node of a running server. RKE2 removes the etcd member and stops the control plane of this " +
		"server. Other servers are not affected, and the server is replaced when its Machine is deleted.",
	Play: playNodeDeleted,
}

// undisturbed is how long nothing may happen after RKE2 has reacted to the deletion of a Node.
const undisturbed = 20 * time.Second

func playNodeDeleted(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, harness.Spec{Name: "nodeless", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60}, 0)
	victim := c.Follower(ctx)
	c.DeleteNode(ctx, c.Workload, victim)
	r.WaitEvent(ctx, "RKE2 to take the member out", timeline.Event{Kind: timeline.MemberGone, Node: victim.Status.NodeRef.Name})
	harness.Require(await.Duration(ctx, undisturbed))
	left := timeline.Departures(r.Log.Events())
	var others []string
	for _, d := range left {
		if d.Machine != victim.Name {
			others = append(others, d.Machine)
		}
	}
	r.Check("control plane", "no other server is touched", len(others) == 0, "%d other servers were told to go %v", len(others), others)
	if len(left) == 0 {
		c.DeleteMachine(ctx, victim)
	}
	c.End(ctx, harness.VersionOld)
}
