package main

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"
)

const (
	// changesCluster is the annotation of each command that writes. Such a command completes or undoes a write after a signal.
	changesCluster = "changesCluster"
	// grace is the time that any other command gets to print its result after a signal.
	grace = 2 * time.Second
)

var errInterrupted = errors.New("interrupted")

// execute runs a command until its end, or until SIGINT or SIGTERM. A read of a pipe, and some libraries, do not notice
// the end of a context. A second signal ends the program at once.
func execute(root *cobra.Command, args []string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var waits bool
	if c, _, err := root.Find(args); err == nil {
		_, waits = c.Annotations[changesCluster]
	}
	root.SetArgs(args)
	done := make(chan error, 1)
	go func() { done <- root.ExecuteContext(ctx) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		stop()
	}
	if waits {
		return <-done
	}
	select {
	case err := <-done:
		return err
	case <-time.After(grace):
		return errInterrupted
	}
}
