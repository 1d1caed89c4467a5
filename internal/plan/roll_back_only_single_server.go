package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// RollBackOnlySingleServer is the name of the rule below.
const RollBackOnlySingleServer = "roll_back_only_single_server"

// rollBackOnlySingleServer restarts no host that may go back to its snapshot while another server shares its data. From
// the restart on, wait_for_restart lets no server join.
var rollBackOnlySingleServer = Rule{
	Name:           RollBackOnlySingleServer,
	Activity:       Restarting,
	SubjectRunbook: model.RunbookInPlaceFails,
	Why:            "A host that restores a snapshot resets etcd. Other servers would keep their data, and become a second cluster.",
	Next:           "the change is prepared again without a rollback, or the only server restarts",
	Options:        []Option{{text: "remove the other servers, or remove spec.rollout.inPlace.restoreOnFailure"}},
	priority:       essential,
	decide: func(v *view) (model.Decision, bool) {
		for _, m := range v.toChange() {
			if !mayRollBack(m) {
				continue
			}
			if v.ControlPlane.Replicas > 1 && canEnd(m) {
				return do(model.EndChange{Machine: m.Name, Outcome: model.Dropped})
			}
			if !v.isAlone() || len(v.ControlPlane.ForeignMachines) > 0 {
				return wait(forOperator(model.Wait{
					Machine:  m.Name,
					Message:  fmt.Sprintf("Machine %s does not restart: its host may restore a snapshot, and the cluster has another server", m.Name),
					Blockers: []model.Blocker{v.controlPlaneBlocker("remove the other server, or remove spec.rollout.inPlace.restoreOnFailure")},
				}, model.CausePrerequisite, model.RemedyChangeSpec))
			}
		}
		return pass()
	},
}
