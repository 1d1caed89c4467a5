package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// restartAllServersForRotation ends a round. Earlier rules restart the servers, and replace those that have failed.
var restartAllServersForRotation = Rule{
	Name:    "restart_all_servers_for_rotation",
	Why:     "A server keeps its certificates, keys and token until RKE2 restarts.",
	Next:    "the next round begins, or the workers restart",
	Options: []string{"repair the server that the message names, or delete its Machine"},
	exempt:  true,
	decide: func(v *view) (model.Decision, bool) {
		if !v.inStep(model.RotationRestart) {
			return pass()
		}
		r := v.Rotation
		for _, m := range v.machines {
			if !m.RestartDue {
				continue
			}
			unblock := v.repairAdvice()
			if m.Paused {
				unblock = unpause
			}
			return wait(forOperator(model.Wait{
				Machine: m.Name, Message: fmt.Sprintf("Machine %s can't restart for rotation %s", m.Name, r.Name), Blockers: []model.Blocker{machineBlocker(m, unblock)},
			}))
		}
		if r.Round+1 < len(r.Calls) {
			return v.advance(model.RotationPrepare, r.Round+1)
		}
		return v.advance(model.RotationWorkers, r.Round)
	},
}
