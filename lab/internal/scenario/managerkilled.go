package scenario

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// managerLife returns how long a manager runs from its start to its kill: 5 to 20 seconds. Drover measures waits with its
// own clock and begins again after a restart, so a manager that never outlives the wait for load balancers (5 seconds)
// would never drain a server.
func managerLife(kills int) time.Duration { return time.Duration(1+kills%4) * 5 * time.Second }

var managerKilled = Scenario{
	Name:    "manager-killed",
	Purpose: "Drover is killed again and again during an upgrade, after 5 to 20 seconds. The upgrade completes, and no member is removed twice.",
	play:    playManagerKilled,
}

func playManagerKilled(ctx context.Context, r *Run) {
	c := r.incident(ctx, Spec{Name: "killed", Servers: 3, Version: versionOld, MaxSurge: 1, DrainSeconds: 60}, 0)
	c.askForUpgrade(ctx)
	lives := func(ctx context.Context, kills int) error { return await.Duration(ctx, managerLife(kills)) }
	kills := r.killManager(ctx, &control.StartRequest{}, lives, func() {
		c.WaitComplete(ctx, c.Spec.Servers, versionNew)
	})
	r.Check("manager", "was killed many times", kills >= 10, "%d times", kills)
	c.end(ctx, versionNew)
	c.checkReplaced(c.Spec.Servers)
}

// checkReplaced records that exactly this number of servers came and left.
func (c *Cluster) checkReplaced(servers int) {
	events := c.r.Log.Events()
	made, left := timeline.ServersCreated(events), len(timeline.Departures(events))
	c.r.Check("control plane", "no Machine beyond the planned ones is replaced", made == c.Spec.Servers+servers && left == servers,
		"%d servers were ever created, %d left", made, left)
}

// killManager kills and starts the manager each time that next returns, until the steps are done, and returns the number of
// kills. next may change the request.
func (r *Run) killManager(ctx context.Context, request *control.StartRequest, next func(ctx context.Context, kills int) error, steps func()) (kills int) {
	killing, stop := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() {
		for ; next(killing, kills) == nil; kills++ {
			// What has begun is brought to its end, so that a manager runs in the end.
			if err := r.restartManager(context.WithoutCancel(ctx), *request); err != nil {
				done <- err
				return
			}
		}
		done <- nil
	}()
	err := attempt(steps)
	stop()
	require(errors.Join(err, <-done))
	return kills
}

// restartManager stops the manager and starts the manager with the request.
func (r *Run) restartManager(ctx context.Context, request control.StartRequest) error {
	if err := r.Lab.StopProvider(ctx); err != nil {
		return fmt.Errorf("end the manager: %w", err)
	}
	if err := r.Lab.StartProvider(ctx, request); err != nil {
		return fmt.Errorf("start the manager again: %w", err)
	}
	return nil
}
