package harness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/live"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// downTimeout bounds the end of a lab after an interrupt. Otherwise the end may take as long as anything else.
const downTimeout = 60 * time.Second

// Options configure the labs and the output of scenarios.
type Options struct {
	Start StartFunc
	Out   io.Writer
	// Log receives the progress and the report, if set. Out then gets only the stages or the live table, and a summary.
	Log *os.File
	// HTML is the path of the timeline page, empty for none.
	HTML string
	// Results is a file to which the outcome of each scenario is appended as a line of JSON (Result); empty means none.
	Results string
	// Tables prints the timeline as a table at the end.
	Tables bool
	// Summary prints a table of all results after the last scenario.
	Summary bool
}

// ErrFailed means that a scenario ran and did not keep a promise.
var ErrFailed = errors.New("scenario failed")

// Play runs scenarios one after the other, each in a lab of its own. The error is ErrFailed if a scenario fails.
func Play(ctx context.Context, scenarios []Scenario, o Options) error {
	var failed []string
	var results []Result
	for _, s := range scenarios {
		r := &Run{Log: &timeline.Log{}, Started: time.Now()}
		err := r.playOne(ctx, s, o)
		results = append(results, r.result)
		if err != nil {
			failed = append(failed, s.Name)
			if ctx.Err() != nil {
				return fmt.Errorf("scenario %s: %w", s.Name, ctx.Err())
			}
		}
	}
	if o.Summary {
		_, _ = fmt.Fprintln(o.Out)
		if err := Table(o.Out, results); err != nil {
			return err
		}
	}
	if len(failed) > 0 {
		return fmt.Errorf("%w: %v", ErrFailed, failed)
	}
	return nil
}

func (r *Run) playOne(ctx context.Context, s Scenario, o Options) (err error) {
	r.Page.Subtitle = s.Purpose
	report, stopScreen := r.beginOutput(s, o)
	defer stopScreen() // a panic must be readable
	if s.Lacks != nil {
		err = s.Lacks
	} else if r.Dir, err = os.MkdirTemp("", "lab-"+s.Name+"-"); err == nil {
		err = r.inLab(ctx, r.Dir, o.Start, s)
		r.checkRaces()
		if !s.WithoutModel {
			r.followTraces(ctx)
		}
	}
	stopScreen()
	if err == nil && len(r.Findings) == 0 {
		err = errors.New("the scenario checked nothing")
	}
	page, pageErr := r.writePage(o.HTML)
	err = errors.Join(err, pageErr)
	ok := r.report(report, err, s, o.Tables, page)
	if o.Log != nil {
		if ctx.Err() == nil {
			r.summarize(o.Out, r.failures(err), page)
		}
		_, _ = fmt.Fprintf(o.Out, "Full log: %s\n", o.Log.Name())
	}
	err = errors.Join(err, r.writeResult(s, ok, err, o.Results))
	if ok || ctx.Err() != nil || r.Dir == "" {
		// An interrupted run has no result, and its files are deleted.
		return errors.Join(err, os.RemoveAll(r.Dir))
	}
	logs, keepErr := r.keepLogs(r.Dir)
	_, _ = fmt.Fprintf(o.Out, "logs kept in %s\n", logs)
	return errors.Join(ErrFailed, err, keepErr)
}

// beginOutput decides where the progress goes, and returns where the report goes. On a terminal, a live table replaces
// the lines until stop is called.
func (r *Run) beginOutput(s Scenario, o Options) (report io.Writer, stop func()) {
	title := fmt.Sprintf("=== %s: %s\n", s.Name, s.Purpose)
	_, _ = io.WriteString(o.Out, title)
	screen, view := live.On(o.Out), live.View{Purpose: s.Purpose}
	report, r.Out = o.Out, o.Out
	switch {
	case o.Log != nil:
		_, _ = io.WriteString(o.Log, title)
		report, r.Out, view.Log = o.Log, o.Log, o.Log.Name()
		if screen == nil {
			r.stages = o.Out
		}
	case screen != nil:
		r.Out = io.Discard
	}
	return report, r.showLive(screen, view)
}

// inLab starts a lab, runs the scenario, and ends the lab in any case.
func (r *Run) inLab(ctx context.Context, dir string, start StartFunc, s Scenario) (err error) {
	for program, debianPackage := range s.Programs {
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("install the package %s: %w", debianPackage, err)
		}
	}
	if _, err := exec.LookPath("helm"); s.Helm && err != nil {
		return fmt.Errorf("install Helm (https://helm.sh/docs/intro/install): %w", err)
	}
	r.begin("starting a lab in " + dir)
	if s.Start != nil {
		start = s.Start
	}
	r.Setup, r.hasPlugin = s.Setup, s.Plugin
	r.Lab, err = start(ctx, dir, s.Setup, r.say)
	if err != nil {
		return fmt.Errorf("start lab: %w", err)
	}
	defer func() {
		r.begin("ending the lab")
		long := Patience
		if ctx.Err() != nil {
			long = downTimeout
		}
		endCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), long)
		defer cancel()
		if downErr := r.Lab.Down(endCtx); downErr != nil {
			err = errors.Join(err, fmt.Errorf("end lab: %w", downErr))
		}
	}()
	memoryCtx, stopMemory := context.WithCancel(ctx)
	defer stopMemory()
	r.Memory = probe.MeterMemory(memoryCtx, func() []int { return []int{r.Lab.PID(), os.Getpid()} })
	if err := r.connect(); err != nil {
		return err
	}
	playCtx, stop := context.WithCancel(ctx)
	defer stop()
	r.follow(playCtx)
	err = Attempt(func() {
		if s.Components != nil {
			r.install(playCtx, s.Components)
		}
		s.Play(playCtx, r)
	})
	if r.Installed != nil && ctx.Err() == nil {
		err = errors.Join(err, r.Installed.KeepLogs(ctx))
	}
	return err
}

// connect makes the client of the management cluster.
func (r *Run) connect() (err error) {
	config := r.Lab.Management()
	// What the API server remarks on manifests is no part of a scenario.
	config.WarningHandlerWithContext = rest.NoWarnings{}
	if r.Management, err = client.NewWithWatch(config, client.Options{Scheme: Scheme}); err != nil {
		return fmt.Errorf("management client: %w", err)
	}
	return nil
}

// report prints the result, and reports whether all checks succeeded. err is the error that ended the run, or nil.
func (r *Run) report(out io.Writer, err error, s Scenario, tables bool, page string) bool {
	if tables && len(r.Page.Chart.Rows) > 0 {
		_, _ = fmt.Fprintln(out)
		timeline.Text(out, r.Page.Chart)
	}
	_, _ = fmt.Fprintln(out)
	timeline.FindingsText(out, r.Findings)
	timeline.FiguresText(out, r.figures)
	if losses := r.result.powerLosses(); losses != "" {
		_, _ = fmt.Fprintln(out, losses)
	}
	if err != nil {
		_, _ = fmt.Fprintf(out, "FAIL  %v\n", err)
	}
	if page != "" {
		_, _ = fmt.Fprintf(out, "timeline written to %s\n", page)
	}
	ok, verdict := len(r.failures(err)) == 0, "PASS"
	if !ok {
		verdict = "FAIL"
	}
	_, _ = fmt.Fprintf(out, "--- %s: %s (%s)\n", verdict, s.Name, time.Since(r.Started).Round(time.Second))
	return ok
}

// writePage returns the path if a page was written.
func (r *Run) writePage(path string) (written string, err error) {
	if path == "" || len(r.Page.Chart.Rows) == 0 {
		return "", nil
	}
	r.Page.Figures, r.Page.Findings, r.Page.Events = r.figures, r.Findings, r.Log.Events()
	f, err := os.Create(path)
	if err == nil {
		err = errors.Join(timeline.HTML(f, r.Page), f.Close())
	}
	if err != nil {
		return "", fmt.Errorf("write timeline page: %w", err)
	}
	return path, nil
}

// keepLogs leaves only the logs of a run directory, with the event log added, and returns their directory.
func (r *Run) keepLogs(dir string) (string, error) {
	logs := filepath.Join(dir, "logs")
	if err := os.MkdirAll(logs, 0o755); err != nil {
		return logs, fmt.Errorf("keep logs: %w", err)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return logs, fmt.Errorf("keep logs: %w", err)
	}
	var errs []error
	for _, e := range entries {
		if e.Name() != "logs" {
			errs = append(errs, os.RemoveAll(filepath.Join(dir, e.Name())))
		}
	}
	f, err := os.Create(filepath.Join(logs, "events.jsonl"))
	if err != nil {
		return logs, fmt.Errorf("keep logs: %w", err)
	}
	return logs, errors.Join(append(errs, r.Log.WriteJSON(f), f.Close())...)
}
