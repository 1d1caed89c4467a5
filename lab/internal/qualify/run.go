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
	// Room is what the checks may take of the computer together.
	Room Room
	// Again also runs the checks that have passed.
	Again bool
	// Until, if set, is the time by which a check must be likely to end. Other checks do not begin.
	Until time.Time
	// Logs is the absolute path of a directory for the output of checks.
	Logs string
	Out  io.Writer
	// Unchanged reports whether the inputs of a check are still those of the result. An error ends the run.
	Unchanged func(context.Context, Check) (bool, error)
	// Save stores the result.
	Save func() error

	queue   []Check
	running map[string]started
	ended   int
	// attempted has the names of the checks that have failed in this run, or passed whole.
	attempted []string
}

type started struct {
	job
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
			unchanged, err := r.Unchanged(ctx, e.check)
			if ctx.Err() != nil {
				return ErrInterrupted
			}
			if err := errors.Join(e.err, err); err != nil {
				return err
			}
			if e.passed && !unchanged {
				r.ended++
				r.report(string(NotRun), e.check.Name+": an input has changed during the run")
				continue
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
		case record.IsDone(c) && !r.Again:
		case record.Outcome() == Failed, len(record.Skipped) > 0:
			last = append(last, c)
		default:
			first = append(first, c)
		}
	}
	return append(first, last...)
}

// start begins checks as long as one has room.
func (r *Run) start(ctx context.Context, endings chan<- ending) {
	if !r.Until.IsZero() {
		r.queue = slices.DeleteFunc(r.queue, func(c Check) bool { return r.Result.estimate(c) > time.Until(r.Until) })
	}
	for {
		queue := r.Result.jobs(r.queue, r.Room)
		i := next(queue, r.runningJobs(time.Now()), r.Room)
		if i < 0 {
			return
		}
		j := queue[i]
		r.queue, r.running[j.Name] = slices.Delete(r.queue, i, i+1), started{j, time.Now()}
		r.report("begins", j.Name)
		go func() { endings <- execute(ctx, j.Check, r.Logs) }()
	}
}

func (r *Run) runningJobs(now time.Time) []job {
	var jobs []job
	for _, s := range r.running {
		s.left = max(s.left-now.Sub(s.at), 0)
		jobs = append(jobs, s.job)
	}
	return jobs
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
		record.Seconds, record.CPUSeconds, record.MemoryMiB = int(e.took.Seconds())+1, int(e.used.cpu.Seconds())+1, e.used.memory
	} else {
		text += ", see " + e.log
		if record.Outcome() != Failed {
			r.queue = append(r.queue, e.check)
		}
	}
	now := time.Now().UTC()
	record.Attempts = append(record.Attempts, Attempt{
		Passed: e.passed, Date: now.Format(time.DateOnly), Time: now.Format(time.TimeOnly), With: e.check.With,
		Digest: record.Digest, Commit: r.Result.Commit,
	})
	r.report(string(record.Outcome()), text)
}

func (r *Run) report(event, text string) {
	_, _ = fmt.Fprintf(r.Out, "[%d/%d, %s left] %-7s %s\n", r.ended, r.ended+len(r.running)+len(r.queue), Hours(r.timeLeft(time.Now())), event, text)
}

// timeLeft estimates the rest of the run.
func (r *Run) timeLeft(now time.Time) time.Duration {
	return finish(r.Result.jobs(r.queue, r.Room), r.runningJobs(now), r.Room)
}

// Hours returns a duration as text, such as 2h05m.
func Hours(d time.Duration) string {
	d = d.Round(time.Minute)
	return fmt.Sprintf("%dh%02dm", int(d.Hours()), int(d.Minutes())%60)
}
