package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/plugin/operate"
)

func rotateHelp() string {
	return help(`Rotate the certificates, the encryption keys or the token of a running cluster. RKE2 restarts on one
node at a time, and no Machine is replaced (docs/operate/certificates.md). The command shows what
will happen, and asks for the name of the Cluster. Then it creates an RKE2Rotation, and prints the
progress.

Checks:
If the cluster is paused or unhealthy, or has another operation, the command reports that and
creates nothing. If you may read the Secrets of the Cluster, the command also checks the release,
the token and the keys. The command deletes its RKE2Rotation again if the manager finds a problem
in the step Pending, or if no manager responds for two minutes.

The hosts are checked later, in the step Prepare. If a host is blocked, the rotation waits, and so
do rollouts: correct the cause, or delete the RKE2Rotation.

Interruptions:
After Ctrl-C or a timeout, the rotation goes on. The same command then follows that rotation, unless
the Cluster is paused. You can add --accept-outage or --skip-snapshot in this way.`, exitCodes(map[int]string{
		0:           "The rotation is completed. With --wait=false, the RKE2Rotation exists.",
		exitFailure: "The command has failed, or has ended before the rotation.",
	}))
}

func rotateCommand() *cobra.Command {
	var options operate.RotateOptions
	c := operating(&cobra.Command{
		Use:     "rotate CLUSTER " + strings.Join(operate.Subjects(), "|"),
		Short:   "Rotate the certificates, the encryption keys or the token",
		Long:    rotateHelp(),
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
	f.BoolVarP(&options.Yes, "yes", "y", false, "Confirm the restarts without a question. Required without a terminal")
	f.BoolVar(&options.AcceptOutage, "accept-outage", false, "Accept a short outage of a control plane with several servers. Neither --yes nor your answer does")
	f.BoolVar(&options.SkipSnapshot, "skip-snapshot", false, "Start without a snapshot, although Drover could take one")
	return c
}
