package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/plugin/operate"
)

func rotateCommand() *cobra.Command {
	var options operate.RotateOptions
	c := operating(&cobra.Command{
		Use:   "rotate CLUSTER " + strings.Join(operate.Subjects(), "|"),
		Short: "Rotate the certificates, the encryption keys or the token of a running cluster",
		Long: `Rotate the certificates, the encryption keys or the token of a running cluster. RKE2 restarts on one node at a
time, and no Machine is replaced.

The command shows what will happen, and asks for the name of the Cluster. Then the command creates an RKE2Rotation, and
follows the progress.

After an interrupt or a timeout, the rotation goes on. Run the command again to follow the same rotation, or to add
--accept-outage or --skip-snapshot.

Exit codes: 0 the rotation is completed, 1 failure.`,
		Example: "  kubectl drover rotate prod certificates -n shop\n  kubectl drover rotate prod token --yes --name token-2027",
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
			if len(args) != 1 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return operate.Subjects(), cobra.ShellCompDirectiveNoFileComp
		},
	}, &options.Options, func(ctx context.Context, o *operate.Operator) error { return o.Rotate(ctx, options) })
	c.Args = func(_ *cobra.Command, args []string) (err error) {
		if len(args) != 2 {
			return fmt.Errorf("name the Cluster and one thing to rotate: kubectl drover %s", c.Use)
		}
		if options.What, err = operate.ParseSubject(args[1]); err != nil {
			return fmt.Errorf("%w: kubectl drover %s", err, c.Use)
		}
		return nil
	}
	f := c.Flags()
	f.BoolVarP(&options.Yes, "yes", "y", false, "Confirm the restarts without a question. Does not accept an outage of several servers")
	f.BoolVar(&options.AcceptOutage, "accept-outage", false, "Accept a short outage of a control plane with several servers")
	f.BoolVar(&options.SkipSnapshot, "skip-snapshot", false, "Start without a snapshot, although the control plane has a bucket")
	return c
}
