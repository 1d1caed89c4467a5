package site

import (
	"context"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
)

// WorkerCertificates is the scenario worker-certificates.
var WorkerCertificates = harness.Scenario{
	Name:      "worker-certificates",
	Purpose:   "The status has the expiry of a worker's certificates. With certificatesExpiryDays, the worker gets new ones, and its pods keep running.",
	OneServer: true,
	Play:      playWorkerCertificates,
}

func playWorkerCertificates(ctx context.Context, r *harness.Run) {
	c, _ := startSingle(ctx, r, harness.Spec{Name: "expiry", Version: harness.VersionOld, InPlace: changes.RequireInPlace})
	pods, worker := c.RunWorkerPods(ctx), &c.Workers(ctx)[0]
	first := awaitExpiry(ctx, c, time.Time{})
	r.Check("status", "names the worker", first.Machine == worker.Name && first.Unknown == 0, "%s expires at %s", first.Machine, first.ExpireAt)

	r.Note("asking for more days than a certificate has")
	c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{"before": harness.Fields{"certificatesExpiryDays": 400}}})
	second := awaitExpiry(ctx, c, first.ExpireAt.Time)
	c.WaitComplete(ctx, 1, c.Spec.Version)
	c.CheckNothingLeft(ctx)
	_, faults := r.Watch(ctx, harness.ReactionTime, func(ctx context.Context) ([]string, error) { return changes.Marks(ctx, c.Cluster), nil })
	r.CheckNone(worker.Name, "has restarted once for later certificates", faults, "they expire at %s", second.ExpireAt)
	c.CheckWorkerPods(ctx, pods)
	c.End(ctx, "A worker renews its certificates")
}

func awaitExpiry(ctx context.Context, c *changes.InPlace, after time.Time) (found *controlplanev1.WorkerCertificatesStatus) {
	c.WaitNone(ctx, "a later expiry of the worker", func(ctx context.Context) []string {
		found = c.TypedPlane(ctx).Status.WorkerCertificates
		if found == nil || !found.ExpireAt.After(after) {
			return []string{harness.Text(found)}
		}
		return nil
	})
	return found
}
