package verdict

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// workerWaits returns a warning for each unreachable worker that knows no server that stays. The planner does not wait
// for such a worker, because the worker may be gone permanently, and its Machine can be replaced.
func (j *judge) workerWaits() []model.Wait {
	if !j.shouldServe() {
		return nil
	}
	var out []model.Wait
	for _, worker := range j.s.StrandedWorkers {
		if slices.ContainsFunc(worker.Knows, j.stays) {
			continue
		}
		message := fmt.Sprintf("worker Machine %s is unreachable and knows no existing server: the worker joined at %s, "+
			"and all servers were replaced or got another address after its last report", worker.Machine, worker.JoinedAt)
		unblock := "delete the worker Machine"
		if worker.JoinURL != "" {
			unblock += ", or set `server: " + worker.JoinURL + "` on its host and restart rke2-agent"
		}
		if len(worker.Knows) > 0 {
			message = fmt.Sprintf("worker Machine %s is unreachable and knows only servers that are about to leave (%s): "+
				"afterwards the worker can't find the cluster", worker.Machine, strings.Join(worker.Knows, ", "))
			unblock = "start the worker before these servers leave, or delete the worker Machine"
		}
		out = append(out, model.Wait{
			Rule: plan.ReplaceOutdatedServer, Machine: worker.Machine, Message: message, NeedsOperator: true,
			Cause: model.CauseWorker, Remedies: []model.WaitRemedy{model.RemedyRepairWorker},
			Blockers: []model.Blocker{{Kind: "Machine", Name: worker.Machine, Unblock: unblock}},
		})
	}
	return out
}

// stays reports whether nothing is about to delete the Machine of a server.
func (j *judge) stays(name string) bool {
	m, _ := j.s.MachineByName(name)
	mode := j.s.ControlPlane.InPlace
	changesInPlace := mode == model.InPlaceRequire || (mode == model.InPlacePrefer && len(m.ReplacementReasons) == 0)
	needsReplacement := !m.UpToDate() && !changesInPlace
	return !m.Deleting && m.Unhealthy == nil && !needsReplacement
}
