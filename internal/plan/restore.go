package plan

import (
	"fmt"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// APIGrace is how long the API may be away before a restore without a bucket is refused.
const APIGrace = 30 * time.Second

var withoutBucket = model.Manual + "operate/without-bucket.md"

// cannotRestoreOnHost returns the cause of a refusal with the way that works, empty for none.
func (v *view) cannotRestoreOnHost() string {
	const useBucket = "copy the snapshot to a bucket, set spec.serverConfig.etcd.backupConfig.s3 of the control plane, and create an RKE2Restore with another name"
	servers := max(v.ControlPlane.Replicas, len(v.machines)+len(v.ControlPlane.ForeignMachines), len(v.Etcd.Members.Value))
	switch {
	case servers > 1:
		return fmt.Sprintf("without a bucket, Drover restores only a single server, and the cluster has %d: %s", servers, useBucket)
	case len(v.staying) == 0:
		return "without a bucket, Drover restores only a server that stays, and its Machine is deleted: " + useBucket
	case v.Restore.OtherCluster != "":
		return "the data belong to another cluster, and need a new server: " + useBucket
	case v.Restore.WithoutAPIFor >= APIGrace && !v.staying[0].MayBeDownForRestart():
		return "without a bucket, a restore needs the API of the cluster, which does not respond: restore the snapshot on the host by hand, or " + useBucket
	default:
		return ""
	}
}

// lacksOnlyServer returns a wait unless the only server is known to run tasks, and to be etcd's only member.
func (v *view) lacksOnlyServer() (model.Wait, bool) {
	if len(v.staying) == 1 && v.staying[0].KubeletReports().IsYes() && v.Etcd.Members.Known {
		return model.Wait{}, false
	}
	w := v.restoreWait("the API, the kubelet or etcd of the server does not respond", "wait until the server responds, or restore by hand ("+withoutBucket+")")
	w.NeedsOperator = false
	w.Recheck = 5 * time.Second
	return w.Because(model.CauseUnreachable, model.RemedyReconnect, model.RemedyRepairServer), true
}

// needless returns why the restore of a member would lose data, and what to do after the
// refusal. Both are empty if nothing shows such a loss.
func (v *view) needless() (cause, advice string) {
	var seen model.Survivors
	if r := v.Restore; r.Survivors != nil && r.Survivors.Known {
		seen = r.Survivors.Value
	}
	switch {
	case seen.WithLeader != "" || v.seenWithQuorum():
		return "etcd has quorum, and the cluster needs no restore", "for a later outage, create an RKE2Restore with another name"
	case seen.Ahead != "":
		return "the etcd member on Node " + seen.Ahead + " has newer data than the copy", "create an RKE2Restore with another name"
	default:
		return "", ""
	}
}

func (v *view) seenWithQuorum() bool {
	return v.Etcd.Members.Known && quorum.Has(v.Etcd.Members.Value).OK
}

// cannotCreateRestored returns what prevents the creation of the restored server when the
// previous servers are gone.
func (v *view) cannotCreateRestored() (model.Wait, bool) {
	if w, runs := v.otherServerRuns("a server with the restored data would start a second cluster"); runs {
		return w, true
	}
	if len(v.machines) == 0 && v.WorkloadObserved() {
		return v.restoreWait("a server still responds at the endpoint "+v.Cluster.Endpoint+" although no Machine exists",
			"stop the server: two clusters would have the same endpoint"), true
	}
	return v.missingPrerequisite()
}

const afterConfirmation = "all servers are deleted, and a new server starts with the restored data; without a bucket, the only server restores the data itself"

// lastResort is the advice for a server that may still have the newest data.
var lastResort = "only if no repair works, restore a snapshot, which loses all later changes (" + model.Manual + "operate/restore.md)"

// supersede is the way out of a started restore. The deletion of its RKE2Restore ends nothing.
const supersede = "if the restore can't finish, create another RKE2Restore, which supersedes this one"

// restoreWait is a wait of the restore that needs an operator.
func (v *view) restoreWait(reason, unblock string) model.Wait {
	if isNew := !v.ControlPlane.Initialized && len(v.machines) == 0; isNew && !v.Restore.Started {
		unblock += " (create the next RKE2Restore before you delete this one, or an empty cluster starts)"
	}
	return model.Wait{
		Cause: model.CausePrerequisite, Remedies: []model.WaitRemedy{model.RemedyCorrectBlocker},
		Message:       fmt.Sprintf("restore %s of %s: %s", v.Restore.Name, v.Restore.Source, reason),
		Blockers:      []model.Blocker{{Kind: "RKE2Restore", Name: v.Restore.Name, Unblock: unblock}},
		NeedsOperator: true,
		Recheck:       later,
	}
}

// restoredServer returns the Machine that starts with the restored data, nil for
// none.
func (v *view) restoredServer() *model.Machine {
	for _, m := range v.machines {
		if m.Restored {
			return m
		}
	}
	return nil
}
