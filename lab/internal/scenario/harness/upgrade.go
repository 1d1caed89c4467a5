package harness

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// What the product promises of an upgrade on a computer that has nothing else to do.
const (
	// GapTarget is the longest silence of a client.
	GapTarget = 5 * time.Second
	// hookTarget is the target for the median time that a Machine waits for a hook of Drover.
	hookTarget = 2 * time.Second
	// upgradeSlack is the target for the duration of an upgrade, without the time in which pods stop.
	upgradeSlack = 150 * time.Second
)

// SafeUpgrade upgrades a cluster whose servers run slow pods while clients send requests, stops the clients, and
// records the result of all checks of an upgrade.
func (c *Cluster) SafeUpgrade(ctx context.Context, title string) {
	r := c.Run
	began := time.Now()
	c.Upgrade(ctx)
	took := time.Since(began)
	r.Note("upgrade complete after %s", took.Round(time.Second))
	hooks := timeline.HookTimes(r.Log.Events(), OurHook)
	r.Figure(
		timeline.AtMost("whole upgrade of three servers", took, time.Duration(c.Spec.Servers*StopSeconds)*time.Second+upgradeSlack),
		timeline.AtMost(fmt.Sprintf("hook released after (median of %d)", len(hooks)), cmp.Or(timeline.Median(hooks), time.Hour), hookTarget),
	)
	c.Conclude(ctx, title)
	events := r.Log.Events()
	// Without a counter, "no call counted" would mean nothing.
	counted := c.Removals.Members()
	r.Check("etcd", "the members' own counters were read", counted >= 2*c.Spec.Servers, "%d members, at least %d required", counted, 2*c.Spec.Servers)
	stamped, gone := timeline.StampedRemovals(events)
	r.Check("etcd", "the members' own logs date every removal", stamped == gone, "%d of %d removals", stamped, gone)
	departed := len(timeline.Departures(events))
	r.Check("control plane", "every old server left", departed == c.Spec.Servers, "%d of %d", departed, c.Spec.Servers)
}

// AskForUpgrade asks for the newer version, as a user does.
func (c *Cluster) AskForUpgrade(ctx context.Context) {
	c.Run.Note("setting the version of the control plane to %s", VersionNew)
	c.PatchPlane(ctx, Fields{"version": VersionNew})
}

// Upgrade sets the newer version and waits until every server has this version.
func (c *Cluster) Upgrade(ctx context.Context) {
	c.AskForUpgrade(ctx)
	c.WaitComplete(ctx, c.Spec.Servers, VersionNew)
}

// DrawPage fills the HTML page of the run.
func (c *Cluster) DrawPage(title string) {
	var clients []string
	if c.Clients != nil {
		clients = []string{"writer", "reader"}
	}
	c.Run.Page.Title = title
	c.Run.Page.Chart = timeline.Build(c.Run.Log.Events(), time.Now(), clients...)
}
