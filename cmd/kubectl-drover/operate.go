package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/internal/plugin/permission"
)

// operating adds the flags of a command that creates an object, and runs the command for
// the Cluster that the argument names.
func operating(c *cobra.Command, options *operate.Options, run func(context.Context, *operate.Operator) error) *cobra.Command {
	var a access
	a.add(c.Flags())
	c.Flags().StringVar(&options.Name, "name", "", "Name of the new object. By default, the name is generated from the Cluster and the time")
	c.Flags().BoolVar(&options.Wait, "wait", true, "Follow the progress until the end")
	c.Flags().DurationVar(&options.Timeout, "timeout", time.Hour, "Maximum time to wait for each object, 0 for no limit")
	c.Args = cobra.ExactArgs(1)
	c.RunE = func(cmd *cobra.Command, args []string) error {
		if options.Timeout < 0 {
			return fmt.Errorf("--timeout %s: must not be negative", options.Timeout)
		}
		config, key, err := a.load(args[0])
		if err != nil {
			return err
		}
		denied := &permission.Recorder{}
		inspector, err := inspect.NewSession(config, key)
		if err != nil {
			return err
		}
		config.UserAgent = inspect.UserAgent
		denied.Watch(permission.Management, config)
		var terminal io.Reader
		if isTerminal(cmd.InOrStdin()) {
			terminal = cmd.InOrStdin()
		}
		o, err := operate.New(config, key, operate.NewConsole(terminal, cmd.OutOrStdout()))
		if err != nil {
			return err
		}
		o.Inspect = inspector.CheckRotation
		err = run(cmd.Context(), o)
		return lacking(err, denied.Denied())
	}
	return c
}

func snapshotCommand() *cobra.Command {
	var options operate.Options
	var policy controlplanev1.SnapshotDeletionPolicy
	c := operating(&cobra.Command{
		Use:   "snapshot CLUSTER",
		Short: "Take a snapshot of etcd, and store the snapshot in the bucket",
		Long: `Take a snapshot of etcd, and store the snapshot in the bucket of the control plane.

The command creates an RKE2Snapshot, and prints the file, its size and its time. After an interrupt or a timeout, the
RKE2Snapshot remains, and Drover keeps trying.

Exit codes: 0 the file is in the bucket, 1 failure.`,
		Example: "  kubectl drover snapshot prod -n shop\n  kubectl drover snapshot prod --name before-1.37 --deletion-policy Delete",
		PreRunE: func(*cobra.Command, []string) error {
			if policy != controlplanev1.SnapshotRetain && policy != controlplanev1.SnapshotDelete {
				return fmt.Errorf(`--deletion-policy %q: choose "Retain" or "Delete"`, policy)
			}
			return nil
		},
	}, &options, func(ctx context.Context, o *operate.Operator) error { return o.Snapshot(ctx, options, policy) })
	c.Flags().StringVar((*string)(&policy), "deletion-policy", string(controlplanev1.SnapshotRetain), `What happens to the file if the RKE2Snapshot is deleted: "Retain" or "Delete"`)
	return c
}

func restoreCommand() *cobra.Command {
	var options operate.RestoreOptions
	var version bool
	c := operating(&cobra.Command{
		Use:   "restore CLUSTER (--snapshot NAME | --file NAME | --newest-member)",
		Short: "Replace all servers with new ones that start with restored data",
		Long: `Replace all servers with new ones that start with restored data.

The command verifies the data with a drill, shows what would be lost, and asks for the name of the Cluster. Then the
command creates an RKE2Restore, and follows the progress. Without a source, the command lists the newest RKE2Snapshots.

Before the start of the restore, an interrupt or a timeout cancels the restore. After the start, the restore goes on.

Exit codes: 0 the restore is completed or the drill of --verify-only has passed, 1 failure.`,
		Example: "  kubectl drover restore prod -n shop --snapshot before-1.37 --restore-version\n" +
			"  kubectl drover restore prod --newest-member\n  kubectl drover restore prod --file etcd-snapshot-cp-a-1765950000.zip --verify-only",
		PreRun: func(cmd *cobra.Command, _ []string) {
			if cmd.Flags().Changed("restore-version") {
				options.RestoreVersion = &version
			}
		},
	}, &options.Options, func(ctx context.Context, o *operate.Operator) error { return o.Restore(ctx, options) })
	f := c.Flags()
	f.StringVar(&options.Snapshot, "snapshot", "", "Restore the file of this RKE2Snapshot")
	f.StringVar(&options.File, "file", "", "Restore this file from the bucket and folder of the control plane")
	f.BoolVar(&options.NewestMember, "newest-member", false, "Restore the data of the etcd member with the newest data, after a loss of quorum")
	f.BoolVar(&options.VerifyOnly, "verify-only", false, "Run all checks of a restore, and change nothing")
	f.BoolVarP(&options.Yes, "yes", "y", false, "Confirm the loss without a question. Does not accept the data of another cluster")
	f.StringVar(&options.AcceptOtherCluster, "accept-other-cluster", "", "Accept the data of the other cluster with this `ID`")
	f.BoolVar(&version, "restore-version", false, "Set spec.version of the control plane to the version of the data. By default, the command asks")
	c.MarkFlagsMutuallyExclusive("snapshot", "file", "newest-member")
	return c
}
