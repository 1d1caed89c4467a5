package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/sim/explorer"
)

// The marks around the table.
const (
	tableBegin = "<!-- explored: begin -->\n"
	tableEnd   = "<!-- explored: end -->\n"
)

// runSet makes the explorations of docs/explored.md.
func (s *simulation) runSet(ctx context.Context, out, progress io.Writer) error {
	if s.write != "" { // fail now, and not after an hour
		if _, _, err := aroundTable(s.write); err != nil {
			return err
		}
	}
	var rows []string
	var broken []string
	for _, run := range explorer.Runs() {
		_, _ = fmt.Fprintf(progress, "==> %s, %s\n", run.Name, run.Failures)
		used := cpuTime()
		r, err := s.runAll(ctx, run, progress)
		if err != nil {
			return fmt.Errorf("%s, %s: %w", run.Name, run.Failures, err)
		}
		if r.Violation != nil {
			broken = append(broken, fmt.Sprintf("%s, %s: BROKEN %s", run.Name, run.Failures, r.Violation))
		}
		rows = append(rows, row(run, r, cpuTime()-used))
	}
	table := header + strings.Join(rows, "")
	_, _ = fmt.Fprint(out, table)
	if len(broken) > 0 {
		_, _ = fmt.Fprintln(out, strings.Join(broken, "\n"))
		return errViolation
	}
	if s.write == "" {
		return nil
	}
	return writeTable(s.write, table)
}

// runAll makes all explorations of a row and adds the results. A violation ends
// the row.
func (s *simulation) runAll(ctx context.Context, run explorer.Run, progress io.Writer) (*explorer.Result, error) {
	var sum explorer.Result
	for _, o := range run.Explorations {
		o.MaxStates = s.options.MaxStates
		o.Workers = s.options.Workers
		r, err := s.explore(ctx, o, progress)
		if err != nil {
			return nil, err
		}
		sum.Add(r)
		if r.Violation != nil {
			break
		}
	}
	return &sum, nil
}

const header = "| control plane | failures | states | transitions | time | states/s and core | bytes/state | verdict | CPU time |\n" +
	"|---|---|---:|---:|---:|---:|---:|---|---:|\n"

// row returns a line of the table. Other work on the computer changes the CPU time less than the elapsed time.
func row(run explorer.Run, r *explorer.Result, cpu time.Duration) string {
	f := r.Figures
	verdict := "all guarantees hold"
	if r.Violation != nil {
		verdict = "**broken**"
	}
	return fmt.Sprintf("| %s | %s | %d | %d | %s | %.0f | %d | %s | %s |\n",
		run.Name, run.Failures, f.States, f.Transitions,
		f.Elapsed.Round(100*time.Millisecond), perCore(f), f.Bytes/max(f.Largest, 1), verdict, cpu.Round(100*time.Millisecond))
}

// writeTable replaces the table between the marks of a file.
func writeTable(path, table string) error {
	before, after, err := aroundTable(path)
	if err != nil {
		return err
	}
	return os.WriteFile(path, []byte(before+tableBegin+"\n"+table+"\n"+tableEnd+after), 0o644)
}

// aroundTable returns the text of a file before and after the marks.
func aroundTable(path string) (before, after string, err error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return "", "", fmt.Errorf("failed to write the table: %w", err)
	}
	before, rest, ok := strings.Cut(string(content), tableBegin)
	_, after, ok2 := strings.Cut(rest, tableEnd)
	if !ok || !ok2 {
		return "", "", fmt.Errorf("failed to write the table: %s does not have the marks %q and %q", path, strings.TrimSpace(tableBegin), strings.TrimSpace(tableEnd))
	}
	return before, after, nil
}
