package scenario

import (
	"context"
	"fmt"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	// heldHook holds a drained Machine until the scenario is ready for the next step.
	heldHook = clusterv1.PreTerminateDeleteHookAnnotationPrefix + "/scenario"
	// pauseTime is how long the Cluster stays paused. Drover needs a few seconds for the removal.
	pauseTime = 30 * time.Second
)

var pausedMidRemoval = Scenario{
	Name: "paused-mid-removal",
	Purpose: "A Cluster is paused just before Drover removes the etcd member of a drained server. Drover changes nothing until " +
		"the pause ends, and then completes the removal.",
	play: playPausedMidRemoval,
}

func playPausedMidRemoval(ctx context.Context, r *Run) {
	c := r.incident(ctx, Spec{Name: "paused", Servers: 3, Version: versionOld, MaxSurge: 1, DrainSeconds: 60}, 0)
	victim := c.follower(ctx)
	c.annotate(ctx, victim, heldHook, "scenario")
	c.deleteMachine(ctx, victim)
	r.waitEvent(ctx, victim.Name+" to be drained", timeline.Event{
		Kind: timeline.MachineStep, Machine: victim.Name, Object: clusterv1.MachineDeletingWaitingForPreTerminateHookReason,
	})
	r.waitActive(ctx, false)
	// Drover reads the workload cluster before each step. Without an answer it cannot have taken the step before the pause.
	var paused time.Time
	c.loseEndpoint(ctx, func() {
		c.annotate(ctx, victim, heldHook, nil)
		r.waitActive(ctx, true)
		c.setPaused(ctx, true)
		paused = time.Now()
	})
	require(await.Duration(ctx, pauseTime))
	changes := r.interventions(paused, func(e timeline.Event) bool { return e.Object != heldHook })
	r.checkNone("control plane", "nothing changes while the Cluster is paused", changes, "%d changes in %s", len(changes), pauseTime)
	c.setPaused(ctx, false)
	c.end(ctx, versionOld)
}

// waitActive waits until Drover is reconciling something, or nothing.
func (r *Run) waitActive(ctx context.Context, active bool) {
	require(r.WaitFor(ctx, fmt.Sprintf("Drover to be reconciling: %t", active), func(ctx context.Context) (bool, string, error) {
		activity, err := r.managerActivity(ctx)
		return activity.Active > 0 == active, fmt.Sprintf("it reconciles %d objects", activity.Active), err
	}))
}

// setPaused pauses the Cluster, or ends that, and returns when Cluster API has noticed.
func (c *Cluster) setPaused(ctx context.Context, paused bool) {
	c.r.Note("setting spec.paused of Cluster %s to %t", c.Spec.Name, paused)
	patch(ctx, c.r.Management, object(clusterKind, c.Spec.Name, nil), fields{"spec": fields{"paused": paused}})
	require(c.r.WaitFor(ctx, "the Cluster's condition Paused", func(ctx context.Context) (bool, string, error) {
		cluster := &clusterv1.Cluster{}
		err := c.r.Management.Get(ctx, c.Spec.key(), cluster)
		return conditions.IsTrue(cluster, clusterv1.PausedCondition) == paused, "not yet", err
	}))
}
