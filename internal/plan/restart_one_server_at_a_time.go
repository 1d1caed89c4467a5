package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// RestartOneServerAtATime is the name of the rule below.
const RestartOneServerAtATime = "restart_one_server_at_a_time"

// restartOneServerAtATime chooses the server that restarts next. The following rules look
// only at that server.
var restartOneServerAtATime = Rule{
	Name:     RestartOneServerAtATime,
	Activity: Restarting,
	Runbook:  model.RunbookInPlaceFails,
	Why:      "Each server that restarts lowers the failure tolerance. Two at once can cost the quorum.",
	Next:     "load balancers stop sending clients to the server",
	Options:  []Option{{text: "repair the servers with unhealthy members", deletion: ", or delete their Machines"}, {text: "end the pause of a Machine that is marked as restarting"}},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		candidates := v.toChange()
		if len(candidates) == 0 || v.announced() != nil {
			return pass()
		}
		if m := v.restarting; m != nil {
			return wait(v.changeWait(m, fmt.Sprintf("Machine %s is marked as restarting, and one server restarts at a time", m.Name), "wait until the change of the Machine has ended"))
		}
		m := slices.MinFunc(candidates, v.compareRestarts)
		if w, unsafe := v.cannotRestart(m); unsafe {
			return wait(w)
		}
		// A worker can't start without its servers. Its steps count as work for a limited time.
		if worker := v.WorkerRestarts.Current; worker.Cause == model.CauseWork && v.IsHealthy(m).IsYes() {
			return wait(v.workerWait(worker))
		}
		return do(model.AnnounceRestart{Machine: m.Name})
	},
}
