package snapshot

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
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
)

// Scheduled is the scenario scheduled-snapshots.
var Scheduled = harness.Scenario{
	Name: "scheduled-snapshots",
	Purpose: "The credentials of the bucket are in a Secret, and one S3 setting is in config.yaml.d. Scheduled snapshots arrive in the " +
		"bucket, are listed, and pass the dry run of a restore.",
	Setup: harness.Setup{S3: true},
	Play:  playScheduledSnapshots,
}

func playScheduledSnapshots(ctx context.Context, r *harness.Run) {
	c := r.Create(ctx, harness.Spec{
		Name: "scheduled", Servers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 30,
		Backups: restores.KeepBackups(ctx, r), BackupConfig: harness.Fields{"scheduleCron": "* * * * *"},
		Files: []any{harness.Fields{"path": "/etc/rancher/rke2/config.yaml.d/s3.yaml", "content": "etcd-s3-bucket-lookup-type: path\n"}},
	})
	var files []string
	folder := filepath.Join(r.Dir, "management", "s3-data", c.Spec.Backups.Bucket, c.Spec.Name)
	harness.Require(r.WaitFor(ctx, "a snapshot in the bucket", func(context.Context) (_ bool, _ string, err error) {
		files, err = fs.Glob(os.DirFS(folder), "id-*-etcd-snapshot-*")
		return len(files) > 0, "none", err
	}))
	// Drover reads the bucket at its start, and then only after minutes.
	harness.Require(r.RestartManager(ctx, control.StartRequest{}))
	var listed controlplanev1.RKE2Snapshot
	harness.Require(r.WaitFor(ctx, "an RKE2Snapshot of "+files[0], func(ctx context.Context) (bool, string, error) {
		list := &controlplanev1.RKE2SnapshotList{}
		err := r.Management.List(ctx, list, client.InNamespace(harness.Namespace), client.HasLabels{controlplanev1.ScheduledSnapshotLabel})
		i := slices.IndexFunc(list.Items, func(s controlplanev1.RKE2Snapshot) bool { return s.Status.File == files[0] })
		if i >= 0 {
			listed = list.Items[i]
		}
		return i >= 0, "not listed", err
	}))
	size := harness.Must(os.Stat(filepath.Join(folder, files[0]))).Size()
	r.Check("RKE2Snapshot "+listed.Name, "describes the file", listed.Status.SizeBytes == size, "%d bytes, file %d", listed.Status.SizeBytes, size)
	checkNewestSnapshot(ctx, c, listed.Status.TakenAt.Time)
	c.CheckTold(ctx, harness.ControlPlaneKind, c.Spec.Name, "SnapshotRecent", "True Recent")
	dryRun := restores.FileSource(files[0])
	dryRun["verifyOnly"] = true
	restores.Create(ctx, r, c.Spec, "drill", dryRun).ExpectEnd(ctx, "DrillPassed")
}

// checkNewestSnapshot records that the control plane reports a snapshot that is not older than a time.
func checkNewestSnapshot(ctx context.Context, c *harness.Cluster, since time.Time) {
	var reported string
	err := c.Run.WaitFor(ctx, "the time of the newest snapshot", func(ctx context.Context) (bool, string, error) {
		plane, err := c.Plane(ctx, harness.ControlPlaneKind.Version)
		if err != nil {
			return false, "", err
		}
		reported = harness.TextAt(plane, "status", "newestSnapshot", "takenAt")
		return reported >= since.UTC().Format(time.RFC3339), reported, nil
	})
	c.Run.Check("control plane", "reports the newest snapshot", err == nil, "%s", reported)
}
