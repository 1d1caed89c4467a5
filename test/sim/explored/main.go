// Command explored makes the explorations of docs/explored.md, and fails if a guarantee is broken.
//
// `kubectl drover simulate --set` does the same. This command imports only the explorer, so its result in
// `make qualify` outlives other changes of the plugin.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/drover-project/drover/internal/sim/explorer"
)

func main() {
	if err := explore(explorer.Runs(), os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func explore(runs []explorer.Run, out io.Writer) error {
	var errs []error
	for _, run := range runs {
		figures, err := exploreRow(run)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s, %s: %w", run.Name, run.Failures, err))
			continue
		}
		_, _ = fmt.Fprintf(out, "%s, %s: %d states, %d transitions, %s\n",
			run.Name, run.Failures, figures.States, figures.Transitions, figures.Elapsed.Round(time.Second))
	}
	return errors.Join(errs...)
}

// exploreRow makes all explorations of a row of the table. A violation ends the row.
func exploreRow(run explorer.Run) (explorer.Figures, error) {
	var sum explorer.Result
	for _, o := range run.Explorations {
		o.Now = time.Now
		r, err := explorer.Explore(o)
		if err != nil {
			return explorer.Figures{}, err
		}
		if r.Violation != nil {
			return explorer.Figures{}, fmt.Errorf("BROKEN %s", r.Violation)
		}
		sum.Add(r)
	}
	return sum.Figures, nil
}
