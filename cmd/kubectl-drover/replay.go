package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/replay"
	"github.com/drover-project/drover/internal/trace"
)

func replayCommand() *cobra.Command {
	r := &replaying{}
	c := &cobra.Command{
		Use:   "replay FILE",
		Short: "Check a decision trace against the model of simulate",
		Long: `Check a decision trace against the model of simulate.

The manager writes the file with --decision-trace (docs/decision-trace.md). This version's planner repeats each decision, and
the model of "kubectl drover simulate" must be able to make each change between two observations. Otherwise the model lacks
something that really happens, and the exit code is 2.`,
		Example: "  kubectl drover replay drover-decisions.ndjson",
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return r.run(args[0], cmd.OutOrStdout()) },
	}
	r.faults.add(c.Flags(), mostReplayed)
	return c
}

// mostReplayed is the maximum of each fault in a trace.
const mostReplayed = 7

// replaying holds the flags of replay.
type replaying struct{ faults faults }

// followed is the replay of one control plane.
type followed struct {
	name    string
	replay  *replay.Replay
	records int
	ended   string
}

func (r *replaying) run(path string, out io.Writer) error {
	file, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("failed to open the trace: %w", err)
	}
	defer func() { _ = file.Close() }()
	budget, err := r.faults.budget(mostReplayed)
	if err != nil {
		return err
	}
	planes := map[string]*followed{}
	var order []*followed
	gaps := 0
	records := trace.NewReader(file)
	for {
		record, err := records.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if errors.Is(err, trace.ErrIncomplete) {
			_, _ = fmt.Fprintf(out, "line %d is incomplete and skipped, as after a killed manager\n", records.Line())
			continue
		}
		if err != nil {
			return fmt.Errorf("failed to replay %s: %w", path, err)
		}
		plane := planes[record.UID]
		if plane == nil {
			plane = &followed{name: record.ControlPlane, replay: replay.New(budget)}
			planes[record.UID] = plane
			order = append(order, plane)
		}
		if plane.ended != "" {
			continue
		}
		if !record.Outcome {
			plane.records++
		}
		if err := plane.next(record); err != nil {
			plane.ended = fmt.Sprintf("line %d: %v", records.Line(), err)
			if replay.IsGap(err) {
				gaps++
			}
		}
	}
	return summary(out, order, gaps)
}

func (f *followed) next(r trace.Record) error {
	state := r.Result.State
	mayDone, mayNot := state == trace.Done || state == trace.Failed || state == trace.Begun, state != trace.Done
	if r.Outcome {
		f.replay.Outcome(mayDone, mayNot)
		return nil
	}
	return f.replay.Next(r.Snapshot, r.Decision, mayDone, mayNot)
}

func summary(out io.Writer, planes []*followed, gaps int) error {
	slices.SortFunc(planes, func(a, b *followed) int { return strings.Compare(a.name, b.name) })
	unseen := 0
	for _, p := range planes {
		records, match := explain.Plural(p.records, "record"), "match"
		if p.records == 1 {
			match = "matches"
		}
		if p.ended == "" && p.replay.Followed() == 0 {
			unseen++
			_, _ = fmt.Fprintf(out, "%s: %s, none with a member list\n", p.name, records)
			continue
		}
		if p.ended == "" {
			_, _ = fmt.Fprintf(out, "%s: %s %s the model\n", p.name, records, match)
			continue
		}
		_, _ = fmt.Fprintf(out, "%s: %s, then %s\n", p.name, records, p.ended)
	}
	if len(planes) == 0 {
		_, _ = fmt.Fprintln(out, "the trace has no records")
	}
	switch {
	case gaps > 0:
		return errViolation
	case unseen > 0:
		return fmt.Errorf("%d of %s could not be checked", unseen, explain.Plural(len(planes), "control plane"))
	default:
		return nil
	}
}
