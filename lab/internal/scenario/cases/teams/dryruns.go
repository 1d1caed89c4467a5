package teams

import (
	"context"
	"fmt"
	"time"

	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/management"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const dryRuns = 10

// startDryRuns returns when each dry run downloads, or says that it is queued.
func (a *troubledTeam) startDryRuns(ctx context.Context) {
	a.r.Note("starting %d dry runs of %s with a slow bucket", dryRuns, a.name)
	a.bucket = startMock(ctx, a.r, slowBucket)
	service := management.S3{Endpoint: a.bucket.address.String(), Bucket: "snapshots", AccessKey: "dummy", SecretKey: "dummy", CA: a.bucket.ca}
	harness.Create(ctx, a.operator, harness.InNamespace(a.name, restores.Credentials(service))...)
	for _, name := range remoteClusters {
		s := a.spec(name, -5)
		s.Backups = &service
		a.createWithoutServers(ctx, s, a.hanging)
	}
	for i := range dryRuns {
		cluster, spec := remoteClusters[i%len(remoteClusters)], restores.FileSource(slowFile)
		spec["clusterName"], spec["verifyOnly"] = cluster, true
		harness.Create(ctx, a.restorer, harness.InNamespace(a.name, harness.Object(harness.RestoreKind, fmt.Sprint(cluster, "-", i), spec))...)
	}
	a.canary.WaitNone(ctx, "the dry runs to download or to be queued", a.notRunning)
	a.downloads = a.bucket.held.Load()
}

// listDryRuns returns the team's restores.
func (a *troubledTeam) listDryRuns(ctx context.Context) []controlplanev1.RKE2Restore {
	list := &controlplanev1.RKE2RestoreList{}
	harness.Require(a.viewer.List(ctx, list, client.InNamespace(a.name)))
	return list.Items
}

// notRunning lists how the dry runs differ from some that download, and others that say that they are queued.
func (a *troubledTeam) notRunning(ctx context.Context) []string {
	reasons := map[string]int{}
	for _, dryRun := range a.listDryRuns(ctx) {
		reasons[conditions.GetReason(&dryRun, controlplanev1.SnapshotVerifiedCondition)]++
	}
	verifying, queued, open := reasons[controlplanev1.VerifyingReason], reasons[controlplanev1.QueuedReason], int(a.bucket.open.Load())
	if min(verifying, queued) == 0 || verifying != open || verifying+queued != dryRuns {
		return []string{fmt.Sprintf("%d downloads, and the reasons %v", open, reasons)}
	}
	return nil
}

// checkDryRuns records that the downloads from before the other team's restore still run.
func (a *troubledTeam) checkDryRuns(ctx context.Context) {
	began, open := a.bucket.held.Load(), a.bucket.open.Load()
	a.r.Check("dry runs", "the same downloads ran during the whole restore of the other team", began == a.downloads && open == began,
		"%d downloads before, %d in all, %d still run", a.downloads, began, open)
	var queued string
	for _, dryRun := range a.listDryRuns(ctx) {
		if conditions.GetReason(&dryRun, controlplanev1.SnapshotVerifiedCondition) == controlplanev1.QueuedReason {
			queued = conditions.GetMessage(&dryRun, controlplanev1.SnapshotVerifiedCondition)
		}
	}
	a.r.CheckNone("dry runs", "those without a download say that they are queued", a.notRunning(ctx), "%s", queued)
}

// deleteDryRuns records that the downloads end with their objects.
func (a *troubledTeam) deleteDryRuns(ctx context.Context) {
	a.r.Note("deleting the dry runs of %s", a.name)
	began := time.Now()
	a.restorer.must(ctx, "kubectl delete rke2restores --all --wait=false")
	err := a.r.WaitFor(ctx, "the end of the dry runs", func(ctx context.Context) (_ bool, state string, err error) {
		var left int
		err = harness.Attempt(func() { left = len(a.listDryRuns(ctx)) })
		open := a.bucket.open.Load()
		return left == 0 && open == 0, fmt.Sprintf("%d objects, %d downloads", left, open), err
	})
	a.r.Check("dry runs", "the downloads end with their objects", err == nil, "%d downloads still run", a.bucket.open.Load())
	a.r.Figure(timeline.Took("from the deletion of the dry runs to the end of their downloads", time.Since(began)))
}
