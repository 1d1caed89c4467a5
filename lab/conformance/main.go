// Command conformance runs the end-to-end specs of Cluster API, unmodified, against Drover in a lab.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/lab/internal/host/runfolder"
)

// insideApplet is the first argument of the process that runs one spec. The run directory and the spec's name follow.
const insideApplet = "inside-laboratory"

func main() {
	// A closed output must not end this process before the lab.
	signal.Ignore(syscall.SIGPIPE)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	err := newCommand().ExecuteContext(ctx)
	stop()
	if err != nil {
		os.Exit(1)
	}
}

func newCommand() *cobra.Command {
	var o options
	c := &cobra.Command{
		Use:               "conformance [SPEC…]",
		Long:              "Runs end-to-end specs of Cluster API in a new lab. The default is all specs:\n  " + strings.Join(specNames(), "\n  "),
		Args:              cobra.ArbitraryArgs,
		SilenceUsage:      true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
		RunE: func(cmd *cobra.Command, names []string) error {
			if o.atOnce < 1 {
				return fmt.Errorf("--at-once must be 1 or more, not %d", o.atOnce)
			}
			chosen, err := choose(names)
			if err != nil {
				return err
			}
			return run(cmd.Context(), chosen, o)
		},
	}
	c.Flags().IntVar(&o.atOnce, "at-once", 1, "number of specs that run at the same time")
	c.Flags().BoolVar(&o.keep, "keep", false, "keep the logs also if all specs pass")
	c.AddCommand(&cobra.Command{
		Use: insideApplet, Hidden: true, Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			chosen, err := choose(args[1:])
			if err != nil {
				return err
			}
			return runSuite(cmd.Context(), runfolder.Folder(args[0]), chosen[0])
		},
	})
	return c
}

// choose returns the named specs, or all specs if there are no names.
func choose(names []string) ([]spec, error) {
	if len(names) == 0 {
		return specs, nil
	}
	var chosen []spec
	for i, name := range names {
		at := slices.Index(specNames(), name)
		if at < 0 {
			return nil, fmt.Errorf("unknown spec %q; the specs are %s", name, strings.Join(specNames(), ", "))
		}
		if !slices.Contains(names[:i], name) {
			chosen = append(chosen, specs[at])
		}
	}
	return chosen, nil
}

func specNames() (names []string) {
	for _, s := range specs {
		names = append(names, s.name)
	}
	return names
}
