package replay

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/internal/trace"
)

// ErrBroken means that a guarantee is broken, or that the model lacks something that really happens.
var ErrBroken = errors.New("a guarantee is broken")

// followed is the replay of one control plane.
type followed struct {
	name    string
	replay  *Replay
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

// Follow replays each control plane of a trace, and prints one result for each. It ends early if interrupted returns an error.
// The error is ErrBroken if a control plane has left the model.
func Follow(name string, records *trace.Reader, budget environment.Budget, out io.Writer, interrupted func() error) error {
	planes := map[string]*followed{}
	var order []*followed
	unread := readRecords(records, out, interrupted, func(record trace.DecisionRecord) {
		plane := planes[record.UID]
		if plane == nil && record.Outcome {
			return // the beginning of the file was cut off
		}
		if plane == nil {
			plane = &followed{name: record.ControlPlane, replay: New(budget)}
			planes[record.UID] = plane
			order = append(order, plane)
		}
		if plane.ended != "" {
			return
		}
		if err := plane.next(record, records); err != nil {
			plane.ended = fmt.Sprintf("line %d: %v", records.Line(), err)
			plane.gap = IsGap(err)
		}
	})
	if err := interrupted(); err != nil {
		return err
	}
	err := summary(out, order)
	if unread != nil {
		// A missing record can look like a gap in the model.
		return fmt.Errorf("failed to replay %s: %w", name, unread)
	}
	return err
}

// readRecords calls use with each record that can be read. The error names the first line
// that is neither a record nor the incomplete line of a killed manager.
func readRecords(records *trace.Reader, out io.Writer, interrupted func() error, use func(trace.DecisionRecord)) error {
	var first error
	for skipped := 0; ; {
		record, err := records.Next()
		switch {
		case interrupted() != nil:
			return interrupted()
		case err == nil:
			use(record)
		case errors.Is(err, io.EOF) && skipped > 0:
			return fmt.Errorf("%s skipped, first %w", plural(skipped, "line"), first)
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
	if difference := Difference(r.Observation, r.Decision); difference != "" {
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
		records, match := plural(p.records, "record"), "match"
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
				plural(len(p.differences), "record"), strings.Join(p.differences, "\n  "))
		}
	}
	switch {
	case len(planes) == 0:
		return errors.New("the trace has no records")
	case gap:
		return ErrBroken
	case unseen > 0:
		return fmt.Errorf("%d of %s could not be checked", unseen, plural(len(planes), "control plane"))
	default:
		return nil
	}
}

func plural(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}
