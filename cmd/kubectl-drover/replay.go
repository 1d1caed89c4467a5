package main

import (
	"bufio"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"

	"github.com/spf13/cobra"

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
	err = replay.Follow(path, trace.NewReader(file), budget, out, ctx.Err)
	switch {
	case ctx.Err() != nil:
		return errInterrupted
	case errors.Is(err, replay.ErrBroken):
		return errViolation
	}
	return err
}
