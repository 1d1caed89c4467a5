package main

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/replay"
	"github.com/drover-project/drover/internal/trace"
)

func replayHelp() string {
	return help(`Check a decision trace against the model of simulate. The manager writes the file with
--decision-trace (docs/decision-trace.md). This version's planner repeats each decision, and the
model must be able to make each change between two observations.

Traces of every earlier release can be read, also mixed in one file. Where another release decided
otherwise than this planner, both decisions are shown, and the check continues with the recorded
one. A line that can't be read is reported and skipped. FILE may be compressed with gzip, and "-" is
the standard input.

Each flag limits how often a fault may happen, as for simulate.`, exitCodes(map[int]string{
		0:             "The trace matches the model.",
		exitFailure:   "The command has failed, the trace is empty, a control plane could not be checked, or a line can't be read that no killed manager has left.",
		exitViolation: "A guarantee is broken, or the model lacks something that really happens.",
	}))
}

func replayCommand() *cobra.Command {
	r := &replaying{}
	c := &cobra.Command{
		Use:     "replay FILE",
		Short:   "Check a decision trace against the model of simulate",
		Long:    replayHelp(),
		Example: "  kubectl drover replay drover-decisions.ndjson",
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return r.file(cmd, args[0]) },
	}
	r.faults.add(c.Flags(), mostReplayed)
	return c
}

// mostReplayed is the maximum of each fault in a trace, which can cover years: the most that a Budget can count.
const mostReplayed = math.MaxUint8

// replaying holds the flags of replay.
type replaying struct{ faults faults }

// followed is the replay of one control plane.
type followed struct {
	name    string
	replay  *replay.Replay
	records int
	// begun is true while the outcome of the last action is missing.
	begun bool
	// differences are the decisions of other releases that today's planner would not make.
	differences []string
	ended       string
	gap         bool
}

// mostSkipped is the number of unreadable lines that are shown.
const mostSkipped = 10

// file replays a file, or the standard input.
func (r *replaying) file(cmd *cobra.Command, path string) error {
	in := cmd.InOrStdin()
	if path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return fmt.Errorf("failed to open the trace: %w", err)
		}
		defer func() { _ = file.Close() }()
		in = file
	}
	return r.run(cmd.Context(), path, in, cmd.OutOrStdout())
}

// decompressed returns the content of a file that may be compressed with gzip.
func decompressed(in io.Reader) (io.Reader, error) {
	buffered := bufio.NewReader(in)
	if magic, _ := buffered.Peek(2); string(magic) == "\x1f\x8b" {
		return gzip.NewReader(buffered)
	}
	return buffered, nil
}

func (r *replaying) run(ctx context.Context, path string, in io.Reader, out io.Writer) error {
	file, err := decompressed(in)
	if err != nil {
		return fmt.Errorf("failed to replay %s: %w", path, err)
	}
	budget, err := r.faults.budget(mostReplayed)
	if err != nil {
		return err
	}
	planes := map[string]*followed{}
	var order []*followed
	records := trace.NewReader(file)
	unread := readRecords(ctx, records, out, func(record trace.DecisionRecord) {
		plane := planes[record.UID]
		if plane == nil && record.Outcome {
			return // the beginning of the file was cut off
		}
		if plane == nil {
			plane = &followed{name: record.ControlPlane, replay: replay.New(budget)}
			planes[record.UID] = plane
			order = append(order, plane)
		}
		if plane.ended != "" {
			return
		}
		if err := plane.next(record, records); err != nil {
			plane.ended = fmt.Sprintf("line %d: %v", records.Line(), err)
			plane.gap = replay.IsGap(err)
		}
	})
	if ctx.Err() != nil {
		return errInterrupted
	}
	err = summary(out, order)
	if unread != nil {
		// A missing record can look like a gap in the model.
		return fmt.Errorf("failed to replay %s: %w", path, unread)
	}
	return err
}

// readRecords calls use with each record that can be read. The error names the first line
// that is neither a record nor the incomplete line of a killed manager.
func readRecords(ctx context.Context, records *trace.Reader, out io.Writer, use func(trace.DecisionRecord)) error {
	var first error
	for skipped := 0; ; {
		record, err := records.Next()
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err == nil:
			use(record)
		case errors.Is(err, io.EOF) && skipped > 0:
			return fmt.Errorf("%s skipped, first %w", explain.Plural(skipped, "line"), first)
		case errors.Is(err, io.EOF):
			return nil
		case errors.Is(err, trace.ErrIncomplete):
			_, _ = fmt.Fprintf(out, "line %d is incomplete and skipped, as after a killed manager\n", records.Line())
		case errors.As(err, &trace.LineError{}):
			first = cmp.Or(first, err)
			skipped++
			if skipped <= mostSkipped {
				_, _ = fmt.Fprintf(out, "skipped %v\n", err)
			}
		default:
			return err
		}
	}
}

// next follows the record that the Reader has returned last.
func (f *followed) next(r trace.DecisionRecord, from *trace.Reader) error {
	state, begun := r.Result.State, f.begun
	f.begun = state == trace.Begun
	// A refused action is tried again without a record, and the manager may be killed before the next outcome.
	mayDone, mayNot := state != trace.None, state != trace.Done
	if r.Outcome {
		if begun {
			f.replay.Outcome(mayDone, mayNot)
		}
		return nil
	}
	f.records++
	if !from.OtherRelease() {
		return f.replay.Next(r.Observation, r.Decision, mayDone, mayNot)
	}
	if difference := replay.Difference(r.Observation, r.Decision); difference != "" {
		if unused := from.Unused(); len(unused) > 0 {
			difference += "\n    the record also says: " + strings.Join(unused, "; ")
		}
		f.differences = append(f.differences, fmt.Sprintf("line %d (version %d): %s", from.Line(), from.Version(), difference))
	}
	return f.replay.NextAsRecorded(r.Observation, r.Decision, mayDone, mayNot)
}

func summary(out io.Writer, planes []*followed) error {
	slices.SortStableFunc(planes, func(a, b *followed) int { return strings.Compare(a.name, b.name) })
	unseen, gap := 0, false
	for _, p := range planes {
		records, match := explain.Plural(p.records, "record"), "match"
		if p.records == 1 {
			match = "matches"
		}
		gap = gap || p.gap
		switch {
		case p.ended != "":
			_, _ = fmt.Fprintf(out, "%s: %s, then %s\n", p.name, records, p.ended)
		case p.replay.Followed() == 0:
			unseen++
			_, _ = fmt.Fprintf(out, "%s: %s, none with a member list\n", p.name, records)
		default:
			_, _ = fmt.Fprintf(out, "%s: %s %s the model\n", p.name, records, match)
		}
		if len(p.differences) > 0 {
			_, _ = fmt.Fprintf(out, "  On %s of another release, today's planner would decide otherwise:\n  %s\n",
				explain.Plural(len(p.differences), "record"), strings.Join(p.differences, "\n  "))
		}
	}
	switch {
	case len(planes) == 0:
		return errors.New("the trace has no records")
	case gap:
		return errViolation
	case unseen > 0:
		return fmt.Errorf("%d of %s could not be checked", unseen, explain.Plural(len(planes), "control plane"))
	default:
		return nil
	}
}
