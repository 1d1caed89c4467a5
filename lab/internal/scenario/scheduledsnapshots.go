package scenario

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/host/control"
)

var scheduledSnapshots = Scenario{
	Name: "scheduled-snapshots",
	Purpose: "The credentials of the bucket are in a Secret, and one S3 setting is in config.yaml.d. Scheduled snapshots arrive in " +
		"the bucket, are listed, and pass a drill.",
	setup: Setup{S3: true},
	play:  playScheduledSnapshots,
}

func playScheduledSnapshots(ctx context.Context, r *Run) {
	c := r.Create(ctx, Spec{
		Name: "scheduled", Servers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 30,
		Backups: r.keepBackups(ctx), BackupConfig: fields{"scheduleCron": "* * * * *"},
		Files: []any{fields{"path": "/etc/rancher/rke2/config.yaml.d/s3.yaml", "content": "etcd-s3-bucket-lookup-type: path\n"}},
	})
	var files []string
	folder := filepath.Join(r.dir, "management", "s3-data", c.Spec.Backups.Bucket, c.Spec.Name)
	require(r.WaitFor(ctx, "a snapshot in the bucket", func(context.Context) (_ bool, _ string, err error) {
		files, err = fs.Glob(os.DirFS(folder), "id-*-etcd-snapshot-*")
		return len(files) > 0, "none", err
	}))
	// Drover reads the bucket at its start, and then only after minutes.
	require(r.restartManager(ctx, control.StartRequest{}))
	var listed controlplanev1.RKE2Snapshot
	require(r.WaitFor(ctx, "an RKE2Snapshot of "+files[0], func(ctx context.Context) (bool, string, error) {
		list := &controlplanev1.RKE2SnapshotList{}
		err := r.Management.List(ctx, list, client.InNamespace(namespace), client.HasLabels{controlplanev1.ScheduledSnapshotLabel})
		i := slices.IndexFunc(list.Items, func(s controlplanev1.RKE2Snapshot) bool { return s.Status.File == files[0] })
		if i >= 0 {
			listed = list.Items[i]
		}
		return i >= 0, "not listed", err
	}))
	size := must(os.Stat(filepath.Join(folder, files[0]))).Size()
	r.Check("RKE2Snapshot "+listed.Name, "describes the file", listed.Status.SizeBytes == size, "%d bytes, file %d", listed.Status.SizeBytes, size)
	c.checkNewestSnapshot(ctx, listed.Status.TakenAt.Time)
	c.checkTold(ctx, controlPlaneKind, c.Spec.Name, "SnapshotRecent", "True Recent")
	drill := fileSource(files[0])
	drill["verifyOnly"] = true
	r.restore(ctx, c.Spec, "drill", drill).expectEnd(ctx, "DrillPassed")
}

// checkNewestSnapshot records that the control plane reports a snapshot that is not older than a time.
func (c *Cluster) checkNewestSnapshot(ctx context.Context, since time.Time) {
	var reported string
	err := c.r.WaitFor(ctx, "the time of the newest snapshot", func(ctx context.Context) (bool, string, error) {
		plane, err := c.plane(ctx, controlPlaneKind.Version)
		if err != nil {
			return false, "", err
		}
		reported = textAt(plane, "status", "newestSnapshot", "takenAt")
		return reported >= since.UTC().Format(time.RFC3339), reported, nil
	})
	c.r.Check("control plane", "reports the newest snapshot", err == nil, "%s", reported)
}
