package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// PrepareRotationOnAllServers is the name of the rule below.
const PrepareRotationOnAllServers = "prepare_rotation_on_all_servers"

// prepareRotationOnAllServers ends the preparation of a round. Earlier rules have prepared the hosts.
var prepareRotationOnAllServers = Rule{
	Name:           PrepareRotationOnAllServers,
	Activity:       Rotating,
	SubjectRunbook: model.RunbookRotationStuck,
	Why:            "A server that joins, leaves or is down during a round may miss the new key or token.",
	Next:           "one server changes the key or the token, then all servers restart",
	Options: []Option{
		{text: "repair the server that the message names", deletion: ", or delete its Machine"},
		{text: "before the start, delete the RKE2Rotation to cancel the rotation"},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		if !v.inStep(model.RotationPrepare) {
			return pass()
		}
		r := v.Rotation
		w, held := v.unsettled()
		if !held {
			w, held = v.cannotBeginRound() // the workers or the number of servers may have changed
		}
		switch {
		case held:
			w.Message = fmt.Sprintf("round %d of rotation %s does not begin: %s", r.Round+1, r.Name, w.Message)
			return wait(w)
		case r.Call() == model.NoCall:
			return v.advance(model.RotationRestart, r.Round)
		default:
			return v.advance(model.RotationCall, r.Round)
		}
	},
}
