package harness

import (
	"fmt"
	"io"
	"math"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/live"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// summarize prints the short form of the report: the machines, the figures, and only the checks that failed.
func (r *Run) summarize(out io.Writer, failures []string, page string) {
	if table := live.Table(r.Page.Chart, math.MaxInt); len(table) > 0 {
		_, _ = fmt.Fprintf(out, "\n%s\n", strings.Join(table, "\n"))
	}
	if len(r.figures) > 0 {
		tw := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		_, _ = fmt.Fprintln(tw, "\nFIGURE\tMEASURED\tTARGET")
		for _, f := range r.figures {
			if f.Missed {
				f.Target += ", missed"
			}
			_, _ = fmt.Fprintf(tw, "%s\t%s\t%s\n", f.Name, f.Value, f.Target)
		}
		_ = tw.Flush()
	}
	_, _ = fmt.Fprintln(out)
	for _, failure := range failures {
		_, _ = fmt.Fprintf(out, "FAIL  %s\n", failure)
	}
	if len(failures) == 0 {
		_, _ = fmt.Fprintf(out, "PASS  all %d checks, after %s\n", len(r.Findings), time.Since(r.Started).Round(time.Second))
	}
	if page != "" {
		_, _ = fmt.Fprintf(out, "Timeline: %s\n", page)
	}
}

// showLive shows the progress on a terminal until the returned function is called. screen may be nil.
func (r *Run) showLive(screen *live.Screen, view live.View) (stop func()) {
	if screen == nil {
		return func() {}
	}
	return screen.Keep(func(size live.Size) []string {
		r.mu.Lock()
		view.Stage = r.stage
		view.Latest = r.doing
		r.mu.Unlock()
		view.Elapsed, view.Chart = time.Since(r.Started), timeline.Build(r.Log.Events(), time.Now())
		return view.Lines(size)
	})
}
