package plan

import "github.com/drover-project/drover/internal/model"

// JoinOneServerAtATime is the name of the rule below.
const JoinOneServerAtATime = "join_one_server_at_a_time"

// joinOneServerAtATime waits for a server that is joining. An outdated or
// surplus Machine that has not joined is deleted, because the change of the spec may correct the
// cause.
var joinOneServerAtATime = Rule{
	Name:     JoinOneServerAtATime,
	Activity: Adding,
	Runbook:  model.RunbookNoJoin,
	Why:      "etcd accepts one learner at a time, and each join shows that the next one can work.",
	Next:     "once the server has joined and has a Node, the next server is created, or the server that it replaces leaves",
	Options:  []Option{checkJoiner, setSpecBack, useNoSurge},
	decide: func(v *view) (model.Decision, bool) {
		if len(v.staying) == 0 {
			return pass()
		}
		if v.membersAreUnknown() {
			return wait(v.unknownMembers("", "nothing is changed"))
		}
		m, ok := v.joining()
		if !ok {
			return pass()
		}
		if v.needNotJoin(m) {
			return v.deleteJoiner(m)
		}
		waits := []model.Wait{v.joiningWait(m, "")}
		if !m.UpToDate() && (v.ControlPlane.InPlace != model.InPlaceRequire || waits[0].NeedsOperator) {
			waits = append(waits, v.replacementHeld()...)
		}
		return wait(waits...)
	},
}
