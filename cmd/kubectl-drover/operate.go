package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plugin/operate"
)

// operating adds the flags of a command that creates an object, and runs the command for
// the Cluster that the argument names.
func operating(c *cobra.Command, options *operate.Options, run func(context.Context, *operate.Operator) error) *cobra.Command {
	var a access
	a.add(c.Flags())
	c.Flags().StringVar(&options.Name, "name", "", "Name of the new object. By default, the name is generated from the Cluster and the time")
	c.Flags().BoolVar(&options.Wait, "wait", true, "Follow the progress until the end. With --wait=false, end after the creation of the object")
	c.Flags().DurationVar(&options.Timeout, "timeout", time.Hour, "Maximum time to wait for each object, 0 for no limit")
	c.Args = cobra.ExactArgs(1)
	c.Annotations = map[string]string{changesCluster: ""}
	c.RunE = func(cmd *cobra.Command, args []string) error {
		if options.Timeout < 0 {
			return fmt.Errorf("--timeout %s: must not be negative", options.Timeout)
		}
		config, inspector, err := a.resolve(cmd.Context(), args[0])
		if err != nil {
			return err
		}
		config, denied := recorded(config)
		o, err := operate.New(config, inspector.Key, consoleOf(cmd))
		if err != nil {
			return err
		}
		o.Inspect = inspector.CheckRotation
		err = run(cmd.Context(), o)
		return lacking(err, denied.Denied())
	}
	return c
}

func snapshotHelp() string {
	return help(`Take a snapshot of etcd as a backup, and store it in the bucket of the control plane. A single
server without a bucket keeps the file on its disk (docs/operate/single-server.md). The command
creates an RKE2Snapshot, and prints the file, its size and its time. While the snapshot is pending,
the command prints the cause.

After Ctrl-C or a timeout, the RKE2Snapshot remains, and Drover keeps trying. If the API server is
unreachable, the command keeps waiting for up to two minutes.`, exitCodes(map[int]string{
		0:           "The file is stored. With --wait=false, the RKE2Snapshot is created.",
		exitFailure: "The command has failed, or has ended before the snapshot.",
	}))
}

func snapshotCommand() *cobra.Command {
	var options operate.Options
	var policy controlplanev1.SnapshotDeletionPolicy
	c := operating(&cobra.Command{
		Use:     "snapshot CLUSTER",
		Short:   "Take a snapshot of etcd as a backup",
		Long:    snapshotHelp(),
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

func restoreHelp() string {
	return help(`Replace all servers with new ones that start with restored data. All changes since the time of the
data are lost (docs/operate/restore.md). A single server without a bucket is not replaced: its host
restores a snapshot from its own disk (docs/operate/single-server.md). The command has four steps:

1. A dry run verifies the data and changes nothing. The command deletes the dry run afterwards.
2. The command shows since when changes are lost, which Machines are deleted, and the version of the
   data.
3. You type the name of the Cluster. Without a terminal, use --yes.
4. The command creates the RKE2Restore, and prints the progress.

Without a source, the command lists the newest ten RKE2Snapshots with their files. Drover lists the
snapshots every 10 minutes, but --file also takes a file that is not listed yet. Use each --name for
one restore only. With --wait=false, the command still waits for the dry run.

Interruptions:
Before the start of the restore, Ctrl-C or a timeout deletes the RKE2Restore. The command also
cancels the restore if the data differ from those of the dry run, and need another confirmation.
After the start, the restore goes on without the command. If the API server is unreachable, the
command keeps waiting for up to two minutes.`, exitCodes(map[int]string{
		0:           "The restore is completed, or the dry run of --verify-only has passed. With --wait=false, the RKE2Restore is created.",
		exitFailure: "The command has failed, or has ended before the restore.",
	}))
}

func restoreCommand() *cobra.Command {
	var options operate.RestoreOptions
	var version bool
	c := operating(&cobra.Command{
		Use:   "restore CLUSTER (--snapshot NAME | --file NAME | --newest-member)",
		Short: "Restore the data of a cluster from a backup",
		Long:  restoreHelp(),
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
	f.StringVar(&options.File, "file", "", "Restore this file from the bucket and folder of the control plane, or from the host of a single server without a bucket")
	f.BoolVar(&options.NewestMember, "newest-member", false, "Restore the data of the etcd member with the newest data, after a loss of quorum")
	f.BoolVar(&options.VerifyOnly, "verify-only", false, "Run only the dry run, and show what a restore would lose and delete")
	f.BoolVarP(&options.Yes, "yes", "y", false, "Confirm the loss without a question. Does not accept the data of another cluster")
	f.StringVar(&options.AcceptOtherCluster, "accept-other-cluster", "", "Accept the data of the other cluster with this `ID`, which the command prints. Neither --yes nor your answer accepts such data")
	f.BoolVar(&version, "restore-version", false,
		"Set spec.version to the version of the data. By default, the command asks, or keeps spec.version with --yes. Workers must not be newer than the servers")
	c.MarkFlagsMutuallyExclusive("snapshot", "file", "newest-member")
	return c
}
