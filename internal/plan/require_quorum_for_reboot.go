package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// RequireQuorumForReboot is the name of the rule that names why no server can reboot.
const RequireQuorumForReboot = "require_quorum_for_reboot"

// requireQuorumForReboot comes before the preparation, the window and the slot, so that the operator learns of the
// problem at once. keep_quorum_during_restart is the check before each reboot.
var requireQuorumForReboot = Rule{
	Name:           RequireQuorumForReboot,
	Activity:       RollingOut,
	SubjectRunbook: model.RunbookReboot,
	Why:            "With two etcd members, or with several that Drover can't see, a reboot may cost the quorum. A reboot never replaces a server.",
	Next:           "the servers reboot one after the other, and then the workers",
	Options:        []Option{{text: "use 1 or 3 replicas with access to etcd, or remove spec.rollout.rebootAfter"}},
	decide: func(v *view) (model.Decision, bool) {
		problem := v.problemOfAll()
		mustReboot := func(m *model.Machine) bool { return !m.MayHaveBooted }
		if problem == "" || !slices.ContainsFunc(v.dueAfterChanges(), mustReboot) {
			return pass()
		}
		return wait(forOperator(model.Wait{
			Message:  "no host reboots: " + problem,
			Blockers: []model.Blocker{v.controlPlaneBlocker("correct what the message names, or remove spec.rollout.rebootAfter (" + model.Manual + "operate/reboot.md)")},
		}, model.CausePrerequisite, model.RemedyChangeSpec))
	},
}
