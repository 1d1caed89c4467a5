package plan

import "github.com/drover-project/drover/internal/model"

// VerifyDataBeforeRestore is the name of the rule below.
const VerifyDataBeforeRestore = "verify_data_before_restore"

// verifyDataBeforeRestore deletes no server before a copy of the data is known to
// be complete and usable.
var verifyDataBeforeRestore = Rule{
	Name:           VerifyDataBeforeRestore,
	Activity:       Restoring,
	Patience:       transferPatience,
	SubjectRunbook: model.RunbookRestoreStuck,
	Why:            "A snapshot can be damaged, or belong to another token or release. The servers may hold the only other copy of the data.",
	Next:           afterConfirmation,
	Options: []Option{
		{text: "before the start, delete the RKE2Restore to cancel the restore or to choose other data: spec.source is immutable"},
		{text: "after the start, " + supersede},
		{text: "check the bucket and its credentials: spec.serverConfig.etcd.backupConfig.s3 of the control plane"},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		r := v.Restore
		if r == nil || v.restoredServer() != nil {
			return pass()
		}
		if r.OnHost && r.Started {
			return pass() // the host has checked its copy
		}
		correct, await := "correct what the message names, or delete the RKE2Restore", "wait until Drover has verified the data"
		remedies := []model.WaitRemedy{model.RemedyCorrectBlocker}
		if r.Started {
			remedies = append(remedies, model.RemedyRestore)
			correct = "correct what the message names; " + supersede
			await = await + "; " + supersede
		}
		switch {
		case r.Problem != "":
			return wait(v.restoreWait(r.Problem, correct).Because(model.CausePrerequisite, remedies...))
		case r.Copy.Known && r.Copy.Value:
			return pass()
		case r.Copy.Known:
			if !r.Started && !r.NewestMember {
				correct = "if the file is wrong, delete the RKE2Restore and create it with the right spec.source (kubectl get rke2snapshots -n " +
					v.ControlPlane.Namespace + " lists the files); if the cause is the bucket, its credentials or another object, correct that object"
			}
			return wait(v.restoreWait("the data are not verified: "+r.Copy.Reason, correct).Because(model.CausePrerequisite, remedies...))
		}
		w := v.restoreWait(r.Copy.Reason, await)
		w.NeedsOperator = false
		if wasVerified := !r.TakenAt.IsZero(); wasVerified {
			return wait(w.Because(model.CauseUnreachable, remedies...))
		}
		return wait(w.Because(model.CauseWork, remedies...))
	},
}
