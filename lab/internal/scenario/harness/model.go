package harness

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/beside"
)

// followTraces checks that the model of Drover's guarantees can make every observation and decision in the traces of
// the managers. Managers without a trace are not checked.
func (r *Run) followTraces(ctx context.Context) {
	traces := r.Traces()
	if len(traces) == 0 {
		return
	}
	command, err := replayCommand()
	if err != nil {
		r.Check("model", "the traces of decisions can be followed", false, "%v", err)
		return
	}
	for _, trace := range traces {
		ok, said := r.followTrace(ctx, command, trace)
		r.Check(strings.TrimSuffix(filepath.Base(trace), "-decisions.ndjson"), "the model can do all that happened", ok, "%s", said)
	}
}

// replayCommand returns the plugin's command. A lab of `make qualify` may have only that part of the plugin, as bin/replay.
func replayCommand() ([]string, error) {
	plugin, err := beside.Program("kubectl-drover")
	if err == nil {
		return []string{plugin, "replay"}, nil
	}
	if part, partErr := beside.Program("replay"); partErr == nil {
		return []string{part}, nil
	}
	return nil, err
}

// Traces returns the paths of the decision traces in the run directory.
func (r *Run) Traces() []string {
	return Must(filepath.Glob(filepath.Join(r.Dir, "logs", "*-decisions.ndjson")))
}

// followTrace returns the output of the program: one line if the check succeeds, and otherwise the whole output.
func (r *Run) followTrace(ctx context.Context, command []string, trace string) (ok bool, said string) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	out, err := exec.CommandContext(ctx, command[0], slices.Concat(command[1:], []string{trace})...).CombinedOutput()
	var exit *exec.ExitError
	switch {
	case err == nil:
		return true, OneLine(string(out))
	case errors.As(err, &exit) && ctx.Err() == nil:
		return false, strings.TrimSpace(string(out))
	default:
		return false, fmt.Sprintf("follow %s: %v", filepath.Base(trace), errors.Join(err, ctx.Err()))
	}
}
