package plan_test

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// A new Node is not Ready before its network plugin runs, and may give no path to its member.
func TestServerWithANewNodeLeaves(t *testing.T) {
	held := deleting(2, model.PhaseWaitingForPreDrain)
	lacksNetwork := machine(2, func(m *model.Machine) { m.Node.Value.Ready = model.ConditionFalse })
	unrecorded := machine(2, func(m *model.Machine) { m.NodeRefMissing = true })
	record := model.SetNodeRef{Machine: "cp-2", Node: healthy(2).Machines[1].NodeName}
	run(t, []tcase{
		{name: "the Node is recorded before a replacement joins", given: healthy(2, held, lacksNetwork, silent(2), unrecorded), action: record},
		{name: "also while another server leaves", given: healthy(3, deleting(1, model.PhaseWaitingForPreTerm), held, silent(2), unrecorded), action: record},
		{name: "the kubelet may restart", given: healthy(3, held, lacksNetwork, silent(2)), rule: plan.ReplacementBeforeDrain},
		{
			name: "the member stays unreachable", given: healthy(3, held, excluded(2, time.Minute), lacksNetwork, staysSilent(2)),
			action: model.ReleasePreDrainHook{Machine: "cp-2"},
		},
	})
}
