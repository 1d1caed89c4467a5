package scenario

import (
	"context"
	"fmt"
	"time"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// rebootTime is how long the host is off, as during a firmware update or a check of the disks.
const rebootTime = 3 * time.Minute

var serverReboots = Scenario{
	Name: "server-reboots",
	Purpose: "The host of an outdated server is off for three minutes during an upgrade. Drover does not replace the server " +
		"meanwhile, and the upgrade completes.",
	play: playServerReboots,
}

func playServerReboots(ctx context.Context, r *Run) {
	c := r.incident(ctx, Spec{Name: "reboot", Servers: 3, Version: versionOld, MaxSurge: 1, DrainSeconds: 60}, 0)
	victim := c.follower(ctx)
	node := victim.Status.NodeRef.Name
	c.askForUpgrade(ctx)
	r.waitRollout(ctx)
	r.Note("the host of %s is off for %s", victim.Name, rebootTime)
	off := time.Now()
	c.disturb(ctx, victim, control.Kill)
	require(await.Duration(ctx, rebootTime))
	taken := r.interventions(off, func(e timeline.Event) bool { return e.Machine == victim.Name || e.Node == node })
	r.checkNone(victim.Name, "is left alone while its host is off", taken, "%d steps against it", len(taken))
	if len(taken) > 0 {
		require(fmt.Errorf("server %s did not fail, and is being replaced as if it had", victim.Name))
	}
	r.Note("the host of %s boots again", victim.Name)
	on := time.Now()
	c.disturb(ctx, victim, control.Boot)
	r.waitEvent(ctx, "Node "+node+" to be Ready again", timeline.Event{At: on, Kind: timeline.NodeReady, Node: node})
	c.end(ctx, versionNew)
}
