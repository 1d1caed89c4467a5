package scenario

import (
	"context"
	"fmt"
	"time"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
)

const (
	// steadyTime is the duration without any change.
	steadyTime = 10 * time.Minute
	// steadyAttempts is how often the scenario tries. On a busy computer, servers can lose their leases or connections
	// without any fault.
	steadyAttempts = 3
	// readsPerReconcile is the maximum number of reads of the management cluster for each reconcile of a settled
	// object, including the reads of caches.
	readsPerReconcile = 6
)

var steady = Scenario{
	Name:    "steady",
	Purpose: "Nothing happens to a settled cluster for ten minutes. Drover reads little and writes nothing.",
	play:    playSteady,
}

func playSteady(ctx context.Context, r *Run) {
	c := r.Create(ctx, Spec{Name: "steady", Servers: 3, Workers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 60})
	require(r.WaitFor(ctx, "every condition to be known", c.settled))
	// A manager completes the series of its last events up to 12 minutes later (client-go: tools/events). A new manager
	// has none.
	require(r.restartManager(ctx, control.StartRequest{}))
	var did probe.Activity
	for range steadyAttempts {
		r.waitQuiet(ctx, quietTime/2)
		observed := r.observations()
		did = c.rest(ctx)
		if did.Writes == 0 || r.observations() == observed {
			break
		}
		r.Note("the cluster changed meanwhile")
	}
	r.Check("manager", fmt.Sprintf("writes nothing for %s", steadyTime), did.Writes == 0, "%d writes", did.Writes)
	r.Check("manager", fmt.Sprintf("at most %d reads for each look", readsPerReconcile), did.Reads <= readsPerReconcile*did.Reconciles,
		"%d reads, %d looks", did.Reads, did.Reconciles)
}

// rest returns what the manager does while nothing happens to the cluster.
func (c *Cluster) rest(ctx context.Context) probe.Activity {
	r := c.r
	before := must(r.managerActivity(ctx))
	r.Note("nothing happens for %s", steadyTime)
	require(await.Duration(ctx, steadyTime))
	// A change of an irrelevant label on a Machine triggers reconciles.
	label := time.Now().Format("150405")
	patch(ctx, r.Management, &must(c.servers(ctx))[0], fields{"metadata": fields{"labels": fields{"scenario.example.com/steady": label}}})
	require(r.WaitFor(ctx, "the manager to look", func(ctx context.Context) (bool, string, error) {
		now, err := r.managerActivity(ctx)
		return err == nil && now.Reconciles > before.Reconciles, "it has not looked yet", err
	}))
	return must(r.managerActivity(ctx)).Since(before)
}

// waitQuiet waits until the manager has written nothing for some time.
func (r *Run) waitQuiet(ctx context.Context, quiet time.Duration) {
	writes, since := -1, time.Now()
	require(r.WaitFor(ctx, "the manager to have written all it has to", func(ctx context.Context) (bool, string, error) {
		now, err := r.managerActivity(ctx)
		if err == nil && now.Writes != writes {
			writes, since = now.Writes, time.Now()
		}
		return err == nil && time.Since(since) >= quiet, fmt.Sprintf("%d writes so far", writes), err
	}))
}
