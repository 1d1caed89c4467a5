package failure

import (
	"context"
	"fmt"
	"time"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// rebootTime is how long the host is off, as during a firmware update or a check of the disks.
const rebootTime = 3 * time.Minute

// ServerReboots is the scenario server-reboots.
var ServerReboots = harness.Scenario{
	Name: "server-reboots",
	Purpose: "The host of an outdated server is off for three minutes during an upgrade. Drover does not replace the server " +
		"meanwhile, and the upgrade completes.",
	Setup: harness.Setup{PowerLosses: true},
	Play:  playServerReboots,
}

func playServerReboots(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, harness.Spec{Name: "reboot", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60}, 0)
	victim := c.Follower(ctx)
	node := victim.Status.NodeRef.Name
	c.AskForUpgrade(ctx)
	waitRollout(ctx, r)
	r.Note("the host of %s is off for %s", victim.Name, rebootTime)
	off := time.Now()
	c.Disturb(ctx, victim, control.Kill)
	harness.Require(await.Duration(ctx, rebootTime))
	taken := r.Interventions(off, func(e timeline.Event) bool { return e.Machine == victim.Name || e.Node == node })
	r.CheckNone(victim.Name, "is left alone while its host is off", taken, "%d steps against it", len(taken))
	if len(taken) > 0 {
		harness.Require(fmt.Errorf("server %s did not fail, and is being replaced as if it had", victim.Name))
	}
	r.Note("the host of %s boots again", victim.Name)
	on := time.Now()
	c.Disturb(ctx, victim, control.Boot)
	r.WaitEvent(ctx, "Node "+node+" to be Ready again", timeline.Event{At: on, Kind: timeline.NodeReady, Node: node})
	c.End(ctx, harness.VersionNew)
}

// waitRollout waits until the first server of the newer version has been created.
func waitRollout(ctx context.Context, r *harness.Run) {
	r.WaitEvent(ctx, "a replacement to be created", timeline.Event{Kind: timeline.MachineCreated, Version: harness.VersionNew})
}
