package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/check/gather"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/plugin/rollout"
	"github.com/drover-project/drover/internal/workload"
)

// upgrading holds the flags of upgrade.
type upgrading struct {
	fleetFlags
	checkFlags
	upgrade rollout.Upgrade
}

func upgradeHelp() string {
	return help(`Upgrade RKE2: first the servers, then the workers (docs/upgrade.md). The command runs the checks of
"kubectl drover check", shows what will happen, and asks. Then it sets the version, and follows the
rollout. You can't downgrade once all servers have the version.`, `The way back:
While a server still runs the previous version, the command with that version ends the upgrade. The
checks then only warn, unless admission refuses the version. If the command ends before the servers
are upgraded, it prints that command. For a Cluster with a ClusterClass, the way back turns off
Cluster API's check of the version for one write, and also sets spec.version of the control plane.

What the command writes:
The command sets spec.version of the control plane, or spec.topology.version of a Cluster with a
ClusterClass. Each MachineDeployment and MachinePool gets the annotation follow-servers with the
version, unless the topology sets its version. The manager then gives the version to one group after
the other. A group without a version, with a later one, or with follow-servers=Never is left out.
If someone else changes a version meanwhile, the command stops.

If Flux, Argo CD, Helm or another tool owns a version, the command says what to change there. Run
the command again afterwards, to follow the rollout.

Interruptions:
Ctrl-C, --timeout and --no-wait end only the command, and the servers and the workers go on. The
same command attaches again, without the checks.

To stop the rollout itself, run "kubectl drover hold". A held cluster gets the version, and waits.

If you are needed, a terminal shows the cause and keeps watching. In a pipe, the command prints a
line for each change, and ends when all remaining clusters need you. Workers need you after 5
minutes of a drain without progress, or 20 minutes in which no further worker got the version.

Many clusters:
Choose the clusters with -l or -A instead of a name. If a check fails for one cluster, no cluster
gets the version. Maintenance windows, rollout slots and waves apply as usual, and without them all
clusters begin at once.`, exitCodes(map[int]string{
		0:              "The upgrade is complete. With --no-wait, the version is set, and nothing needs you so far. With --dry-run, the upgrade can begin.",
		exitFailure:    "The command has failed, or you have not confirmed.",
		exitInProgress: "The command has ended before the upgrade, after Ctrl-C or the timeout.",
		exitBlocked:    "A check is blocked, another tool owns the version, or a cluster needs you.",
		exitUnknown:    "A check is unknown. Nothing is changed.",
	}))
}

func upgradeCommand() *cobra.Command {
	u := &upgrading{}
	c := &cobra.Command{
		Use:   "upgrade (CLUSTER | -l SELECTOR | -A) --version VERSION",
		Short: "Upgrade the servers, and then the workers",
		Long:  upgradeHelp(),
		Example: "  kubectl drover upgrade prod -n shop --version v1.36.3+rke2r1\n  kubectl drover upgrade prod --version v1.36.3+rke2r1 --dry-run\n" +
			"  kubectl drover upgrade -A -l env=test --version v1.36.3+rke2r1 --yes",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: cobra.NoFileCompletions,
		Annotations:       map[string]string{changesCluster: ""},
		RunE:              u.run,
	}
	flags := c.Flags()
	u.fleetFlags.add(flags)
	u.checkFlags.add(c)
	flags.Lookup("all-namespaces").Usage = "Choose the clusters of all namespaces"
	flags.BoolVar(&u.upgrade.DryRun, "dry-run", false, "Run the checks, show the summary, and change nothing")
	flags.BoolVarP(&u.upgrade.Yes, "yes", "y", false, "Upgrade without a question. Required without a terminal")
	flags.BoolVar(&u.upgrade.NoWait, "no-wait", false, "End when the version is set")
	flags.DurationVar(&u.upgrade.Timeout, "timeout", 0, "Maximum time to follow the rollout. By default, there is no limit")
	return c
}

func (u *upgrading) run(cmd *cobra.Command, args []string) error {
	if u.upgrade.Timeout < 0 {
		return fmt.Errorf("--timeout %s: must not be negative", u.upgrade.Timeout)
	}
	if err := errors.Join(u.checkChoice(args), u.validate()); err != nil {
		return err
	}
	ctx := workload.WithTimeouts(cmd.Context(), u.timeouts)
	config, keys, err := u.choose(ctx, args)
	if err != nil {
		return err
	}
	open := func(key client.ObjectKey) (*inspect.Session, error) { return inspect.NewSession(config, key) }
	writer, denied, err := newWriter(config)
	if err != nil {
		return err
	}
	u.upgrade.Client = writer
	u.upgrade.Console = consoleOf(cmd)
	u.upgrade.Pause = pause
	if len(keys) > 1 {
		u.upgrade.Pause = 5 * time.Second // each round lists all objects
	}
	return lacking(u.with(ctx, keys, open), denied.Denied())
}

// with upgrades clusters, whose checks read through the sessions of open.
func (u *upgrading) with(ctx context.Context, keys []client.ObjectKey, open func(client.ObjectKey) (*inspect.Session, error)) error {
	u.upgrade.Checks = u.options
	u.upgrade.Checks.AcceptsHold = true
	u.upgrade.Gather = func(ctx context.Context, keys []client.ObjectKey) []check.Facts {
		return slices.Collect(gather.Many(ctx, keys, open, u.upgrade.Checks))
	}
	return u.upgrade.Run(ctx, keys)
}
