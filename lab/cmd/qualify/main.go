// Command qualify runs all checks against the product of the checkout, and stores the result. See docs/qualify.md.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/lab/internal/capacity"
)

type options struct {
	brought, shard, search string
	list, verify, again    bool
	atOnce                 int
	limit                  time.Duration
	// named is true if arguments choose the checks.
	named bool
}

func main() {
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
		Use: "qualify [GROUP | NAME | PATTERN]...",
		Long: "Runs the checks that have not passed with the inputs of this checkout, and writes docs/tested.md.\n" +
			"Call it as: make qualify QUALIFY=\"ARGUMENTS\". See docs/qualify.md.",
		SilenceUsage: true,
		RunE: func(cmd *cobra.Command, patterns []string) error {
			if o.atOnce < 1 {
				return fmt.Errorf("--at-once must be 1 or more, not %d", o.atOnce)
			}
			if cmd.Flags().Changed("for") && o.limit <= 0 {
				return fmt.Errorf("--for must be a positive duration, such as 2h, not %s", o.limit)
			}
			return o.run(cmd.Context(), patterns, cmd.OutOrStdout())
		},
	}
	f := c.Flags()
	f.StringVar(&o.brought, "brought", "", "directory with the binaries that the repository does not build; make passes BROUGHT")
	f.BoolVar(&o.list, "list", false, "print the outcome of each check and the likely duration of runs, and run none")
	f.BoolVar(&o.verify, "verify", false, "run no check, and fail unless each has passed, or is flaky for a known cause")
	f.BoolVar(&o.again, "again", false, "also run the checks that have passed")
	f.IntVar(&o.atOnce, "at-once", capacity.Labs(), "number of small labs that run at the same time")
	f.DurationVar(&o.limit, "for", 0, "begin only checks that are likely to end within this time, such as 2h")
	f.StringVar(&o.shard, "shard", "", "run one part of the checks, such as 2/8")
	f.StringVar(&o.search, "search", "", "run soak tests with these seeds instead, such as 1-40; their result stays in "+workDir)
	c.MarkFlagsMutuallyExclusive("list", "verify", "again")
	return c
}
