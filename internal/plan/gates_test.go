package plan_test

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// gates are what holds a rollout, by the rule that then waits.
var gates = map[string]change{plan.HoldRollout: onHold, plan.WaitForMaintenanceWindow: windowClosed, plan.WaitForHealthChecks: checkFails}

// A worker that has begun is finished despite a gate. That must not open the gate for a server.
func TestBusyWorkerLetsNoServerPassAGate(t *testing.T) {
	due, busy := workerRebootsDue, workerRestarts(model.CauseWork)
	for rule, gate := range gates {
		run(t, []tcase{
			{name: rule + "/a reboot", given: rebooting(3, gate, due, busy), rule: rule},
			{name: rule + "/a change", given: inPlace(3, gate, due, busy), rule: rule},
			{name: rule + "/a replacement", given: healthy(3, outdated(1), gate, due, busy), rule: rule},
			{name: rule + "/only workers are left", given: healthy(3, gate, due, busy), rule: plan.RebootWorkersAfterServers},
		})
	}
}

// A rotation suspends the rollout, and so the gates of the rollout.
func TestDueRebootsHoldNoRotation(t *testing.T) {
	for rule, gate := range gates {
		for name, due := range map[string]change{"workers": workerRebootsDue, "a server": rebootDue(1, true)} {
			run(t, []tcase{
				{name: rule + "/" + name, given: rotating(3, ofToken, model.RotationPrepare, due, gate), action: advance(model.RotationCall, 0)},
			})
		}
	}
}

func TestPausedServerHoldsNoReboot(t *testing.T) {
	withoutPause := plan.Decide(healthy(3, workerRebootsDue))
	run(t, []tcase{
		{name: "workers", given: healthy(3, rebootDue(1, true), paused(1), workerRebootsDue), rule: plan.RebootWorkersAfterServers, action: withoutPause.Action},
		{name: "servers", given: rebooting(3, rebooted(3), outdated(3), paused(3)), action: model.AnnounceRestart{Machine: "cp-2"}},
	})
}
