package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// AcceptLossBeforeRestore is the name of the rule that waits for the confirmation of a restore.
const AcceptLossBeforeRestore = "accept_loss_before_restore"

// acceptLossBeforeRestore starts no restore that may lose data, or that brings the data of
// another cluster, without the confirmation of the user. The rule asks only when nothing else
// prevents the start, so that a confirmation takes effect at once.
var acceptLossBeforeRestore = Rule{
	Name:           AcceptLossBeforeRestore,
	Activity:       Restoring,
	SubjectRunbook: model.RunbookRestoreStuck,
	Why:            "A restore replaces the data of the cluster and can't be undone. All changes after the time of the snapshot are lost.",
	Next:           afterConfirmation,
	Options: []Option{
		{text: "confirm the restore: set the fields of the RKE2Restore that the message names"},
		{text: "delete the RKE2Restore to cancel the restore"},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		r := v.Restore
		if r == nil || r.Started {
			return pass()
		}
		if _, blocked := v.restoreBlocker(); blocked {
			return pass()
		}
		reasons, confirmations := v.missingConfirmations()
		if len(confirmations) == 0 {
			return pass()
		}
		unblock := strings.Join(confirmations, " and ") + ", or delete the RKE2Restore"
		if r.NewerSnapshot != "" && !r.LossAccepted {
			unblock += " and create another one with spec.source.file: " + r.NewerSnapshot
		}
		isFromBucket := !r.NewestMember && !r.OnHost
		memberMayHelp := isFromBucket && v.mayHaveNewerData() && !v.seenWithQuorum()
		if !r.LossAccepted && r.Supersedes == "" && memberMayHelp {
			unblock += "; if etcd has lost quorum and a server still runs, an RKE2Restore with spec.source.newestMember restores the data of the server"
		}
		if r.NewerMayBeTrial && !r.LossAccepted {
			unblock += ". " + model.TrialWarning
		}
		if warning := model.SecretsWarning(r.ChangedSecrets); warning != "" {
			unblock += ". " + warning
		}
		if r.DataVersion != "" {
			outcome := "the new servers get"
			if r.OnHost {
				outcome = "the server keeps"
			}
			reasons = append(reasons, fmt.Sprintf("the data have version %s, and %s version %s unless you set spec.restoreVersion of the RKE2Restore",
				r.DataVersion, outcome, r.NewVersion))
		}
		return wait(v.restoreWait(strings.Join(reasons, "; "), unblock).Because(model.CauseConfirmation, model.RemedyConfirmRestore))
	},
}

// missingConfirmations returns what the user has not confirmed yet, and how to confirm each.
func (v *view) missingConfirmations() (reasons, confirmations []string) {
	r := v.Restore
	// The data of a superseded restore may be newer, also if no server has them yet.
	replacesServers := !r.NewestMember && v.mayHaveNewerData()
	losesData := r.NewerSnapshot != "" || r.Supersedes != "" || replacesServers
	if losesData && !r.LossAccepted {
		since := r.TakenAt.UTC().Format(time.RFC3339)
		reason := fmt.Sprintf("all changes since %s would be lost", since)
		if r.NewerSnapshot != "" {
			reason = r.DescribeNewerSnapshot() + ", and " + reason
		}
		if r.Supersedes != "" {
			reason = fmt.Sprintf("operation %s would be superseded, and %s", r.Supersedes, reason)
		}
		confirmation := fmt.Sprintf("set spec.acceptLossSince to %q to confirm the loss", since)
		if r.UnconfirmedCluster != "" {
			reason += "; spec.acceptLossSince may be meant for an earlier Cluster, so remove an old RKE2Restore from Git"
			confirmation = fmt.Sprintf("set spec.clusterUID to %q to confirm the loss for this Cluster", r.UnconfirmedCluster)
		}
		reasons = append(reasons, reason)
		confirmations = append(confirmations, confirmation)
	}
	if r.OtherCluster != "" && !r.OtherClusterAccepted {
		reasons = append(reasons, fmt.Sprintf("the data belong to another cluster, and Cluster %s would get the CAs and tokens of that cluster", v.Cluster.Name))
		confirmations = append(confirmations, fmt.Sprintf("set spec.acceptOtherCluster to %q to confirm the other cluster", r.OtherCluster))
	}
	return reasons, confirmations
}

// mayHaveNewerData reports whether a server may have data that the snapshot does
// not contain. A first server accepts data before Drover has seen its API respond.
func (v *view) mayHaveNewerData() bool {
	return slices.ContainsFunc(v.machines, func(m *model.Machine) bool { return !m.HostGone().IsYes() })
}
