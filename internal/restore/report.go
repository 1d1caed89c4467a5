package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/snapshot/file"
)

// state is what the status reports. An empty condition stays as it is.
type state struct {
	verified, completed metav1.Condition
	record              *record.Record
}

// needsOperator reports whether another attempt would have the same result.
func (s state) needsOperator() bool {
	return s.completed.Reason == controlplanev1.RestoreRefusedReason || s.completed.Reason == controlplanev1.RestoreSupersededReason ||
		s.verified.Reason == controlplanev1.SnapshotDamagedReason
}

// report updates the status if it has changed.
func (r *Reconciler) report(ctx context.Context, object *controlplanev1.RKE2Restore, s state) error {
	s.verified.Type = controlplanev1.SnapshotVerifiedCondition
	s.completed.Type = controlplanev1.RestoreCompletedCondition
	set := slices.DeleteFunc([]metav1.Condition{s.verified, s.completed}, func(c metav1.Condition) bool { return c.Status == "" })
	return operation.Report(ctx, r.Client, object, func(o *controlplanev1.RKE2Restore) {
		operation.SetVerdict(o, s.completed, s.needsOperator(), model.SeeRunbook(model.RunbookRestoreStuck))
		if d := s.record; d != nil && !d.TakenAt.IsZero() {
			o.Status.Snapshot = controlplanev1.RestoredSnapshot{
				TakenAt: metav1.NewTime(d.TakenAt), SizeBytes: d.SizeBytes, Revision: d.Revision, Version: d.Version, OtherCluster: d.OtherCluster, NewerSnapshot: d.NewerSnapshot,
				OnHost: d.HostPath != "",
			}
			if o.Spec.Source.NewestMember != nil && !o.Spec.VerifyOnly {
				o.Status.Snapshot.Copy = d.Copy
			}
		} else if s.verified.Status != "" && s.verified.Status != metav1.ConditionTrue {
			o.Status.Snapshot = controlplanev1.RestoredSnapshot{}
		}
	}, set...)
}

func condition(status metav1.ConditionStatus, reason, message string) metav1.Condition {
	return metav1.Condition{Status: status, Reason: reason, Message: message}
}

func pending(message string) metav1.Condition {
	return condition(metav1.ConditionFalse, controlplanev1.RestorePendingReason, message)
}

func waitingForCluster(object *controlplanev1.RKE2Restore) state {
	message := fmt.Sprintf("Waiting for Cluster %s and its RKE2ControlPlane", object.Spec.ClusterName)
	return state{verified: condition(metav1.ConditionUnknown, controlplanev1.WaitingForClusterReason, message), completed: pending(message)}
}

func queued(other string) state {
	return state{completed: pending(fmt.Sprintf("Waiting for RKE2Restore %s of the same Cluster", other))}
}

// waitingForPlace keeps the failure of an earlier attempt, which the control plane reports.
func waitingForPlace(object *controlplanev1.RKE2Restore, why string) state {
	if c := conditions.Get(object, controlplanev1.SnapshotVerifiedCondition); c != nil && c.Status == metav1.ConditionFalse {
		return state{verified: *c, completed: pending(why + ". The last attempt has failed: " + c.Message)}
	}
	return state{verified: condition(metav1.ConditionUnknown, controlplanev1.QueuedReason, why), completed: pending(why)}
}

// reportPause shows that a pause has ended the transfer, or the wait for a place. Any other status stays as it is.
func (r *Reconciler) reportPause(ctx context.Context, object *controlplanev1.RKE2Restore, paused string) error {
	reason := conditions.GetReason(object, controlplanev1.SnapshotVerifiedCondition)
	if reason != controlplanev1.VerifyingReason && reason != controlplanev1.QueuedReason {
		return nil
	}
	return r.report(ctx, object, waitingForPlace(object, "The request is queued again when "+paused+" is no longer paused"))
}

// verifyingAgain reports the failure of the last attempt until the next one ends.
func verifyingAgain(object *controlplanev1.RKE2Restore) state {
	c := conditions.Get(object, controlplanev1.SnapshotVerifiedCondition)
	return unverified(c.Reason, c.Message)
}

func verifying() state {
	return state{
		verified:  condition(metav1.ConditionUnknown, controlplanev1.VerifyingReason, "Reading the data"),
		completed: pending("Verifying the data; no server is deleted yet"),
	}
}

func failed(err error) state {
	reason := controlplanev1.VerificationFailedReason
	if errors.Is(err, file.ErrDamaged) {
		reason = controlplanev1.SnapshotDamagedReason
	}
	return unverified(reason, err.Error())
}

func unverified(reason, cause string) state {
	return state{
		verified:  condition(metav1.ConditionFalse, reason, cause),
		completed: pending("The data are not verified, and no server is deleted: " + cause),
	}
}

// progressOf reports what the control plane waits for.
func progressOf(s *scope.Scope, name string, rec *record.Record) state {
	out := state{record: rec, verified: verified(s.ControlPlane, rec), completed: pending("The data are verified")}
	if rec.Phase == record.Started {
		out.completed.Reason = controlplanev1.RestoreInProgressReason
		out.completed.Message = "Servers are being replaced"
		if rec.HostPath != "" {
			out.completed.Message = "The server restores the data"
		}
	}
	current, waits := s.Operation, s.ControlPlane.Status.Waits
	isCurrent := current.Is(record.Restores) && current.Name == name && current.Phase() == rec.Phase
	switch {
	case current != nil && current.Supersedes.Is(record.Restores) && current.Supersedes.Name == name:
		out.completed.Message = fmt.Sprintf("Waiting for RKE2Restore %s, which supersedes this restore. To continue this restore, delete RKE2Restore %[1]s", current.Name)
	case isCurrent && len(waits) > 0 && !isOver(waits[0], rec):
		out.completed.Message += ": " + waits[0].Message
		if w := waits[0]; w.NeedsOperator && len(w.Blockers) > 0 && w.Blockers[0].Unblock != "" {
			out.completed.Message += "; " + w.Blockers[0].Unblock
		}
		if url := waits[0].Runbook; url != "" {
			out.completed.Message += model.SeeRunbook(url)
		}
	}
	return out
}

// isOver reports whether the record shows that a wait of the control plane has ended. The status of the control plane
// is updated later than the record: for example, it can still wait for the confirmation of a restore that has started.
func isOver(w controlplanev1.Wait, rec *record.Record) bool {
	verifies := w.Rule == plan.VerifyDataBeforeRestore && model.WaitCause(w.Cause) == model.CauseWork
	return verifies || (rec.Phase == record.Started && w.Rule == plan.AcceptLossBeforeRestore)
}

func ended(rec *record.Record) state {
	switch rec.Phase {
	case record.Completed:
		var note string
		if len(rec.ChangedSecrets) > 0 {
			note = "The restore has changed these Secrets: " + strings.Join(rec.ChangedSecrets, ", ") + ". If Git or Vault writes one of them, store the restored value there"
		}
		return state{
			record:    rec,
			verified:  condition(metav1.ConditionTrue, controlplanev1.SnapshotVerifiedReason, note),
			completed: condition(metav1.ConditionTrue, controlplanev1.RestoreCompletedReason, ""),
		}
	case record.Superseded:
		return state{completed: condition(metav1.ConditionFalse, controlplanev1.RestoreSupersededReason, "Another restore has replaced this restore")}
	default:
		out := state{completed: condition(metav1.ConditionFalse, controlplanev1.RestoreRefusedReason,
			cmp.Or(rec.Why, "A restore of this name was refused before. To restore, create an RKE2Restore with another name"))}
		if rec.TakenAt.IsZero() {
			out.verified = out.completed
		}
		return out
	}
}

// dryRunResult returns the state after a dry run. The record is nil if the data are not verified.
func dryRunResult(s *scope.Scope, rec *record.Record, reason string, problem model.Wait) state {
	out := state{record: rec, verified: verified(s.ControlPlane, rec), completed: condition(metav1.ConditionFalse, reason, problem.Message)}
	if rec == nil {
		out.verified = condition(metav1.ConditionFalse, controlplanev1.VerificationFailedReason, problem.Message)
	}
	if len(problem.Blockers) > 0 && problem.Blockers[0].Kind != string(model.RestoreOperation) {
		out.completed.Message += "; " + problem.Blockers[0].Unblock
	}
	if reason == controlplanev1.RestoreDrillPassedReason {
		out.completed = condition(metav1.ConditionTrue, reason, "All checks have passed, and nothing was changed")
	}
	return out
}

// verified warns about workers that can't reach the new servers, and about Secrets that change. The record may be nil.
func verified(cp *controlplanev1.RKE2ControlPlane, rec *record.Record) metav1.Condition {
	var warnings []string
	method := cp.Spec.RegistrationMethodOrDefault()
	hasFixedAddress := method == controlplanev1.RegistrationControlPlaneEndpoint || method == controlplanev1.RegistrationAddress
	if keepsServer := rec != nil && rec.HostPath != ""; !hasFixedAddress && !keepsServer {
		warnings = append(warnings, fmt.Sprintf("With registrationMethod %s, workers know only the addresses of the previous servers: replace the workers after the restore", method))
	}
	if rec != nil && NewerMayBeTrial(cp, rec) {
		warnings = append(warnings, model.TrialWarning)
	}
	if rec != nil && len(rec.ChangedSecrets) > 0 {
		warnings = append(warnings, model.SecretsWarning(rec.ChangedSecrets))
	}
	return condition(metav1.ConditionTrue, controlplanev1.SnapshotVerifiedReason, strings.Join(warnings, ". "))
}
