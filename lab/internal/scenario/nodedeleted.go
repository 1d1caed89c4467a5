package scenario

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var nodeDeletedRunning = Scenario{
	Name: "node-deleted",
	Purpose: "A user deletes the Node of a running server. RKE2 removes the etcd member and stops the control plane of this " +
		"server. Other servers are not affected, and the server is replaced when its Machine is deleted.",
	play: playNodeDeleted,
}

// undisturbed is how long nothing may happen after RKE2 has reacted to the deletion of a Node.
const undisturbed = 20 * time.Second

func playNodeDeleted(ctx context.Context, r *Run) {
	c := r.incident(ctx, Spec{Name: "nodeless", Servers: 3, Version: versionOld, MaxSurge: 1, DrainSeconds: 60}, 0)
	victim := c.follower(ctx)
	c.deleteNode(ctx, c.Workload, victim)
	r.waitEvent(ctx, "RKE2 to take the member out", timeline.Event{Kind: timeline.MemberGone, Node: victim.Status.NodeRef.Name})
	require(await.Duration(ctx, undisturbed))
	left := timeline.Departures(r.Log.Events())
	var others []string
	for _, d := range left {
		if d.Machine != victim.Name {
			others = append(others, d.Machine)
		}
	}
	r.Check("control plane", "no other server is touched", len(others) == 0, "%d other servers were told to go %v", len(others), others)
	if len(left) == 0 {
		c.deleteMachine(ctx, victim)
	}
	c.end(ctx, versionOld)
}

// deleteNode deletes a Node, like a user who should have deleted the Machine. RKE2 treats the deletion as a request to
// leave the cluster and removes the member.
func (c *Cluster) deleteNode(ctx context.Context, workload client.Client, m *clusterv1.Machine) {
	node := &corev1.Node{}
	node.Name = m.Status.NodeRef.Name
	c.r.Note("deleting Node %s by hand", node.Name)
	require(workload.Delete(ctx, node), "delete Node", node.Name)
	c.hurt[m.Name] = append(append(c.hurt[m.Name], deadHost...), timeline.RuleStep)
}
