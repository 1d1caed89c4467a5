package harness

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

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

// ReplaceOnlyServer calls upgrade for a cluster with one server while pods run and clients send requests, and records
// the result of all checks of such a replacement. upgrade returns when the cluster is complete.
func (c *Cluster) ReplaceOnlyServer(ctx context.Context, title string, upgrade func(context.Context)) {
	r := c.Run
	kept := &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Name: "kept", Namespace: Namespace},
		Data:       map[string]string{"written": "before the upgrade"},
	}
	Require(c.Workload.Create(ctx, kept), "write before the upgrade")
	c.CoverServers(ctx)
	c.StartClients(ctx)
	upgrade(ctx)
	took := time.Since(c.Began)
	back := &corev1.ConfigMap{}
	Require(c.Workload.Get(ctx, client.ObjectKeyFromObject(kept), back), "read after the upgrade")
	r.Check("data", "written before is readable after", back.Data["written"] == kept.Data["written"], "%q", back.Data["written"])
	c.Conclude(ctx, title)
	most := timeline.MostServers(r.Log.Events())
	r.Check("control plane", "one replacement beside the old server", most == 2, "at most %d servers at once", most)
	r.CheckLeaderMoved()
	r.Figure(timeline.Took("replacement of the only server", took))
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
