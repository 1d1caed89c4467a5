package snapshot

import (
	"context"
	"errors"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/filename"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/snapshot/file"
)

// needOperator are the reasons of Available that another attempt does not change.
var needOperator = []string{controlplanev1.SnapshotFileMissingReason, controlplanev1.SnapshotInvalidNameReason, controlplanev1.SnapshotOfOtherClusterReason}

// report updates the status if it has changed. The file is empty if it was not found.
func (r *Reconciler) report(ctx context.Context, s *controlplanev1.RKE2Snapshot, o bucket.Object, failure error) error {
	c := metav1.Condition{Type: controlplanev1.SnapshotAvailableCondition, Status: metav1.ConditionTrue, Reason: controlplanev1.SnapshotAvailableReason}
	if failure != nil {
		c.Status = metav1.ConditionFalse
		c.Reason = reasonOf(failure)
		c.Message = cause(s, c.Type, failure)
	}
	return operation.Report(ctx, r.Client, s, func(s *controlplanev1.RKE2Snapshot) {
		operation.SetVerdict(s, c, slices.Contains(needOperator, c.Reason), model.SeeRunbook(model.RunbookSnapshotsMissing))
		if o.Name == "" {
			return
		}
		taken := filename.TakenAt(o.Name)
		if taken.IsZero() {
			taken = o.Modified
		}
		s.Status.File = o.Name
		s.Status.OnHost = o.HostPath != ""
		s.Status.SizeBytes = o.Size
		s.Status.TakenAt = metav1.NewTime(taken.UTC())
		s.Status.TokenHash = o.Metadata[bucket.TokenHash]
		s.Status.NodeName = o.Metadata[bucket.NodeName]
	}, c)
}

// reportQueued says why a request waits. The result of an earlier attempt stays, because it says more.
func (r *Reconciler) reportQueued(ctx context.Context, s *controlplanev1.RKE2Snapshot, why string) error {
	_, listed := s.Labels[controlplanev1.ScheduledSnapshotLabel]
	if hasResult := conditions.Has(s, controlplanev1.SnapshotAvailableCondition) && !isQueued(s); listed || hasResult {
		return nil
	}
	c := metav1.Condition{Type: controlplanev1.SnapshotAvailableCondition, Status: metav1.ConditionFalse, Reason: controlplanev1.QueuedReason, Message: why}
	return operation.Report(ctx, r.Client, s, func(s *controlplanev1.RKE2Snapshot) { operation.SetVerdict(s, c, false, "") }, c)
}

// reportQueuedDeletion says why a deletion waits. Available stays, because the file is still there, and so does the
// failure of an earlier attempt.
func (r *Reconciler) reportQueuedDeletion(ctx context.Context, s *controlplanev1.RKE2Snapshot, why string) error {
	if conditions.GetReason(s, controlplanev1.SnapshotAvailableCondition) == controlplanev1.SnapshotDeletionFailedReason {
		return nil
	}
	return operation.Report(ctx, r.Client, s, func(s *controlplanev1.RKE2Snapshot) {
		operation.SetVerdict(s, metav1.Condition{Reason: controlplanev1.QueuedReason, Message: why}, false, "")
	})
}

// reportBegun ends the report of a wait. While the first attempt runs, there is no condition Available.
func (r *Reconciler) reportBegun(ctx context.Context, s *controlplanev1.RKE2Snapshot) error {
	if !isQueued(s) {
		return nil
	}
	return operation.Report(ctx, r.Client, s, func(s *controlplanev1.RKE2Snapshot) {
		conditions.Delete(s, controlplanev1.SnapshotAvailableCondition)
		operation.SetVerdict(s, metav1.Condition{Reason: controlplanev1.SnapshotPendingReason, Message: "The request is no longer waiting, and has begun"}, false, "")
	})
}

func isQueued(s *controlplanev1.RKE2Snapshot) bool {
	return conditions.GetReason(s, controlplanev1.SnapshotAvailableCondition) == controlplanev1.QueuedReason
}

func reasonOf(failure error) string {
	switch {
	case errors.Is(failure, errDeletion):
		return controlplanev1.SnapshotDeletionFailedReason
	case errors.Is(failure, bucket.ErrNotFound):
		return controlplanev1.SnapshotFileMissingReason
	case errors.Is(failure, bucket.ErrInvalidName):
		return controlplanev1.SnapshotInvalidNameReason
	case errors.Is(failure, file.ErrDamaged):
		return controlplanev1.SnapshotFileDamagedReason
	case errors.Is(failure, errOtherCluster):
		return controlplanev1.SnapshotOfOtherClusterReason
	default:
		return controlplanev1.SnapshotPendingReason
	}
}

// cause returns the message for a failure. The last message stays if only details differ,
// such as the port of a connection: each attempt would cause a write.
func cause(object operation.Object, condition string, failure error) string {
	last, text := conditions.Get(object, condition), operation.Shorten(failure.Error())
	if last != nil && last.ObservedGeneration == object.GetGeneration() && model.Cause(last.Message, object.GetName()) == model.Cause(text, object.GetName()) {
		return last.Message
	}
	return text
}
