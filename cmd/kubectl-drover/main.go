// Command kubectl-drover is Drover's plugin for kubectl. With the plugin in the
// PATH, kubectl runs it as `kubectl drover`.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/buildinfo"
	"github.com/drover-project/drover/internal/model"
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

const rootHelp = `Inspect, back up and restore RKE2 control planes that Drover manages, and rotate their secrets.

All commands use your kubeconfig and your permissions (docs/reference/permissions.md). Only
snapshot, restore and rotate change a cluster.

The commands that reach a workload cluster have the manager's flags for timeouts. Their default of
--workload-call-timeout is longer, because their first request also opens the connection.

The keys of -o json stay the same between releases (docs/compatibility.md). Text output shortens
long messages, and shows � for a control character.

For completion in the shell, put an executable file kubectl_complete-drover into the PATH:

    #!/bin/sh
    exec kubectl-drover __complete "$@"

The manual is at ` + model.Manual

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := root().ExecuteContext(ctx)
	stop()
	if err != nil && code(err) == exitFailure {
		fmt.Fprint(os.Stderr, errorText(err))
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
	case errors.Is(err, errInProgress):
		return exitInProgress
	case errors.Is(err, errBlocked):
		return exitBlocked
	case errors.Is(err, errUnknown):
		return exitUnknown
	default:
		return exitFailure
	}
}

func root() *cobra.Command {
	c := &cobra.Command{
		Use:           "kubectl-drover",
		Short:         "Inspect, back up and restore RKE2 control planes that Drover manages, and rotate their secrets",
		Long:          rootHelp,
		Version:       buildinfo.Get().Text(),
		SilenceUsage:  true,
		SilenceErrors: true,
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl drover"},
	}
	c.AddCommand(explainCommand(), planCommand(), membersCommand(), snapshotCommand(), restoreCommand(), simulateCommand(), replayCommand(), versionCommand())
	c.AddCommand(checkCommand(), migrationCommand(), exportCommand(), rotateCommand(), statusCommand(), uiCommand())
	c.SetVersionTemplate("{{.Version}}")
	setUsage(c)
	return c
}
