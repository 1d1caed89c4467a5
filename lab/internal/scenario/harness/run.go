package harness

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	// LookPeriod is the time between two looks of a continuous check.
	LookPeriod = time.Second
	// LookTimeout bounds the requests of one look.
	LookTimeout = 15 * time.Second
)

const (
	// PollPeriod is the time between two checks of a condition.
	PollPeriod = 500 * time.Millisecond
	// stillPeriod is the time after which a scenario reports a wait. The report is repeated after each change.
	stillPeriod = 15 * time.Second
	// Patience is how long a scenario waits without any progress. The time is much longer than all targets, so that a
	// busy computer makes a run longer, but does not fail the run.
	Patience = 12 * time.Minute
)

// Run is one run of a scenario, with its lab and results.
type Run struct {
	Lab        Lab
	Management client.WithWatch
	Log        *timeline.Log
	// Setup is the configuration of the lab.
	Setup Setup
	// Page collects what the HTML page of the run shows; scenarios that draw one fill Title and Chart.
	Page timeline.Page

	// Memory meters everything of the lab and of the scenario; nil before the lab runs.
	Memory *probe.Memory
	// hasPlugin is true if the scenario says that it runs the plugin.
	hasPlugin bool
	// result is the result of the run as a row of a table.
	result Result

	// Installed is the user's release, nil if the scenario has none.
	Installed *InstalledRelease
	// progress receives the progress instead of out, if set.
	progress func(string)

	// Started is when the run began.
	Started time.Time
	Dir     string // the run directory of its lab
	// Out receives every line of the progress, and stages, if set, only the beginnings of the stages.
	Out, stages io.Writer

	mu    sync.Mutex
	stage string // the current part of the scenario
	doing string // what was said last
	// Findings are the checks so far. Add and Check append to them.
	Findings []timeline.Finding
	figures  []timeline.Figure
}

// Step reports the next step of the scenario.
func (r *Run) Step(format string, args ...any) {
	r.say(fmt.Sprintf(format, args...))
}

// Note is a Step that begins a stage, and is also put on the timeline.
func (r *Run) Note(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	r.Log.Append(timeline.Event{Kind: timeline.Note, Detail: text})
	r.begin(text)
}

// begin reports the next stage.
func (r *Run) begin(stage string) {
	r.say(stage)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stage, r.doing = stage, ""
	if r.stages != nil {
		r.print(r.stages, stage)
	}
}

func (r *Run) say(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.doing = text
	if r.progress != nil {
		r.progress(text)
		return
	}
	r.print(r.Out, text)
}

func (r *Run) print(out io.Writer, text string) {
	elapsed := time.Since(r.Started)
	_, _ = fmt.Fprintf(out, "[%02d:%02d] %s\n", int(elapsed.Minutes()), int(elapsed.Seconds())%60, text)
}

// Check records one promise with the value that was measured.
func (r *Run) Check(subject, rule string, ok bool, measured string, args ...any) {
	r.Add(timeline.Finding{Subject: subject, Rule: rule, OK: ok, Measured: fmt.Sprintf(measured, args...)})
}

// Add records findings of other packages.
func (r *Run) Add(findings ...timeline.Finding) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Findings = append(r.Findings, findings...)
}

// Figure records measured values. The values are printed and never fail the run.
func (r *Run) Figure(figures ...timeline.Figure) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.figures = append(r.figures, figures...)
}

// CheckNone records that faults is empty, with what was measured and the first faults.
func (r *Run) CheckNone(subject, rule string, faults []string, measured string, args ...any) {
	r.Check(subject, rule, len(faults) == 0, "%s %s", fmt.Sprintf(measured, args...), Some(faults))
}

// Script runs a shell script inside a machine and returns its output. An exit code other than 0 is an error.
func (r *Run) Script(ctx context.Context, machine, script string) (output string, err error) {
	output, code, err := r.Lab.Exec(ctx, machine, "/bin/sh", "-c", script)
	if err == nil && code != 0 {
		err = fmt.Errorf("exit code %d: %s", code, OneLine(output))
	}
	if err != nil {
		return output, fmt.Errorf("script in machine %s: %w", machine, err)
	}
	return output, nil
}

// Watch looks for faults again and again for some time. The first faults end the watch.
func (r *Run) Watch(ctx context.Context, long time.Duration, look func(context.Context) ([]string, error)) (looks int, faults []string) {
	deadline := time.Now().Add(long)
	Require(r.WaitFor(ctx, "the end of "+long.String(), func(ctx context.Context) (bool, string, error) {
		found, err := look(ctx)
		if err != nil {
			return false, "", err
		}
		looks, faults = looks+1, found
		return len(faults) > 0 || time.Now().After(deadline), fmt.Sprintf("%d looks, nothing happened", looks), nil
	}))
	return looks, faults
}

// WaitFor polls until look returns true, or until nothing has changed for the time of patience. look also returns a
// description of the progress. An error of look counts as such a description, because the cluster may be starting or
// stopping.
func (r *Run) WaitFor(ctx context.Context, what string, look func(context.Context) (done bool, state string, err error)) error {
	began := time.Now()
	changed := began
	tick := time.NewTicker(PollPeriod)
	defer tick.Stop()
	still := time.NewTicker(stillPeriod)
	defer still.Stop()
	state, seen, said := "not looked yet", "", ""
	for {
		lookCtx, done := context.WithTimeout(ctx, 10*time.Second)
		ok, now, err := look(lookCtx)
		done()
		switch {
		case err == nil && ok:
			return nil
		case err == nil && now != seen:
			state, seen, changed = now, now, time.Now()
		case err == nil:
			state = now
		case err != nil && ctx.Err() == nil: // else the look was broken off, and what was seen before says more
			state = err.Error()
		}
		if time.Since(changed) > Patience {
			return fmt.Errorf("waited %s for %s: %s", time.Since(began).Round(time.Second), what, state)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("waited %s for %s: %s: %w", time.Since(began).Round(time.Second), what, state, ctx.Err())
		case <-still.C:
			if state != said {
				r.Step("waiting for %s: %s", what, OneLine(state))
				said = state
			}
		case <-tick.C:
		}
	}
}
