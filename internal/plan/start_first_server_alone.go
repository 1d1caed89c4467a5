package plan

import (
	"strings"

	"github.com/drover-project/drover/internal/model"
)

// StartFirstServerAlone is the name of the rule below.
const StartFirstServerAlone = "start_first_server_alone"

// startFirstServerAlone creates the server that starts the cluster, once.
var startFirstServerAlone = Rule{
	Name:      StartFirstServerAlone,
	Activity:  Adding,
	Runbook:   model.RunbookNoJoin,
	Why:       "Two first servers would start two separate clusters with the same name.",
	Next:      "the other servers join one after the other",
	NextAlone: "the control plane is ready when the server is healthy",
	Options: []Option{
		{text: "if the first Machine exists, read its bootstrap log (/run/cluster-api/bootstrap.log, journalctl -u rke2-server)"},
		{deletion: "delete a Machine that never comes up; another first server is created, and may get the same host"},
	},
	decide: func(v *view) (model.Decision, bool) {
		if v.ControlPlane.Initialized || len(v.staying) < len(v.machines) {
			return pass()
		}
		if len(v.staying) == 0 {
			if w, runs := v.otherServerRuns("a new first server would start a second cluster"); runs {
				return wait(w)
			}
			if w, blocked := v.missingPrerequisite(); blocked {
				return wait(w)
			}
			return do(model.CreateMachine{Purpose: model.First, FailureDomain: v.nextFailureDomain()})
		}
		for _, m := range v.differing() {
			if m.NodeName == "" && v.ControlPlane.InPlace != model.InPlaceRequire {
				return do(model.DeleteMachine{Machine: m.Name, Why: "the server never joined and differs from the spec: " + strings.Join(m.Outdated, ", ")})
			}
		}
		first := v.staying[0]
		w := v.startingWait(first, "starts the cluster")
		if held, forbidden := v.replacesNone(); forbidden && !first.UpToDate() && w.NeedsOperator {
			return wait(w, held)
		}
		return wait(w)
	},
}
