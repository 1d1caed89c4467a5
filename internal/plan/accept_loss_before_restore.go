package plan

import (
	"fmt"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// acceptLossBeforeRestore starts no restore that may lose data without the consent
// of the user.
var acceptLossBeforeRestore = Rule{
	Name: "accept_loss_before_restore",
	Why:  "A restore loses all changes after the time of the snapshot.",
	Next: "all servers are deleted, and a new server starts with the restored data",
	Options: []string{
		"confirm the loss: set spec.acceptLossSince of the RKE2Restore to the time in the message",
		"if etcd has lost quorum and a server still runs, restore the data of the server: spec.source.newestMember",
		"delete the RKE2Restore to cancel the restore",
	},
	exempt: true,
	decide: func(v *view) (model.Decision, bool) {
		r := v.Restore
		switch {
		case r == nil || r.Started || v.restoredServer() != nil || r.LossAccepted && !r.NewestMember:
			return pass()
		case r.NewestMember && v.Etcd.Members.Known && quorum.Has(v.Etcd.Members.Value).OK:
			return wait(v.restoreWait("etcd has quorum, and the cluster needs no restore", "delete the RKE2Restore"))
		case r.NewestMember || !v.mayHaveNewerData():
			return pass()
		}
		since := r.TakenAt.UTC().Format(time.RFC3339)
		return wait(v.restoreWait(fmt.Sprintf("all changes since %s would be lost", since),
			fmt.Sprintf("set spec.acceptLossSince to %q to confirm the loss, or delete the RKE2Restore", since)))
	},
}

// mayHaveNewerData reports whether a server may have data that the snapshot does
// not contain.
func (v *view) mayHaveNewerData() bool {
	for _, m := range v.machines {
		if v.ControlPlane.Initialized && !m.HostGone() {
			return true
		}
	}
	return false
}
