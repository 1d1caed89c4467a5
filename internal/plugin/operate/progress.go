package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func reason(r *controlplanev1.RKE2Restore) string {
	return conditions.GetReason(r, controlplanev1.RestoreCompletedCondition)
}

func progress(r *controlplanev1.RKE2Restore) string {
	return conditions.GetMessage(r, controlplanev1.RestoreCompletedCondition)
}

// endedInVain reports whether a restore was refused or superseded.
func endedInVain(r *controlplanev1.RKE2Restore) bool { return ended(r) && !completed(r) }

func inProgress(r *controlplanev1.RKE2Restore) bool {
	return reason(r) == controlplanev1.RestoreInProgressReason
}

func completed(r *controlplanev1.RKE2Restore) bool {
	return conditions.IsTrue(r, controlplanev1.RestoreCompletedCondition)
}

func ended(r *controlplanev1.RKE2Restore) bool {
	return completed(r) || reason(r) == controlplanev1.RestoreRefusedReason || reason(r) == controlplanev1.RestoreSupersededReason
}

func unverified(r *controlplanev1.RKE2Restore) bool {
	return conditions.IsFalse(r, controlplanev1.SnapshotVerifiedCondition)
}

// dryRun follows a dry run to its end, and deletes it. An error means that the dry run
// has not passed, or still exists.
func (o *Operator) dryRun(ctx context.Context, r *controlplanev1.RKE2Restore, cp *controlplanev1.RKE2ControlPlane, options RestoreOptions) (*controlplanev1.RKE2Restore, error) {
	failed := func(r *controlplanev1.RKE2Restore) bool { return endedInVain(r) || unverified(r) }
	r, err := follow(ctx, o, r, options.Timeout, silentIf(failed, progress), func(r *controlplanev1.RKE2Restore) bool { return completed(r) || failed(r) })
	switch {
	case err != nil, completed(r) && reason(r) == controlplanev1.RestoreDrillPassedReason:
	case unverified(r):
		c := conditions.Get(r, controlplanev1.SnapshotVerifiedCondition)
		err = fmt.Errorf("the dry run has failed (%s): %s", c.Reason, c.Message)
		if r.Spec.Source.File != "" {
			err = o.withListHint(err)
		}
	default:
		err = fmt.Errorf("the dry run has failed (%s): %s", reason(r), progress(r))
		if data := r.Status.Snapshot; options.RestoreVersion == nil && otherVersion(data, cp) {
			err = fmt.Errorf("%w; to restore the version %s of the data as well, use --restore-version", err, data.Version)
		}
	}
	if failure := o.remove(ctx, r); failure != nil {
		return r, join(err, fmt.Errorf("failed to delete the dry run: %w; delete the dry run: %s", failure, kubectl("delete", r)))
	}
	return r, err
}

// followRestore follows a restore to its end. If the wait ends earlier, followRestore
// cancels a restore that has not started.
func (o *Operator) followRestore(ctx context.Context, r *controlplanev1.RKE2Restore, confirmed controlplanev1.RestoredSnapshot, cp *controlplanev1.RKE2ControlPlane, timeout time.Duration) error {
	r, err := follow(ctx, o, r, timeout, silentIf(endedInVain, progress), func(r *controlplanev1.RKE2Restore) bool {
		if ended(r) {
			return true
		}
		return !inProgress(r) && unconfirmed(r, confirmed) != nil
	})
	if !ended(r) {
		var outcome error
		why := cmp.Or(err, unconfirmed(r, confirmed))
		r, outcome = o.cancel(ctx, r, cp)
		if !ended(r) {
			return join(why, outcome)
		}
	}
	if !completed(r) {
		return endedError(r, reason(r), progress(r))
	}
	if err := unconfirmed(r, confirmed); err != nil {
		o.console.Field("Warning", "The restore has started without further confirmation, but %s.", err)
	}
	o.console.Line("%s is completed. Cluster %s has the data of %s.", title(r), o.cluster, moment(r.Status.Snapshot.TakenAt))
	return nil
}

// cancel deletes an RKE2Restore that has neither started nor ended. The results are the
// last state, and what the user has to know.
func (o *Operator) cancel(ctx context.Context, r *controlplanev1.RKE2Restore, cp *controlplanev1.RKE2ControlPlane) (*controlplanev1.RKE2Restore, error) {
	started, deleted := inProgress(r), false
	err := o.cleanUp(ctx, func(ctx context.Context) (err error) {
		for !started {
			r, err = reread(ctx, o, r)
			deleted = errors.Is(err, errDeleted)
			if err != nil && !deleted {
				return err
			}
			// The control plane shows the start earlier than the status, and also after a
			// deletion. So the loop looks again after the deletion.
			now := blank(cp)
			if err := o.client.Get(ctx, client.ObjectKeyFromObject(cp), now); client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("failed to read %s: %w", title(cp), err)
			}
			started = inProgress(r) || now.Annotations[controlplanev1.RestoreAnnotation] == r.Name
			if started || deleted || ended(r) {
				break
			}
			if err := o.client.Delete(ctx, r, client.Preconditions{UID: &r.UID, ResourceVersion: &r.ResourceVersion}); client.IgnoreNotFound(err) != nil {
				return err
			}
		}
		return nil
	})
	switch {
	case started:
		return r, o.startedError("restore")
	case err != nil && deleted:
		return r, fmt.Errorf("%s is deleted, but may have started: %w; check: %s --watch", title(r), err, o.explainCommand())
	case err != nil:
		return r, fmt.Errorf("failed to cancel the restore: %w; the restore may still start, and stops all repairs; to cancel: %s", err, kubectl("delete", r))
	default:
		return r, canceledError("restore")
	}
}
