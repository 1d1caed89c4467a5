package guide

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/test/support/pages"
)

// Step is a block of commands.
type Step struct {
	pages.Block

	// Output is what the commands have printed.
	Output string
	// sample is the output that the page shows.
	sample string
}

// readSteps returns the sh blocks of a page, each with the text block that follows it. Any other block is an error,
// because it would not be tested.
func readSteps(file string) ([]Step, error) {
	page, err := pages.Parse(file)
	if err != nil {
		return nil, err
	}
	var steps []Step
	for _, block := range page.Left() {
		last := len(steps) - 1
		switch {
		case block.Language == "sh":
			steps = append(steps, Step{Block: block})
		case block.Language == "text" && last >= 0 && steps[last].sample == "":
			steps[last].sample = block.Text
		default:
			return nil, fmt.Errorf("the block at %s has neither commands (sh) nor their output (text)", block.Location)
		}
	}
	return steps, nil
}

// changing matches what differs between two runs: the names of Machines, ages, and the numbers of steps.
var changing = regexp.MustCompile(`\bdemo-[a-z0-9]{5}\b|\b(\d+[ms])+\b|\b\d+\. `)

// unprinted returns the lines of the sample that the output lacks. In a sample, … stands for the rest of a line.
func (s Step) unprinted() []string {
	stable := func(text string) string { return changing.ReplaceAllString(harness.OneLine(text), "*") }
	var missing []string
	for line := range strings.Lines(s.sample) {
		shown, _, _ := strings.Cut(line, "…")
		if !strings.Contains(stable(s.Output), stable(shown)) {
			missing = append(missing, strings.TrimSpace(line))
		}
	}
	return missing
}

// CheckSample records that the page shows what the commands print.
func (s Step) CheckSample(r *harness.Run) {
	missing := s.unprinted()
	r.Check(s.Location, "the page shows the real output", s.sample != "" && len(missing) == 0,
		"%d lines %s", strings.Count(s.sample, "\n"), harness.Some(missing))
}
