package main

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/lab/internal/host/runfolder"
)

func newRootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:           "lab",
		Short:         "A lab for Cluster API providers of RKE2",
		Long:          "Runs whole RKE2 clusters on this host, with real etcd, Kubernetes and Cluster API.\nDocker, images and a network are not needed. All files are in one directory.",
		SilenceUsage:  true,
		SilenceErrors: true,
		Args:          cobra.NoArgs,
	}
	var dir string
	root.PersistentFlags().StringVar(&dir, "dir", runfolder.Default, "run directory of the lab")
	root.AddCommand(
		newUpCommand(&dir), newDownCommand(&dir), newStatusCommand(&dir),
		newKubectlCommand(&dir), newMachinesCommand(&dir), newMachineCommand(&dir), newBalancerCommand(&dir), newCompatCommand(),
	)
	root.AddCommand(newManagementCommand(&dir), newShellCommand(&dir))
	root.AddCommand(scenarioCommands()...)
	root.AddCommand(deprecatedCommands()...)
	root.InitDefaultCompletionCmd()
	refuseUnknownCommands(root)
	return root
}

// refuseUnknownCommands makes groups of commands check their arguments. cobra answers any argument of a command that
// can't run with the help and with success.
func refuseUnknownCommands(c *cobra.Command) {
	if !c.Runnable() {
		c.Args, c.RunE = cobra.NoArgs, func(c *cobra.Command, _ []string) error { return c.Help() }
	}
	for _, below := range c.Commands() {
		refuseUnknownCommands(below)
	}
}

// newProgress returns a function that prints lines with the seconds since now.
func newProgress(out io.Writer) func(text string) {
	start := time.Now()
	return func(text string) { _, _ = fmt.Fprintf(out, "%6.1f s  %s\n", time.Since(start).Seconds(), text) }
}
