package lifecycle

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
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

// Steady is the scenario steady.
var Steady = harness.Scenario{
	Name:    "steady",
	Purpose: "Nothing happens to a settled cluster for ten minutes. Drover reads little and writes nothing.",
	Play:    playSteady,
}

func playSteady(ctx context.Context, r *harness.Run) {
	c := r.Create(ctx, harness.Spec{Name: "steady", Servers: 3, Workers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60})
	harness.Require(r.WaitFor(ctx, "every condition to be known", c.Settled))
	// A manager completes the series of its last events up to 12 minutes later (client-go: tools/events). A new manager
	// has none.
	harness.Require(r.RestartManager(ctx, control.StartRequest{}))
	var did probe.Activity
	for range steadyAttempts {
		waitQuiet(ctx, r, harness.QuietTime/2)
		observed := observations(r)
		did = rest(ctx, c)
		if did.Writes == 0 || observations(r) == observed {
			break
		}
		r.Note("the cluster changed meanwhile")
	}
	r.Check("manager", fmt.Sprintf("writes nothing for %s", steadyTime), did.Writes == 0, "%d writes", did.Writes)
	r.Check("manager", fmt.Sprintf("at most %d reads for each look", readsPerReconcile), did.Reads <= readsPerReconcile*did.Reconciles,
		"%d reads, %d looks", did.Reads, did.Reconciles)
}

// rest returns what the manager does while nothing happens to the cluster.
func rest(ctx context.Context, c *harness.Cluster) probe.Activity {
	r := c.Run
	before := harness.Must(r.ManagerActivity(ctx))
	r.Note("nothing happens for %s", steadyTime)
	harness.Require(await.Duration(ctx, steadyTime))
	// A change of an irrelevant label on a Machine triggers reconciles.
	label := time.Now().Format("150405")
	harness.Patch(ctx, r.Management, &harness.Must(c.Servers(ctx))[0],
		harness.Fields{"metadata": harness.Fields{"labels": harness.Fields{"scenario.example.com/steady": label}}})
	harness.Require(r.WaitFor(ctx, "the manager to look", func(ctx context.Context) (bool, string, error) {
		now, err := r.ManagerActivity(ctx)
		return err == nil && now.Reconciles > before.Reconciles, "it has not looked yet", err
	}))
	return harness.Must(r.ManagerActivity(ctx)).Since(before)
}

// waitQuiet waits until the manager has written nothing for some time.
func waitQuiet(ctx context.Context, r *harness.Run, quiet time.Duration) {
	writes, since := -1, time.Now()
	harness.Require(r.WaitFor(ctx, "the manager to have written all it has to", func(ctx context.Context) (bool, string, error) {
		now, err := r.ManagerActivity(ctx)
		if err == nil && now.Writes != writes {
			writes, since = now.Writes, time.Now()
		}
		return err == nil && time.Since(since) >= quiet, fmt.Sprintf("%d writes so far", writes), err
	}))
}

// observations returns the number of different observations in the traces of the managers.
func observations(r *harness.Run) int {
	lines := 0
	for _, trace := range r.Traces() {
		lines += bytes.Count(harness.Must(os.ReadFile(trace)), []byte("\n"))
	}
	return lines
}
