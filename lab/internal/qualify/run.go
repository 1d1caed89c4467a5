package qualify

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"
)

const (
	// reportPeriod is the longest time without a line of progress.
	reportPeriod = 5 * time.Minute
	// savePeriod is the time between two tries to store an outcome.
	savePeriod = time.Second
)

// ErrInterrupted means that a run was ended from outside.
var ErrInterrupted = errors.New("the run was interrupted; the same command continues it, but --again starts from the beginning")

// Run runs checks, and adds their attempts to a result.
type Run struct {
	Result *Result
	// Room is the number of small labs that may run at a time.
	Room int
	// Again also runs the checks that have passed.
	Again bool
	// Until, if set, is the time by which a check must be likely to end. Other checks do not begin.
	Until time.Time
	// Logs is the absolute path of a directory for the output of checks.
	Logs string
	Out  io.Writer
	// Unchanged returns an error unless the product is still that of the result.
	Unchanged func(context.Context) error
	// Save stores the result.
	Save func() error

	queue   []Check
	running map[string]started
	ended   int
	// attempted has the names of the checks that have failed in this run, or passed whole.
	attempted []string
}

type started struct {
	Check
	at time.Time
}

// Do runs what remains of the checks. A failed check is no error, and stops no other.
func (r *Run) Do(ctx context.Context, checks []Check) error {
	r.queue, r.running = r.due(checks), map[string]started{}
	checkCtx, stop := context.WithCancel(ctx)
	endings := make(chan ending)
	defer func() {
		stop()
		for range len(r.running) {
			<-endings
		}
	}()
	if err := r.Save(); err != nil {
		return err
	}
	for r.start(checkCtx, endings); len(r.running) > 0; r.start(checkCtx, endings) {
		select {
		case <-time.After(reportPeriod):
			r.report("running", strings.Join(slices.Sorted(maps.Keys(r.running)), ", "))
		case e := <-endings:
			delete(r.running, e.check.Name)
			err := errors.Join(e.err, r.Unchanged(ctx))
			if ctx.Err() != nil {
				return ErrInterrupted
			}
			if err != nil {
				return err
			}
			r.record(e)
			if err := r.waitUntilSaved(ctx, e.check); err != nil {
				return err
			}
		}
	}
	return nil
}

// waitUntilSaved keeps an outcome until a developer has mended the file, or made room on the disk.
func (r *Run) waitUntilSaved(ctx context.Context, c Check) error {
	var reported time.Time
	for err := r.Save(); err != nil; err = r.Save() {
		if time.Since(reported) > reportPeriod {
			reported = time.Now()
			r.report("waits", fmt.Sprintf("until the outcome of %s can be stored: %v", c.Name, err))
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("failed to store the outcome of %s: %w", c.Name, err)
		case <-time.After(savePeriod):
		}
	}
	return nil
}

// Summary returns the result of some checks after Do. With Again, only a pass of this run counts.
func (r *Run) Summary(checks []Check) *Result {
	if !r.Again {
		return r.Result.Of(checks)
	}
	return r.Result.part(checks, func(_ *Record, c Check) bool { return slices.Contains(r.attempted, c.Name) })
}

// due returns the checks to run. Those that have had their turn come last, so that short runs also reach every check.
func (r *Run) due(checks []Check) []Check {
	var first, last []Check
	for _, c := range checks {
		record := r.Result.Record(c.Name)
		switch {
		case len(c.Lacks) > 0:
		case record.isDone(c) && !r.Again:
		case record.Outcome() == Failed, len(record.Skipped) > 0:
			last = append(last, c)
		default:
			first = append(first, c)
		}
	}
	return append(first, last...)
}

// start begins checks, in their order, as long as the next one has room.
func (r *Run) start(ctx context.Context, endings chan<- ending) {
	if !r.Until.IsZero() {
		r.queue = slices.DeleteFunc(r.queue, func(c Check) bool { return r.Result.estimate(c) > time.Until(r.Until) })
	}
	for len(r.queue) > 0 && r.size(r.queue[0]) <= r.free() {
		c := r.queue[0]
		r.queue, r.running[c.Name] = r.queue[1:], started{c, time.Now()}
		r.report("begins", c.Name)
		go func() { endings <- execute(ctx, c, r.Logs) }()
	}
}

func (r *Run) size(c Check) int { return min(c.Size, r.Room) }

func (r *Run) free() int {
	free := r.Room
	for _, s := range r.running {
		free -= r.size(s.Check)
	}
	return free
}

// record adds an attempt. After its first failure in a row, a check gets another attempt at the end of the run.
func (r *Run) record(e ending) {
	r.ended++
	record := r.Result.Record(e.check.Name)
	record.Skipped = nil
	if e.passed && len(e.skipped) > 0 {
		record.Skipped = e.skipped
		r.report(string(NotRun), e.check.Name+": "+strings.Join(e.skipped, "; "))
		return
	}
	r.attempted = append(r.attempted, e.check.Name)
	text := fmt.Sprintf("%s (%s)", e.check.Name, e.took.Round(time.Second))
	if e.passed {
		record.Seconds = int(e.took.Seconds()) + 1
	} else {
		text += ", see " + e.log
		if record.Outcome() != Failed {
			r.queue = append(r.queue, e.check)
		}
	}
	now := time.Now().UTC()
	attempt := Attempt{Passed: e.passed, Date: now.Format(time.DateOnly), Time: now.Format(time.TimeOnly), With: e.check.With}
	record.Attempts = append(record.Attempts, attempt)
	r.report(string(record.Outcome()), text)
}

func (r *Run) report(event, text string) {
	left := r.timeLeft(time.Now()).Round(time.Minute)
	_, _ = fmt.Fprintf(r.Out, "[%d/%d, %dh%02dm left] %-7s %s\n",
		r.ended, r.ended+len(r.running)+len(r.queue), int(left.Hours()), int(left.Minutes())%60, event, text)
}

// timeLeft estimates the rest of the run.
func (r *Run) timeLeft(now time.Time) time.Duration {
	var work, longest time.Duration
	add := func(c Check, elapsed time.Duration) {
		left := max(r.Result.estimate(c)-elapsed, 0)
		work, longest = work+left*time.Duration(r.size(c)), max(longest, left)
	}
	for _, c := range r.queue {
		add(c, 0)
	}
	for _, s := range r.running {
		add(s.Check, now.Sub(s.at))
	}
	return max(work/time.Duration(r.Room), longest)
}
