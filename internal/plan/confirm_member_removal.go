package plan

import "github.com/drover-project/drover/internal/model"

// ConfirmMemberRemoval is the name of the rule below.
const ConfirmMemberRemoval = "confirm_member_removal"

// confirmMemberRemoval releases the Machine when etcd's own list no longer holds
// the member. No annotation and no Node counts as proof.
var confirmMemberRemoval = Rule{
	Name:     ConfirmMemberRemoval,
	Activity: Removing,
	Runbook:  model.RunbookUnreachable,
	Why:      "If a host is deleted while etcd still lists its member, a failed voter remains.",
	Step:     Release,
	Next:     "the Machine controller deletes the infrastructure machine",
	Options:  []Option{{text: "restore the connection to etcd: a voter must respond through the workload API"}},
	decide: func(v *view) (model.Decision, bool) {
		m := v.leaver
		if v.stage != drained {
			return pass()
		}
		if v.ControlPlane.HasMembers() && !v.neverBecameAServer(m) && !v.Etcd.Members.Known {
			return wait(v.unknownMembers(m.Name, "Machine "+m.Name+" is not released"))
		}
		// The Machine controller deletes the Node only beside a Machine that stays. A Node that
		// remains keeps its pods, and keeps out a new server with the same name.
		if len(v.staying) == 0 && m.Node.Value.Exists && v.hasRoom() {
			if _, blocked := v.cannotCreate(); !blocked {
				return v.create(model.Rescue)
			}
		}
		return do(model.ReleasePreTerminateHook{Machine: m.Name})
	},
}
