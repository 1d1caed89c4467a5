package harness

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

// Clients are the writer and the reader of a scenario.
type Clients struct {
	Writer *probe.Writer
	Reader *probe.Answers
	stop   context.CancelFunc
	// Gap is the target for the longest silence, 0 for GapTarget.
	Gap time.Duration
	// Unexpected reports whether a write may be missing in the end; nil means none.
	Unexpected func(probe.Write) bool
}

// StartClients starts a writer and a reader through the load balancer.
func (c *Cluster) StartClients(ctx context.Context) {
	ctx, stop := context.WithCancel(ctx)
	c.Clients = &Clients{
		Writer: Must(probe.StartWriter(ctx, c.Config, c.Run.Log)), Reader: Must(probe.StartReader(ctx, c.Config, c.Run.Log)), stop: stop,
	}
	c.Began = time.Now()
}

// Finish ends the clients, reads everything back, and records what the clients saw.
func (c *Clients) Finish(ctx context.Context, r *Run) {
	write, read := c.Writer.Figures(time.Now()), c.Reader.Figures(time.Now())
	c.stop()
	r.result.clients(write.Longest, read.Longest)
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	lost, acked, err := c.Writer.Lost(ctx, c.Unexpected)
	Require(err)
	slices.Sort(lost)
	writes := judge.Writes(acked, lost)
	writes.Measured += fmt.Sprintf(", %d unanswered (%s)", write.Failed, cmp.Or(Shorten(write.LastError), "no error"))
	r.Add(writes)
	r.Check("reader", "was answered", read.Answered > 0, "%d answers, %d failures (%s)", read.Answered, read.Failed,
		cmp.Or(Shorten(read.LastError), "no error"))
	r.Figure(
		timeline.AtMost("longest gap of the writer", write.Longest, cmp.Or(c.Gap, GapTarget)),
		timeline.AtMost("longest gap of the reader", read.Longest, cmp.Or(c.Gap, GapTarget)),
		timeline.Figure{Name: "acknowledged writes lost", Value: fmt.Sprintf("%d of %d", len(lost), acked), Target: "0", Missed: len(lost) > 0},
	)
}
