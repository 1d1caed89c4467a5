// Package guide runs the commands of a page of the manual, as a reader does.
package guide

import (
	"context"
	"fmt"
	"os/exec"
	"strings"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// InProgress is the exit code of `kubectl drover status` and `explain` during a rollout.
const InProgress = 3

// Reader pastes the blocks of a page into a terminal, one after the other.
type Reader struct {
	terminal *terminal
	// steps have not run yet.
	steps []Step
	say   func(string)
}

// Open reads a page and starts bash, which runs atEnd if this process ends before Close. say gets the progress.
func Open(page string, bash *exec.Cmd, atEnd string, say func(string)) (*Reader, error) {
	steps, err := readSteps(page)
	if err != nil {
		return nil, err
	}
	terminal, err := openTerminal(bash, atEnd, say)
	if err != nil {
		return nil, err
	}
	return &Reader{terminal: terminal, steps: steps, say: say}, nil
}

// Close ends bash and its commands.
func (r *Reader) Close() { r.terminal.close() }

// FillIn replaces an example of the page by the reader's own value. Some block must contain the example.
func (r *Reader) FillIn(example, value string) {
	found := false
	for i := range r.steps {
		step := &r.steps[i]
		found = found || strings.Contains(step.Text, example)
		step.Text = strings.ReplaceAll(step.Text, example, value)
	}
	if !found {
		harness.Require(fmt.Errorf("no block of the page contains %q", example))
	}
}

// Next returns the next step of the page, which must contain a text.
func (r *Reader) Next(text string) Step {
	if len(r.steps) == 0 {
		harness.Require(fmt.Errorf("the page ends before a block with %q", text))
	}
	next := r.steps[0]
	if !strings.Contains(next.Text, text) {
		harness.Require(fmt.Errorf("the next block, at %s, does not contain %q", next.Location, text))
	}
	r.steps = r.steps[1:]
	return next
}

// Paste runs the next step, which must contain a text. Each command must succeed, or end with an allowed exit code.
func (r *Reader) Paste(ctx context.Context, text string, allowed ...int) Step {
	ctx, cancel := context.WithTimeout(ctx, harness.Patience)
	defer cancel()
	next := r.Next(text)
	r.say("running " + next.Location + ": " + text)
	var err error
	next.Output, err = r.terminal.run(ctx, next.Text, allowed...)
	harness.Require(err, next.Location)
	return next
}

// CheckEnd records that no step is left.
func (r *Reader) CheckEnd(run *harness.Run) {
	run.Check("page", "every block has run", len(r.steps) == 0, "%d left", len(r.steps))
}
