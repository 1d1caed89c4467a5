package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/plugin/rollout"
)

// longestReason keeps the reason of a hold within the messages of the status.
const longestReason = 200

// holding adds the flags that choose clusters, and runs the command for these clusters.
func holding(c *cobra.Command, run func(context.Context, *rest.Config, rollout.Holder, []client.ObjectKey) error) *cobra.Command {
	var f fleetFlags
	f.add(c.Flags())
	c.Flags().Lookup("all-namespaces").Usage = "Choose the clusters of all namespaces"
	c.Args = cobra.MaximumNArgs(1)
	c.ValidArgsFunction = cobra.NoFileCompletions
	c.Annotations = map[string]string{changesCluster: ""}
	c.RunE = func(cmd *cobra.Command, args []string) error {
		if err := f.checkChoice(args); err != nil {
			return err
		}
		config, keys, err := f.choose(cmd.Context(), args)
		if err != nil {
			return err
		}
		writer, denied, err := newWriter(config)
		if err != nil {
			return err
		}
		return lacking(run(cmd.Context(), config, rollout.Holder{Client: writer, Console: consoleOf(cmd)}, keys), denied.Denied())
	}
	return c
}

func holdCommand() *cobra.Command {
	var reason string
	c := holding(&cobra.Command{
		Use:   "hold (CLUSTER | -l SELECTOR | -A)",
		Short: "Stop a rollout before its next server, while repairs go on",
		Long: help(`Hold the rollouts of a control plane until "kubectl drover resume" (docs/operate/pause.md). Drover
begins no further server, and finishes the one that it has begun. Repairs and scaling go on.

"kubectl drover upgrade" gives the version to no further group of workers. But a hold does not stop
workers that have their version, nor a topology once the servers are upgraded: defer those workers
with the annotation topology.cluster.x-k8s.io/defer-upgrade.

The command sets the annotation hold-rollout of the control plane. Flux, Helm and a ClusterClass
keep that annotation. If the cluster is already held, the command adds its reason after a semicolon.
The cluster then stays held until each of these holds has ended.`, exitCodes(map[int]string{0: "All clusters are held.", exitFailure: "The command has failed for a cluster."})),
		Example: "  kubectl drover hold prod -n shop --reason \"checkout is slow\"\n  kubectl drover hold -A -l env=prod",
	}, func(ctx context.Context, _ *rest.Config, h rollout.Holder, keys []client.ObjectKey) error {
		if len(reason) > longestReason {
			return fmt.Errorf("--reason has %d bytes: use at most %d", len(reason), longestReason)
		}
		return h.Hold(ctx, keys, reason)
	})
	c.Flags().StringVar(&reason, "reason", "", "Text that status and explain show for the hold")
	return c
}

func resumeHelp() string {
	return help(`End the holds of a control plane, so that its rollout goes on (docs/operate/pause.md). The command
removes the annotation hold-rollout and the field spec.rollout.hold. If one of them comes from Git,
Helm or a ClusterClass, the command says what to change there. It ends no pause.

With --reason, only the holds with exactly that reason end. For several clusters, or several holds
of one cluster, the command lists the reasons and asks. Without a terminal, it does not ask.`, exitCodes(map[int]string{
		0:           "No cluster is held or paused. With --reason, no cluster is held for that reason.",
		exitFailure: "The command has failed for a cluster, or the answer was not yes.",
		exitBlocked: "Another tool has set the hold, a hold is newer than the question, or a cluster is paused.",
	}))
}

func resumeCommand() *cobra.Command {
	var r rollout.Resume
	c := holding(&cobra.Command{
		Use:     "resume (CLUSTER | -l SELECTOR | -A)",
		Short:   "End a hold",
		Long:    resumeHelp(),
		Example: "  kubectl drover resume prod -n shop\n  kubectl drover resume -A -l env=prod --reason \"checkout is slow\"",
	}, func(ctx context.Context, _ *rest.Config, h rollout.Holder, keys []client.ObjectKey) error {
		r.Holder = h
		return r.Run(ctx, keys)
	})
	c.Flags().StringVar(&r.Reason, "reason", "", "End only the holds with this reason")
	c.Flags().BoolVarP(&r.Yes, "yes", "y", false, "End the holds without a question")
	return c
}
