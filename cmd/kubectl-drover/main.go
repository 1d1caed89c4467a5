// Command kubectl-drover is Drover's plugin for kubectl. With the plugin in the
// PATH, kubectl runs it as `kubectl drover`.
package main

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/buildinfo"
	"github.com/drover-project/drover/internal/input/duration"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/rollout"
)

// Errors that set an exit code. The result has already been printed.
var (
	errViolation  = errors.New("a guarantee is broken")
	errInProgress = errors.New("in progress")
	errBlocked    = errors.New("blocked: an operator has to act")
	errUnknown    = errors.New("a check is unknown")
)

// Exit codes.
const (
	exitFailure    = 1
	exitViolation  = 2
	exitInProgress = 3
	exitBlocked    = 4
	exitUnknown    = 5
)

// whoWrites returns the sentence that names the commands which change a cluster.
func whoWrites(root *cobra.Command) string {
	var names []string
	for _, c := range root.Commands() {
		if _, writes := c.Annotations[changesCluster]; writes {
			names = append(names, c.Name())
		}
	}
	last := len(names) - 1
	return fmt.Sprintf("Only %s and %s change a cluster.", strings.Join(names[:last], ", "), names[last])
}

func rootHelp(root *cobra.Command) string {
	return help("Upgrade, inspect, back up and restore RKE2 clusters that Drover manages.",
		"All commands use your kubeconfig and your permissions (docs/reference/permissions.md).\n"+whoWrites(root), conventions)
}

var conventions = `CLUSTER is the name of a Cluster or of its control plane, also as NAMESPACE/NAME. Durations may have
days, as in 1d12h. An empty value is an error. Each command with --no-wait also takes --wait=false,
and each with --dry-run also takes --verify-only, and the other way round.

The commands that reach a workload cluster have the manager's flags for timeouts. Their default of
--workload-call-timeout is longer, because their first request also opens the connection.

The keys of -o json stay the same between releases (docs/compatibility.md). Text output shortens
long messages, and shows � for a control character.

For completion in the shell, put an executable file kubectl_complete-drover into the PATH:

    #!/bin/sh
    exec kubectl-drover __complete "$@"

The manual is at ` + model.Manual

func main() {
	err := execute(root(), os.Args[1:])
	if err != nil && code(err) == exitFailure {
		fmt.Fprint(os.Stderr, fitted(os.Stderr, errorText(err)))
	}
	os.Exit(code(err))
}

// code returns the exit code for an error.
func code(err error) int {
	switch {
	case err == nil:
		return 0
	case errors.Is(err, errViolation):
		return exitViolation
	case errors.Is(err, errInProgress), errors.Is(err, rollout.ErrInProgress):
		return exitInProgress
	case errors.Is(err, errBlocked), errors.Is(err, rollout.ErrNeedsOperator):
		return exitBlocked
	case errors.Is(err, errUnknown), errors.Is(err, rollout.ErrUnknown):
		return exitUnknown
	default:
		return exitFailure
	}
}

func root() *cobra.Command {
	c := &cobra.Command{
		Use:           "kubectl-drover",
		Short:         "Upgrade, inspect, back up and restore RKE2 clusters that Drover manages",
		Version:       buildinfo.Get().Text(),
		SilenceUsage:  true,
		SilenceErrors: true,
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl drover"},
	}
	c.PersistentPreRunE = refuseEmpty
	group := func(title string, commands ...*cobra.Command) {
		c.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
		for _, command := range commands {
			command.GroupID = title
			duration.UseIn(command.Flags())
			addOtherSpellings(command.Flags())
			c.AddCommand(command)
		}
	}
	group("Upgrade", upgradeCommand(), checkCommand(), planCommand(), rebootCommand(), holdCommand(), resumeCommand())
	group("Inspect", statusCommand(), explainCommand(), membersCommand(), uiCommand())
	group("Backup and secrets", snapshotCommand(), restoreCommand(), exportCommand(), rotateCommand())
	group("Installation", doctorCommand(), migrationCommand(), versionCommand())
	group("Advanced", simulateCommand(), replayCommand())
	c.Long = rootHelp(c)
	c.SetVersionTemplate("{{.Version}}")
	setUsage(c)
	return c
}
