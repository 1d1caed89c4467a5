package scenario

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/judge"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// What the product promises of an upgrade on a computer that has nothing else to do.
const (
	// gapTarget is the longest silence of a client.
	gapTarget = 5 * time.Second
	// hookTarget is the target for the median time that a Machine waits for a hook of Drover.
	hookTarget = 2 * time.Second
	// upgradeSlack is the target for the duration of an upgrade, without the time in which pods stop.
	upgradeSlack = 150 * time.Second
)

const (
	readyTarget  = 3 * time.Minute
	memoryTarget = 6 << 30
)

// ourHook is the pre-terminate hook that the control plane provider keeps on each of its machines.
const ourHook = "pre-terminate.delete.hook.machine.cluster.x-k8s.io/rke2-cleanup"

var foundingBug = Scenario{
	Name: "founding-bug",
	Purpose: "Three servers are upgraded while pods need 60 seconds to stop. Each server is drained before its etcd member is " +
		"removed, and clients are served.",
	play: playFoundingBug,
}

func foundingSpec() Spec {
	return Spec{Name: "founding", Servers: 3, Workers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 300}
}

func playFoundingBug(ctx context.Context, r *Run) {
	c := r.Create(ctx, foundingSpec())
	ready := time.Since(r.start)
	r.Note("three servers and one worker are ready after %s", ready.Round(time.Second))
	c.runPods(ctx, stopSeconds)
	c.startClients(ctx)
	c.safeUpgrade(ctx, "A rolling upgrade, drained before the member goes")
	r.Figure(
		timeline.AtMost("start to three servers and one worker ready", ready, readyTarget),
		memoryFigure(r.memory.Peak()),
	)
}

// safeUpgrade upgrades a cluster whose servers run slow pods while clients send requests, stops the clients, and
// records the result of all checks of an upgrade.
func (c *Cluster) safeUpgrade(ctx context.Context, title string) {
	r := c.r
	began := time.Now()
	c.upgrade(ctx)
	took := time.Since(began)
	r.Note("upgrade complete after %s", took.Round(time.Second))
	hooks := timeline.HookTimes(r.Log.Events(), ourHook)
	r.Figure(
		timeline.AtMost("whole upgrade of three servers", took, time.Duration(c.Spec.Servers*stopSeconds)*time.Second+upgradeSlack),
		timeline.AtMost(fmt.Sprintf("hook released after (median of %d)", len(hooks)), cmp.Or(timeline.Median(hooks), time.Hour), hookTarget),
	)
	c.conclude(ctx, title)
	events := r.Log.Events()
	// Without a counter, "no call counted" would mean nothing.
	counted := c.Removals.Members()
	r.Check("etcd", "the members' own counters were read", counted >= 2*c.Spec.Servers, "%d members, at least %d required", counted, 2*c.Spec.Servers)
	stamped, gone := timeline.StampedRemovals(events)
	r.Check("etcd", "the members' own logs date every removal", stamped == gone, "%d of %d removals", stamped, gone)
	departed := len(timeline.Departures(events))
	r.Check("control plane", "every old server left", departed == c.Spec.Servers, "%d of %d", departed, c.Spec.Servers)
}

func memoryFigure(peak int64) timeline.Figure {
	const gib = 1 << 30
	return timeline.Figure{
		Name: "memory of everything, peak", Value: fmt.Sprintf("%.2f GiB", float64(peak)/gib),
		Target: fmt.Sprintf("≤ %d GiB", memoryTarget/gib), Missed: peak > memoryTarget,
	}
}

// askForUpgrade asks for the newer version, as a user does.
func (c *Cluster) askForUpgrade(ctx context.Context) {
	c.r.Note("setting the version of the control plane to %s", versionNew)
	c.PatchPlane(ctx, fields{"version": versionNew})
}

// upgrade sets the newer version and waits until every server has this version.
func (c *Cluster) upgrade(ctx context.Context) {
	c.askForUpgrade(ctx)
	c.WaitComplete(ctx, c.Spec.Servers, versionNew)
}

// drawPage fills the HTML page of the run.
func (c *Cluster) drawPage(title string) {
	var clients []string
	if c.clients != nil {
		clients = []string{"writer", "reader"}
	}
	c.r.Page.Title = title
	c.r.Page.Chart = timeline.Build(c.r.Log.Events(), time.Now(), clients...)
}

// clients are the writer and the reader of a scenario.
type clients struct {
	writer *probe.Writer
	reader *probe.Answers
	stop   context.CancelFunc
	// gap is the target for the longest silence, 0 for gapTarget.
	gap time.Duration
	// unexpected reports whether a write may be missing in the end; nil means none.
	unexpected func(probe.Write) bool
}

// startClients starts a writer and a reader through the load balancer.
func (c *Cluster) startClients(ctx context.Context) {
	ctx, stop := context.WithCancel(ctx)
	c.clients = &clients{
		writer: must(probe.StartWriter(ctx, c.Config, c.r.Log)), reader: must(probe.StartReader(ctx, c.Config, c.r.Log)), stop: stop,
	}
	c.began = time.Now()
}

// finish ends the clients, reads everything back, and records what the clients saw.
func (c *clients) finish(ctx context.Context, r *Run) {
	write, read := c.writer.Figures(time.Now()), c.reader.Figures(time.Now())
	c.stop()
	r.result.clients(write.Longest, read.Longest)
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	lost, acked, err := c.writer.Lost(ctx, c.unexpected)
	require(err)
	slices.Sort(lost)
	writes := judge.Writes(acked, lost)
	writes.Measured += fmt.Sprintf(", %d unanswered (%s)", write.Failed, cmp.Or(shorten(write.LastError), "no error"))
	r.Add(writes)
	r.Check("reader", "was answered", read.Answered > 0, "%d answers, %d failures (%s)", read.Answered, read.Failed,
		cmp.Or(shorten(read.LastError), "no error"))
	r.Figure(
		timeline.AtMost("longest gap of the writer", write.Longest, cmp.Or(c.gap, gapTarget)),
		timeline.AtMost("longest gap of the reader", read.Longest, cmp.Or(c.gap, gapTarget)),
		timeline.Figure{Name: "acknowledged writes lost", Value: fmt.Sprintf("%d of %d", len(lost), acked), Target: "0", Missed: len(lost) > 0},
	)
}
