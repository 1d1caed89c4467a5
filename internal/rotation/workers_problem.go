package rotation

import (
	"fmt"
	"strings"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	engine "github.com/drover-project/drover/internal/plan/worker"
	"github.com/drover-project/drover/internal/restart"
)

const repairWorker = "Repair the worker, delete its Machine or Node"

// problem adds the ways out to a failure of the restart.
func (n worker) problem(cause string) string { return n.advise(cause, repairWorker) }

func (n worker) advise(cause, remedy string) string {
	return fmt.Sprintf("%s. %s, or leave out the worker (kubectl annotate node %s %s=)",
		strings.TrimSuffix(cause, "."), remedy, n.node.Name, controlplanev1.SkipRotationAnnotation)
}

// waitOf describes the wait for a worker that may not restart, although its restart has not failed.
func (n worker) waitOf(d engine.Decision) (model.WaitCause, string) {
	switch {
	case d.Blocker == engine.Pause:
		return model.CauseHold, n.advise(d.Message, "End the pause")
	case n.machine != nil && !n.machine.DeletionTimestamp.IsZero():
		return model.CauseWork, n.advise(d.Message, "Wait")
	case n.described().Paused() != "":
		return model.CauseHold, n.advise(n.described().Paused(), "End the pause")
	case d.Blocker != engine.Rival:
		return model.CausePrerequisite, n.advise(d.Message, repairWorker)
	}
	change, _ := restart.RecordOf(n.machine)
	if change.State == model.ChangeBlocked || engine.HasFailed(change.State) || change.Retries > 0 {
		cause := strings.TrimSuffix(d.Message+" that fails: "+change.Message, ": ")
		return model.CausePrerequisite, n.advise(cause, "Correct the MachineDeployment or set it back")
	}
	return model.CauseWork, n.advise(d.Message, "Wait")
}
