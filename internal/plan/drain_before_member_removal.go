package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// DrainBeforeMemberRemoval is the name of the rule below.
const DrainBeforeMemberRemoval = "drain_before_member_removal"

// drainBeforeMemberRemoval releases the drain when everything before the drain is
// done, and then waits until the Machine controller reports that the Node is
// drained and its volumes are detached. This is the rule Drover exists for.
var drainBeforeMemberRemoval = Rule{
	Name:     DrainBeforeMemberRemoval,
	Activity: Removing,
	Patience: stepPatience,
	Runbook:  model.RunbookStuckDrain,
	Why:      "The kubelet of a server reaches the API only through the server's own etcd member. If that member is removed before the drain, pods stay Terminating forever.",
	Step:     Drain,
	Next:     "the Machine controller waits for volumes and foreign hooks; then another voter leads and the member is removed",
	Options: []Option{
		{text: "free the remaining pods: raise the PodDisruptionBudget or the number of replicas, remove a stuck finalizer, or delete the pod"},
		{text: "change spec.machineTemplate.spec.deletion.nodeDrainTimeoutSeconds (nodeVolumeDetachTimeoutSeconds for volumes): any limit but 0 overrides PDBs"},
	},
	decide: func(v *view) (model.Decision, bool) {
		m := v.leaver
		if v.stage != beforeDrain && v.stage != draining {
			return pass()
		}
		if len(v.staying) == 0 && m.Phase == model.PhaseWaitingForPreTerm {
			return v.replace(m, quorum.Verdict{Why: "Cluster API drains no Node while all control-plane Machines are being deleted"})
		}
		if m.PreDrainHook && m.Phase == model.PhaseWaitingForPreDrain {
			return do(model.ReleasePreDrainHook{Machine: m.Name})
		}
		message, unblock := drainState(m)
		w := model.Wait{
			Cause: model.CauseDrain, Remedies: []model.WaitRemedy{model.RemedyUnblockDrain},
			Machine: m.Name, Message: message, Blockers: []model.Blocker{machineBlocker(m, unblock)},
			NeedsOperator: len(m.ForeignPreDrain) > 0 && m.Phase == model.PhaseWaitingForPreDrain,
			Recheck:       later, // a Node that fails meanwhile counts as failed only after a while, which no watch reports
		}
		if w.NeedsOperator {
			w = w.Because(model.CauseForeignHook, model.RemedyCorrectBlocker)
		}
		return wait(w)
	},
}

// drainState says what the Machine controller does with a Machine that leaves,
// and what ends that.
func drainState(m *model.Machine) (message, unblock string) {
	unblock = "wait until the Machine controller has drained the Node and its volumes are detached"
	switch m.Phase {
	case model.PhaseWaitingForPreTerm:
		return fmt.Sprintf("Machine %s was deleted before its Node was known, or while no other server existed; the Machine controller returns to the pre-drain hook", m.Name),
			"wait until the Machine controller reconciles the Machine again"
	case model.PhaseWaitingForPreDrain:
		if len(m.ForeignPreDrain) == 0 {
			return fmt.Sprintf("Machine %s is released to be drained; the Machine controller has not begun", m.Name), unblock
		}
		return fmt.Sprintf("Machine %s is not drained yet: the Machine waits for foreign pre-drain hooks (%s)", m.Name, hookNames(m.ForeignPreDrain)),
			"wait until the owners of the hooks remove the annotations"
	case model.PhaseWaitingForVolumes:
		return fmt.Sprintf("Machine %s is drained and waits for its volumes%s", m.Name, detail(m)), unblock
	case model.PhaseDraining:
		return fmt.Sprintf("Machine %s is being drained%s", m.Name, detail(m)), unblock
	default:
		return fmt.Sprintf("Machine %s was deleted; the Machine controller has not begun to drain the Node%s", m.Name, detail(m)), unblock
	}
}
