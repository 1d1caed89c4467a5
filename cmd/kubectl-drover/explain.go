package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/inspect"
)

// explaining holds the flags of explain.
type explaining struct {
	clusterFlags
	watch bool
}

func explainHelp() string {
	return help(`Explain the state of a control plane on one screen: the current step, the waits and their blockers,
what comes next, and what you can do. The command makes the same observation as the manager, uses
the same planner, and never writes. If you may not read an object, the command lists the missing
permission, and shows what the manager has reported.

The first line says what happens, and whether you are needed. "Nothing needs you yet" means that
something is unusual, and may pass. With -o json, the command prints all facts, such as "runbook",
"needsOperator" and the "state": "settled", "in progress", "blocked" or "paused".`, termList("Lines", explain.Headings()), `Blockers:
The command looks for blockers in the management cluster and in the workload cluster:

- For a foreign hook, the annotation with its owner.
- For a drain, each remaining pod with its PodDisruptionBudget (PDB), finalizer, grace period or
  label. Pods that Cluster API does not evict are left out.
- For volumes, each VolumeAttachment with its volume, claim and storage driver.
- For the deletion of a host, the finalizers and conditions of the infrastructure machine, and
  foreign finalizers of the Machine.
- For a change in place, why the change is blocked, was reverted or has failed. During its drain,
  each remaining pod.

Expected downtime:
During a restore, the workload cluster is down until the restored server has a Node. In that time,
explain, members and plan wait 2 seconds for each request, unless you set --workload-call-timeout.
While the restore is in progress, explain prints "down as expected" instead of the connection
errors, which -o json keeps. The same applies while the only server restarts for a change in place,
until the restart is overdue.`, exitCodes(map[int]string{
		0:           "The control plane matches its spec, and all servers are healthy. There is no warning.",
		exitFailure: "The command has failed: no connection, no such cluster, or a missing permission.",
		exitInProgress: "In progress: nothing needs you yet. A drain without progress, or an action that keeps failing, gives 4 after 5 minutes. " +
			"The wait for a maintenance window or a rollout slot can last for days.",
		exitBlocked: "The first line begins with \"Needs you\": the control plane is blocked or paused, or has a warning.",
	}))
}

func explainCommand() *cobra.Command {
	e := &explaining{}
	c := e.command(&cobra.Command{
		Use:   "explain CLUSTER",
		Short: "Explain the state of a control plane on one screen",
		Long:  explainHelp(),
		Example: "  kubectl drover explain prod -n shop\n  kubectl drover explain prod --watch\n  kubectl drover explain prod -o json | jq -r .state\n" +
			"  # Wait until the control plane is settled or needs you. A warning also ends the loop.\n" +
			"  until kubectl drover explain prod -n shop >/dev/null; [ $? -ne 3 ]; do sleep 10; done",
	}, func(ctx context.Context, s *inspect.Session, out io.Writer) error {
		if e.watch {
			return e.follow(ctx, s, out)
		}
		return e.once(ctx, s, out)
	})
	c.Flags().BoolVarP(&e.watch, "watch", "w", false, "Observe every "+pause.String()+", and print changes until interrupted")
	return c
}

func (e *explaining) once(ctx context.Context, s *inspect.Session, out io.Writer) error {
	result, err := s.Explain(ctx)
	if err != nil {
		return lacking(fmt.Errorf("failed to explain the control plane: %w", err), s.Lacking())
	}
	if err := e.output.write(out, explanationWithPreviousKeys(result)); err != nil {
		return err
	}
	return outcome(result.Outcome())
}

// outcome returns the error with the exit code of a state.
func outcome(s explain.State) error {
	switch s {
	case explain.Settled:
		return nil
	case explain.InProgress:
		return errInProgress
	default:
		return errBlocked
	}
}

// pause is the time between two observations of a watch.
const pause = 2 * time.Second

// follow prints changes until the context ends, and returns the outcome of the
// last observation. On a terminal, the screen is redrawn. Elsewhere, an
// Explanation is printed when more than durations have changed. An error is
// printed once, and the observation is repeated.
func (e *explaining) follow(ctx context.Context, s *inspect.Session, out io.Writer) error {
	terminal := e.output.format == "" && isTerminal(out)
	var last error
	before := ""
	for {
		result, err := s.Explain(ctx)
		switch {
		case ctx.Err() != nil:
			return last
		case err != nil:
			last = lacking(fmt.Errorf("failed to explain the control plane: %w", err), s.Lacking())
			if text := errorText(last); text != before {
				before = text
				_, _ = io.WriteString(out, text)
			}
		default:
			last = outcome(result.Outcome())
			if now := essence(result); terminal || now != before {
				before = now
				if err := e.draw(out, result, terminal); err != nil {
					return err
				}
			}
		}
		select {
		case <-ctx.Done():
			return last
		case <-time.After(pause):
		}
	}
}

func (e *explaining) draw(out io.Writer, result explain.Explanation, terminal bool) error {
	if terminal {
		// Up to the left corner, and everything cleared.
		_, _ = io.WriteString(out, "\x1b[H\x1b[2J")
	}
	if err := e.output.write(out, explanationWithPreviousKeys(result)); err != nil {
		return err
	}
	if !terminal && e.output.format == "" {
		_, _ = io.WriteString(out, "\n")
	}
	return nil
}

// essence returns the part of an Explanation whose change is printed: without
// the time, the time of observations, and the lag of members.
func essence(e explain.Explanation) string {
	e = e.Quiet()
	e.Now = time.Time{}
	e.Waits = slices.Clone(e.Waits)
	e.UnhealthyMembers = slices.Clone(e.UnhealthyMembers)
	for i := range e.Waits {
		e.Waits[i].Blockers = slices.Clone(e.Waits[i].Blockers)
		for n := range e.Waits[i].Blockers {
			if b := &e.Waits[i].Blockers[n]; b.Kind != "Machine" && b.Kind != "Node" {
				b.Since = time.Time{}
			}
		}
	}
	for i := range e.UnhealthyMembers {
		e.UnhealthyMembers[i].Lag = 0
	}
	text, _ := json.Marshal(e)
	return string(text)
}

func isTerminal(stream any) bool {
	file, ok := stream.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	null, _ := os.Stat(os.DevNull) // a character device as well, and the input of cron jobs
	return err == nil && info.Mode()&os.ModeCharDevice != 0 && !os.SameFile(info, null)
}
