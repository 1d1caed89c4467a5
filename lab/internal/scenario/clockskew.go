package scenario

import (
	"context"
	"time"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	// clockError is the error of Drover's clock. The error is much longer than the time after which an unreachable
	// server may count as failed.
	clockError = 3 * time.Minute
	// lostTime is how long the Node is unreachable: long enough for Drover to notice, and much shorter than clockError.
	lostTime = 10 * time.Second
)

var clockSkew = Scenario{
	Name: "clock-skew",
	Purpose: "Drover's clock is wrong by three minutes, first ahead and then behind, while the network of a draining server " +
		"fails. The server is drained before its etcd member is removed.",
	play: playClockSkew,
}

func playClockSkew(ctx context.Context, r *Run) {
	c := r.incident(ctx, Spec{Name: "skew", Servers: 3, Version: versionOld, MaxSurge: 1, DrainSeconds: 300}, briefSeconds)
	for _, ahead := range []time.Duration{clockError, -clockError} {
		r.Note("restarting Drover with a clock that is wrong by %s", ahead)
		require(r.restartManager(ctx, control.StartRequest{ClockAhead: ahead}))
		c.loseNodeWhileDraining(ctx)
		c.WaitComplete(ctx, c.Spec.Servers, versionOld)
		c.waitPods(ctx)
	}
	c.end(ctx, versionOld)
}

// loseNodeWhileDraining deletes a server and cuts its host off while its Node is drained, until Kubernetes has reported the
// Node as lost for a moment.
func (c *Cluster) loseNodeWhileDraining(ctx context.Context) {
	victim := c.drainFollower(ctx)
	c.hurt[victim.Name] = []string{timeline.RuleNodeReady} // what its kubelet can't report meanwhile
	c.r.Note("the network of %s fails", victim.Name)
	cut := time.Now()
	c.disturb(ctx, victim, control.Cut)
	c.waitNodeLost(ctx, victim, cut)
	require(await.Duration(ctx, lostTime))
	c.r.Note("the network of %s works again", victim.Name)
	c.disturb(ctx, victim, control.Heal)
}
