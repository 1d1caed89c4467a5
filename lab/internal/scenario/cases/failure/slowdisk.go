package failure

import (
	"context"
	"fmt"
	"time"

	"github.com/drover-project/drover/lab/internal/machine/cri"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
)

const (
	// syncDelayFile is the file inside a machine that sets the delay of the disk.
	syncDelayFile = "/run/lab-sync-delay"
	// slowSync is the additional duration of a synchronization on the slow disk. etcd recommends at most 10 ms. A
	// linearizable read through the member needs about ten synchronizations, one after the other.
	slowSync = 250 * time.Millisecond
)

// SlowDisk is the scenario slow-disk.
var SlowDisk = harness.Scenario{
	Name: "slow-disk",
	Purpose: "One etcd member has a slow disk (250 ms for each sync). The server is not replaced, and another server, the " +
		"leader, is replaced meanwhile.",
	Play: playSlowDisk,
}

func playSlowDisk(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, harness.Spec{
		Name: "disk", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60,
		EtcdEnv: harness.Fields{cri.SyncDelayFile: syncDelayFile},
	}, 0)
	slow := c.Follower(ctx)
	victim := c.Leader(ctx)
	address := harness.InternalIP(slow)
	r.Note("the disk of %s needs %s more for each sync", slow.Name, slowSync)
	harness.Must(r.Script(ctx, slow.Name, fmt.Sprintf("echo %s >%s", slowSync, syncDelayFile)))
	before := harness.Must(probe.ReadSyncs(ctx, r.Lab.DialContext, address))
	c.DeleteMachine(ctx, victim)
	c.WaitComplete(ctx, c.Spec.Servers, harness.VersionOld)
	after := harness.Must(probe.ReadSyncs(ctx, r.Lab.DialContext, address))
	average, n := after.Since(before)
	r.Check(slow.Name, "etcd itself says that its disk is slow", n > 0 && average >= slowSync, "%d syncs of its log, %s on average",
		n, average.Round(time.Millisecond))
	c.End(ctx, harness.VersionOld)
	checkDepartures(r, "the slow server stays", 1, victim.Name)
	r.CheckLeaderMoved()
}
