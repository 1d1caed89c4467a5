package rollout

import (
	"context"
	"fmt"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// pauseTime is how long the Cluster stays paused. Drover needs a few seconds for the removal.
const pauseTime = 30 * time.Second

// PausedMidRemoval is the scenario paused-mid-removal.
var PausedMidRemoval = harness.Scenario{
	Name: "paused-mid-removal",
	Purpose: "A Cluster is paused just before Drover removes the etcd member of a drained server. Drover changes nothing until " +
		"the pause ends, and then completes the removal.",
	Play: playPausedMidRemoval,
}

func playPausedMidRemoval(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, harness.Spec{Name: "paused", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60}, 0)
	victim := c.Follower(ctx)
	c.Annotate(ctx, victim, harness.HeldHook, "scenario")
	c.DeleteMachine(ctx, victim)
	r.WaitEvent(ctx, victim.Name+" to be drained", timeline.Event{
		Kind: timeline.MachineStep, Machine: victim.Name, Object: clusterv1.MachineDeletingWaitingForPreTerminateHookReason,
	})
	waitActive(ctx, r, false)
	// Drover reads the workload cluster before each step. Without an answer it cannot have taken the step before the pause.
	var paused time.Time
	c.LoseEndpoint(ctx, func() {
		c.Annotate(ctx, victim, harness.HeldHook, nil)
		waitActive(ctx, r, true)
		c.SetPaused(ctx, true)
		paused = time.Now()
	})
	harness.Require(await.Duration(ctx, pauseTime))
	changes := r.Interventions(paused, func(e timeline.Event) bool { return e.Object != harness.HeldHook })
	r.CheckNone("control plane", "nothing changes while the Cluster is paused", changes, "%d changes in %s", len(changes), pauseTime)
	c.SetPaused(ctx, false)
	c.End(ctx, harness.VersionOld)
}

// waitActive waits until Drover is reconciling something, or nothing.
func waitActive(ctx context.Context, r *harness.Run, active bool) {
	harness.Require(r.WaitFor(ctx, fmt.Sprintf("Drover to be reconciling: %t", active), func(ctx context.Context) (bool, string, error) {
		activity, err := r.ManagerActivity(ctx)
		return activity.Active > 0 == active, fmt.Sprintf("it reconciles %d objects", activity.Active), err
	}))
}
