package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// listed is the number of RKE2Snapshots that are offered for a restore.
const listed = 10

// Snapshot creates an RKE2Snapshot, and prints its file. After an interrupt or a timeout
// the RKE2Snapshot remains.
func (o *Operator) Snapshot(ctx context.Context, options Options, policy controlplanev1.SnapshotDeletionPolicy) error {
	return printableError(o.snapshot(ctx, options, policy))
}

func (o *Operator) snapshot(ctx context.Context, options Options, policy controlplanev1.SnapshotDeletionPolicy) error {
	if _, err := o.withSnapshots(ctx); err != nil {
		return err
	}
	s := &controlplanev1.RKE2Snapshot{
		ObjectMeta: o.named(cmp.Or(options.Name, o.cluster.Name+"-"+timestamp())),
		Spec:       controlplanev1.RKE2SnapshotSpec{ClusterName: o.cluster.Name, DeletionPolicy: policy},
	}
	if err := o.checkName(ctx, s); err != nil {
		return err
	}
	if err := o.create(ctx, s); err != nil {
		return err
	}
	o.console.Line("Created %s for Cluster %s.", title(s), o.cluster)
	if !options.Wait {
		o.console.Line("Watch the snapshot: %s -w", kubectl("get", s))
		return nil
	}
	s, err := follow(ctx, o, s, options.Timeout, cause, func(s *controlplanev1.RKE2Snapshot) bool { return available(s) || fileMissing(s) })
	switch {
	case errors.Is(err, errDeleted):
		return err
	case err != nil:
		return fmt.Errorf("%w; Drover keeps trying to take the snapshot: %s -w", err, kubectl("get", s))
	case fileMissing(s):
		return fmt.Errorf("the file of %s is missing: %s", title(s), cause(s))
	}
	o.console.Field("File", "%s", s.Status.File)
	o.console.Field("Size", "%s", size(s.Status.SizeBytes))
	o.console.Field("Taken", "%s", moment(s.Status.TakenAt))
	if s.Status.OnHost {
		o.console.Field("Note", "The file is only on the disk of the server, and dies with that disk.")
	}
	return nil
}

func available(s *controlplanev1.RKE2Snapshot) bool {
	return conditions.IsTrue(s, controlplanev1.SnapshotAvailableCondition)
}

func fileMissing(s *controlplanev1.RKE2Snapshot) bool {
	return conditions.GetReason(s, controlplanev1.SnapshotAvailableCondition) == controlplanev1.SnapshotFileMissingReason
}

func cause(s *controlplanev1.RKE2Snapshot) string {
	return conditions.GetMessage(s, controlplanev1.SnapshotAvailableCondition)
}

// fileOf returns the file of an RKE2Snapshot of the Cluster.
func (o *Operator) fileOf(ctx context.Context, name string) (string, error) {
	s := &controlplanev1.RKE2Snapshot{ObjectMeta: o.named(name)}
	if err := o.client.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil {
		return "", fmt.Errorf("failed to read RKE2Snapshot %s: %w", name, err)
	}
	// A move to another management cluster loses the status.
	file := cmp.Or(s.Status.File, s.Spec.File)
	switch {
	case s.Spec.ClusterName != o.cluster.Name:
		return "", fmt.Errorf("%s belongs to Cluster %s: if the file is in the bucket and folder of Cluster %s, use --file", title(s), s.Spec.ClusterName, o.cluster.Name)
	case file == "" || fileMissing(s):
		return "", fmt.Errorf("%s has no file: %s", title(s), cmp.Or(cause(s), "the snapshot is not taken yet"))
	}
	return file, nil
}

// offer prints the newest RKE2Snapshots of the Cluster.
func (o *Operator) offer(ctx context.Context) error {
	list := &controlplanev1.RKE2SnapshotList{}
	if err := o.client.List(ctx, list, client.InNamespace(o.cluster.Namespace)); err != nil {
		return fmt.Errorf("failed to list RKE2Snapshots: %w", err)
	}
	found := slices.DeleteFunc(list.Items, func(s controlplanev1.RKE2Snapshot) bool {
		return s.Spec.ClusterName != o.cluster.Name || !available(&s)
	})
	if len(found) == 0 {
		o.console.Line("Cluster %s has no available RKE2Snapshot.", o.cluster)
	}
	slices.SortStableFunc(found, func(a, b controlplanev1.RKE2Snapshot) int { return b.Status.TakenAt.Compare(a.Status.TakenAt.Time) })
	found = found[:min(len(found), listed)]
	const row, heading = "%-20s  %11s  %-*s  %s", "RKE2SNAPSHOT"
	width := len(heading)
	for _, s := range found {
		width = max(width, len(s.Name))
	}
	for i, s := range found {
		if i == 0 {
			o.console.Line(row, "TAKEN", "SIZE", width, heading, "FILE")
		}
		o.console.Line(row, moment(s.Status.TakenAt), size(s.Status.SizeBytes), width, s.Name, s.Status.File)
	}
	o.console.Line("Drover lists the snapshots every 10 minutes, so newer files may be missing here. --file also takes such a file.")
	return nil
}

// withListHint adds the command that lists the snapshots to an error about a source.
func (o *Operator) withListHint(err error) error {
	return fmt.Errorf("%w; to list the newest snapshots: kubectl drover restore %s -n %s", err, o.cluster.Name, o.cluster.Namespace)
}
