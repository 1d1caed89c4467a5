package main

import (
	"fmt"
	"io"
	"runtime"
	"slices"
	"text/tabwriter"

	"github.com/drover-project/drover/lab/internal/capacity"
	"github.com/drover-project/drover/lab/internal/qualify"
	"github.com/drover-project/drover/lab/internal/qualify/catalog"
)

// room returns what this computer has. The labs of --at-once always fit.
func (o *options) room() qualify.Room {
	return qualify.Room{
		Labs: o.atOnce, Cores: float64(max(runtime.NumCPU(), o.atOnce)), Memory: max(capacity.Memory(), o.atOnce*capacity.LabMemory),
	}
}

// printEstimates prints how long runs of the chosen checks are likely to take, if each check has what it needs.
func printEstimates(out io.Writer, result *qualify.Result, chosen []qualify.Check, room qualify.Room) {
	_, _ = fmt.Fprintf(out, "\nEstimates for %.0f cores and %d small labs at a time:\n", room.Cores, room.Labs)
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	row := func(title string, runs func(qualify.Check) bool) {
		checks := slices.DeleteFunc(slices.Clone(chosen), func(c qualify.Check) bool { return !runs(c) })
		clock, sum := result.Duration(checks, room)
		_, _ = fmt.Fprintf(w, "%s\t%d checks\t%s together\t%s by the clock\n", title, len(checks), qualify.Hours(sum), qualify.Hours(clock))
	}
	row("what remains", func(c qualify.Check) bool { return !result.Record(c.Name).IsDone(c) })
	row("a whole run", func(qualify.Check) bool { return true })
	for _, input := range catalog.OftenChanged() {
		row("after a change of only the "+input.Name, func(c qualify.Check) bool { return c.Has(input) })
	}
	_ = w.Flush()
}
