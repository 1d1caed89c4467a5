package plan_test

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
)

func undone(i int) change { return machine(i, func(m *model.Machine) { m.DeletionUndone = true }) }

// A move has undone the deletion of cp-2, which is not the oldest outdated server.
func TestUndoneDeletionIsResumed(t *testing.T) {
	const rule = "resume_undone_deletion"
	moved := func(changes ...change) model.Observation {
		return healthy(4, append([]change{replicas(3), outdated(1, 2, 3), undone(2)}, changes...)...)
	}
	again := model.DeleteMachine{Machine: "cp-2", Why: "the Machine was being deleted before a move to this management cluster"}
	released := machine(2, func(m *model.Machine) { m.PreDrainHook = false })
	noStatus := machine(2, func(m *model.Machine) { m.NodeName, m.Node = "", model.Unknown[model.Node]("no connection", now) })
	noNode := machine(2, func(m *model.Machine) { m.NodeAbsent = true })
	left := machine(2, func(m *model.Machine) { m.Node.Value.RemovalRequested, m.UnhealthyFor = true, time.Hour })
	run(t, []tcase{
		{name: "drained", given: moved(excluded(2, time.Hour)), action: again, rule: rule},
		{name: "its member is gone", given: moved(dead(2), left, removed(2)), action: again, rule: rule},
		{name: "its Node is gone", given: moved(noStatus, noNode, removed(2)), action: again, rule: rule},
		{name: "outside of the window", given: moved(windowClosed, onHold), action: again, rule: rule},
		{name: "without a replacement", given: healthy(3, undone(2)), action: again, rule: rule},
		{name: "before another server is drained", given: moved(deleting(1, model.PhaseWaitingForPreDrain)), action: again, rule: rule},
		{name: "the hooks come first", given: moved(released), action: model.RestoreHooks{Machine: "cp-2"}},
		{name: "its Node is unknown", given: moved(noStatus, membersUnknown), rule: rule, blames: "cp-2"},
		{name: "paused", given: healthy(3, undone(2), paused(2)), rule: "settled"},
	})
}
