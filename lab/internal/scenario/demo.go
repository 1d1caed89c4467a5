package scenario

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/lab/internal/scenario/live"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// DemoCommand is `lab demo`: founding-bug with a live table and its figures, and a log and a page to keep.
func DemoCommand(start StartFunc) *cobra.Command {
	html, log, releases := "drover-demo.html", "drover-demo.log", ""
	c := &cobra.Command{
		Use: "demo", Short: "Show a safe rolling upgrade on real parts", Args: cobra.NoArgs, SilenceUsage: true,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			scenarios, err := useReleases(releases, []Scenario{foundingBug}, false)
			if err != nil {
				return err
			}
			if _, err := os.ReadDir(filepath.Dir(html)); err != nil {
				return fmt.Errorf("--html: %w", err)
			}
			o := Options{Start: start, Out: cmd.OutOrStdout(), HTML: html, Tables: true}
			if log != "" {
				if o.Log, err = os.Create(log); err != nil {
					return fmt.Errorf("--log: %w", err)
				}
				defer func() { err = errors.Join(err, o.Log.Close()) }()
			}
			return Play(cmd.Context(), scenarios, o)
		},
	}
	c.Flags().StringVar(&releases, ReleasesFlag, "", ReleasesUsage)
	c.Flags().StringVar(&html, "html", html, "write the timeline as one HTML page to this file")
	c.Flags().StringVar(&log, "log", log, `write the full log to this file; "" writes no file`)
	return c
}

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
		_, _ = fmt.Fprintf(out, "PASS  all %d checks, after %s\n", len(r.findings), time.Since(r.start).Round(time.Second))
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
		view.Elapsed, view.Chart = time.Since(r.start), timeline.Build(r.Log.Events(), time.Now())
		return view.Lines(size)
	})
}
