package plan

import (
	"fmt"
	"time"

	"github.com/drover-project/drover/internal/model"
)

const (
	// RefuseImpossibleRestoreOnHost is the name of the rule below.
	RefuseImpossibleRestoreOnHost = "refuse_impossible_restore_on_host"
	// APIGrace is how long the API may be away before a restore without a bucket is refused.
	APIGrace = 30 * time.Second
)

// refuseImpossibleRestoreOnHost ends such a restore permanently. A restore that only waited would hold up all repairs,
// and would replace the data as soon as the cluster has recovered.
var refuseImpossibleRestoreOnHost = Rule{
	Name:           RefuseImpossibleRestoreOnHost,
	Activity:       Restoring,
	SubjectRunbook: model.RunbookWithoutBucket,
	Why:            "Without a bucket, the host gets its task through the API. Other servers would keep their data, and become a second cluster.",
	Next:           "the RKE2Restore is permanently refused, and rollouts and repairs go on",
	Options:        []Option{{text: "restore from a bucket, or on the host by hand (" + withoutBucket + ")"}},
	priority:       operating,
	decide: func(v *view) (model.Decision, bool) {
		r := v.Restore
		if r == nil || !r.OnHost || r.Started {
			return pass()
		}
		if why := v.cannotRestoreOnHost(); why != "" {
			return do(model.RefuseRestore{Restore: r.Name, Why: why + " (" + withoutBucket + ")"})
		}
		return pass()
	},
}

const withoutBucket = model.Manual + "operate/without-bucket.md"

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
	if len(v.staying) == 1 && kubeletReports(v.staying[0]) && v.Etcd.Members.Known {
		return model.Wait{}, false
	}
	w := v.restoreWait("the API, the kubelet or etcd of the server does not respond", "wait until the server responds, or restore by hand ("+withoutBucket+")")
	w.NeedsOperator = false
	w.Recheck = 5 * time.Second
	return w.Because(model.CauseUnreachable, model.RemedyReconnect, model.RemedyRepairServer), true
}
