package plan

import "github.com/drover-project/drover/internal/model"

// RestartServer is the name of the rule below.
const RestartServer = "restart_server"

// restartServer is the last step that Drover takes. The host does the rest alone.
var restartServer = Rule{
	Name:           RestartServer,
	Activity:       Restarting,
	SubjectRunbook: model.RunbookInPlaceFails,
	Why:            "RKE2 reads its version and its configuration only when the service starts, and a host gets a new kernel only when it boots.",
	Next:           "the host applies the change, restarts RKE2 or reboots, and reports the result",
	Options:        []Option{noAction},
	priority:       essential,
	decide: func(v *view) (model.Decision, bool) {
		if m := v.announced(); m != nil {
			return do(model.RestartServer{Machine: m.Name, Purpose: m.Change.Purpose})
		}
		return pass()
	},
}
