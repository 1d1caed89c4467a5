package snapshot

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/filename"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/snapshot/bucket"
)

const recent = controlplanev1.SnapshotRecentCondition

// recency is the listing's part of a control plane's status. No decision depends on it.
type recency struct {
	// newest is nil if no snapshot is known.
	newest *controlplanev1.NewestSnapshotStatus
	// condition has no status if no snapshots are expected.
	condition metav1.Condition
}

// with adds the condition. Who has set up no bucket has not asked for backups, and gets no alarm about them.
func (r recency) with(cp *controlplanev1.RKE2ControlPlane, status metav1.ConditionStatus, reason, message string) recency {
	config := cp.Spec.ServerConfig
	isScheduled := !ptr.Deref(config.Etcd.BackupConfig.DisableAutomaticSnapshots, false) && config.ExternalDatastoreSecret == nil
	if isScheduled && !desired.KeepsSnapshotsOnHost(cp) {
		r.condition = metav1.Condition{Type: recent, Status: status, Reason: reason, Message: operation.Shorten(message)}
	}
	return r
}

// unlisted keeps the snapshot that was found last.
func unlisted(cp *controlplanev1.RKE2ControlPlane, failure error) recency {
	return recency{newest: cp.Status.NewestSnapshot}.with(cp, metav1.ConditionUnknown, controlplanev1.ListingFailedReason, cause(cp, recent, failure))
}

// judge compares the snapshots of a cluster, the newest first, with the schedule.
func judge(cp *controlplanev1.RKE2ControlPlane, own []bucket.Object, now time.Time) recency {
	var out recency
	for _, o := range own {
		// The file of a host with a wrong clock must not hide that later snapshots are missing.
		if taken := filename.TakenAt(o.Name); taken.Before(now.Add(grace)) {
			out.newest = &controlplanev1.NewestSnapshotStatus{File: o.Name, TakenAt: metav1.NewTime(taken.UTC()), OnHost: o.HostPath != ""}
			break
		}
	}
	schedule := cp.Spec.ServerConfig.Etcd.BackupConfig.ScheduleCron
	since := now
	if c := conditions.Get(cp, controlplanev1.InitializedCondition); c != nil && c.Status == metav1.ConditionTrue {
		since = c.LastTransitionTime.Time
	}
	first, err := deadline(schedule, since)
	if err != nil {
		return out.with(cp, metav1.ConditionFalse, controlplanev1.InvalidScheduleReason,
			fmt.Sprintf("RKE2 takes no snapshots, because spec.serverConfig.etcd.backupConfig.scheduleCron is not valid: %v", err))
	}
	found := "The bucket contains no snapshot of this cluster"
	if out.newest != nil {
		if next, err := deadline(schedule, out.newest.TakenAt.Time); err == nil && now.Before(next) {
			return out.with(cp, metav1.ConditionTrue, controlplanev1.SnapshotRecentReason, "")
		}
		found = "The newest snapshot in the bucket is from " + out.newest.TakenAt.Format(time.RFC3339)
	}
	if now.Before(first) {
		return out.with(cp, metav1.ConditionTrue, controlplanev1.SnapshotNotDueReason, found+", and the first scheduled snapshot is not due yet")
	}
	return out.with(cp, metav1.ConditionFalse, controlplanev1.SnapshotOverdueReason,
		found+", although a scheduled snapshot was due. Search the log of rke2-server on a server for S3 errors")
}

// publish updates the metrics, and the status if it changes. The controller of the control
// plane writes the other conditions, so the patch requires the latest version.
func (r *Reconciler) publish(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, found recency) error {
	key, latest := client.ObjectKeyFromObject(cp), cp
	show(key, found)
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		if latest == nil {
			latest = &controlplanev1.RKE2ControlPlane{}
			if err := r.Live.Get(ctx, key, latest); err != nil || latest.UID != cp.UID || latest.Generation != cp.Generation {
				return err // the change causes another listing
			}
		}
		before, updated := latest, latest.DeepCopy()
		latest = nil // a retry reads the control plane again
		updated.Status.NewestSnapshot = found.newest
		if found.condition.Status == "" {
			conditions.Delete(updated, recent)
		} else {
			conditions.Set(updated, found.condition)
		}
		if equality.Semantic.DeepEqual(before.Status.NewestSnapshot, found.newest) &&
			equality.Semantic.DeepEqual(conditions.Get(before, recent), conditions.Get(updated, recent)) {
			return nil
		}
		return r.Client.Status().Patch(ctx, updated, optimistic.From(before))
	})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("failed to update the status of the control plane: %w", err)
	}
	return nil
}

// recencyChanged notices that the controller of the control plane has written an older
// condition back, as part of the list of all conditions.
func recencyChanged(before, after *controlplanev1.RKE2ControlPlane) bool {
	return conditions.GetReason(before, recent) != conditions.GetReason(after, recent) ||
		conditions.IsTrue(before, controlplanev1.InitializedCondition) != conditions.IsTrue(after, controlplanev1.InitializedCondition)
}
