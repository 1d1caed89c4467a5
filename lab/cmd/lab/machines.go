package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/labclient"
)

// onLab returns a command's function that first connects to the lab in the directory dir.
func onLab(dir *string, run func(cmd *cobra.Command, lab *labclient.Lab, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		lab, err := labclient.Attach(*dir)
		if err != nil {
			return err
		}
		return run(cmd, lab, args)
	}
}

func newMachinesCommand(dir *string) *cobra.Command {
	return &cobra.Command{
		Use:   "machines",
		Short: "List the machines of the lab",
		Args:  cobra.NoArgs,
		RunE: onLab(dir, func(cmd *cobra.Command, lab *labclient.Lab, _ []string) error {
			machines, err := lab.Machines(cmd.Context())
			if err != nil {
				return err
			}
			if len(machines) == 0 {
				_, err := fmt.Fprintln(cmd.OutOrStdout(), "The lab has no machines.")
				return err
			}
			return printMachines(cmd.OutOrStdout(), machines)
		}),
	}
}

func newMachineCommand(dir *string) *cobra.Command {
	c := &cobra.Command{Use: "machine", Short: "Simulate a failure of a machine, or run a command in a machine", Args: cobra.NoArgs}
	for fault, short := range map[control.Fault]string{
		control.Kill:   "Stop a machine immediately, as in a power failure",
		control.Boot:   "Start a killed machine again, with the same disk and address",
		control.Freeze: "Stop all processes of a machine",
		control.Thaw:   "Continue a frozen machine",
		control.Cut:    "Disconnect a machine from the network",
		control.Heal:   "Connect a machine to the network again",

		control.Readdress: "Start a killed machine again, with the same disk and another address",
	} {
		c.AddCommand(&cobra.Command{
			Use: string(fault) + " NAME", Short: short, Args: cobra.ExactArgs(1),
			RunE: onLab(dir, func(cmd *cobra.Command, lab *labclient.Lab, args []string) error {
				return lab.Disturb(cmd.Context(), args[0], fault)
			}),
		})
	}
	c.AddCommand(newExecCommand(dir))
	return c
}

func newExecCommand(dir *string) *cobra.Command {
	var stdin bool
	var timeout time.Duration
	c := &cobra.Command{
		Use:     "exec NAME COMMAND…",
		Short:   "Run a command inside a machine, and print its output at the end",
		Example: "  lab machine exec demo-abcde journalctl -u rke2-server",
		Args:    cobra.MinimumNArgs(2),
		RunE: onLab(dir, func(cmd *cobra.Command, lab *labclient.Lab, args []string) error {
			request := control.ExecRequest{Argv: args[1:]}
			if stdin {
				var err error
				if request.Stdin, err = io.ReadAll(cmd.InOrStdin()); err != nil {
					return fmt.Errorf("failed to read the input: %w", err)
				}
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
			defer cancel()
			result, err := lab.Client.Exec(ctx, args[0], request)
			if err != nil {
				return err
			}
			_, outErr := cmd.OutOrStdout().Write(result.Stdout)
			_, errErr := cmd.ErrOrStderr().Write(result.Stderr)
			if err := errors.Join(outErr, errErr); err != nil {
				return err
			}
			if result.ExitCode != 0 {
				return exitCode(result.ExitCode)
			}
			return nil
		}),
	}
	c.Flags().BoolVarP(&stdin, "stdin", "i", false, "pass the standard input to the command")
	c.Flags().DurationVar(&timeout, "timeout", time.Hour, "end the command after this time")
	// All arguments after the name belong to the command.
	c.Flags().SetInterspersed(false)
	return c
}

func newBalancerCommand(dir *string) *cobra.Command {
	c := &cobra.Command{Use: "balancer", Short: "Simulate a failure of a cluster's load balancer", Args: cobra.NoArgs}
	for fault, short := range map[control.Fault]string{
		control.Blackhole: "Accept connections without forwarding any data, as if the network lost every packet",
		control.Heal:      "Forward data again",
	} {
		var namespace string
		command := &cobra.Command{
			Use: string(fault) + " CLUSTER", Short: short, Args: cobra.ExactArgs(1),
			RunE: onLab(dir, func(cmd *cobra.Command, lab *labclient.Lab, args []string) error {
				return lab.DisturbBalancer(cmd.Context(), client.ObjectKey{Namespace: namespace, Name: args[0]}, fault)
			}),
		}
		command.Flags().StringVarP(&namespace, "namespace", "n", "default", "namespace of the cluster")
		c.AddCommand(command)
	}
	return c
}
