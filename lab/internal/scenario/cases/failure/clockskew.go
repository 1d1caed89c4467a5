package failure

import (
	"context"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	// clockError is the error of Drover's clock. The error is much longer than the time after which an unreachable
	// server may count as failed.
	clockError = 3 * time.Minute
	// lostTime is how long the Node is unreachable: long enough for Drover to notice, and much shorter than clockError.
	lostTime = 10 * time.Second
)

// ClockSkew is the scenario clock-skew.
var ClockSkew = harness.Scenario{
	Name: "clock-skew",
	Purpose: "Drover's clock is wrong by three minutes, first ahead and then behind, while the network of a draining server " +
		"fails. The server is drained before its etcd member is removed.",
	Play: playClockSkew,
}

func playClockSkew(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, harness.Spec{Name: "skew", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 300}, harness.BriefSeconds)
	for _, ahead := range []time.Duration{clockError, -clockError} {
		r.Note("restarting Drover with a clock that is wrong by %s", ahead)
		harness.Require(r.RestartManager(ctx, control.StartRequest{ClockAhead: ahead}))
		loseNodeWhileDraining(ctx, c)
		c.WaitComplete(ctx, c.Spec.Servers, harness.VersionOld)
		c.WaitPods(ctx)
	}
	c.End(ctx, harness.VersionOld)
}

// loseNodeWhileDraining deletes a server and cuts its host off while its Node is drained, until Kubernetes has reported the
// Node as lost for a moment.
func loseNodeWhileDraining(ctx context.Context, c *harness.Cluster) {
	victim := drainFollower(ctx, c)
	c.Hurt[victim.Name] = []string{timeline.RuleNodeReady} // what its kubelet can't report meanwhile
	c.Run.Note("the network of %s fails", victim.Name)
	cut := time.Now()
	c.Disturb(ctx, victim, control.Cut)
	waitNodeLost(ctx, c, victim, cut)
	harness.Require(await.Duration(ctx, lostTime))
	c.Run.Note("the network of %s works again", victim.Name)
	c.Disturb(ctx, victim, control.Heal)
}

// drainFollower deletes a follower, and returns when Cluster API drains its Node and one of its pods has received SIGTERM.
func drainFollower(ctx context.Context, c *harness.Cluster) *clusterv1.Machine {
	victim := c.Follower(ctx)
	c.DeleteMachine(ctx, victim)
	c.Run.WaitEvent(ctx, "a pod of "+victim.Name+" to be evicted", timeline.Event{Kind: timeline.PodTerminating, Node: victim.Status.NodeRef.Name})
	return victim
}

// waitNodeLost waits until Kubernetes reports that the Node of a server is not ready any more.
func waitNodeLost(ctx context.Context, c *harness.Cluster, m *clusterv1.Machine, since time.Time) {
	c.Run.WaitEvent(ctx, "the Node of "+m.Name+" to be lost", timeline.Event{At: since, Kind: timeline.NodeNotReady, Node: m.Status.NodeRef.Name})
}
