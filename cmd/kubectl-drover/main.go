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

// exitCodes describes the exit codes of the commands about a cluster.
const exitCodes = `Exit codes: 0 the control plane matches the spec, 1 failure, 3 in progress, 4 blocked or paused: an operator has to act.`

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
		Version:       buildinfo.Get().Text(),
		SilenceUsage:  true,
		SilenceErrors: true,
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl drover"},
	}
	c.AddCommand(explainCommand(), planCommand(), membersCommand(), snapshotCommand(), restoreCommand(), simulateCommand(), replayCommand(), versionCommand())
	c.AddCommand(checkCommand(), exportCommand(), rotateCommand(), statusCommand(), uiCommand())
	c.SetVersionTemplate("{{.Version}}")
	return c
}
