package plan

import "github.com/drover-project/drover/internal/model"

// OneServerLeavesAtATime is the rule that holds every deleted Machine but one.
// The rule is not in the list of rules: view.leaving is sorted, and every rule
// about leaving servers looks at the first Machine only.
const OneServerLeavesAtATime = "one_server_leaves_at_a_time"

var oneServerLeavesAtATime = Rule{
	Name:     OneServerLeavesAtATime,
	Activity: Removing,
	Runbook:  model.RunbookSeveralDeleted,
	Why:      "Each server that leaves lowers the failure tolerance. Two at once can cost the quorum.",
	Step:     NoOtherLeaves,
	Next:     "the next server leaves when the previous Machine is deleted",
	Options:  []Option{{text: "check what the leaving Machine waits for"}},
}

// heldBack returns a wait for each Machine that no rule looks at now, so that
// every Machine can say why nothing happens: those that are being deleted and
// are not the one leaving, the unhealthy ones that are not replaced, the
// paused ones, and the workers with an inherited Node.
func (v *view) heldBack() []model.Wait {
	if v.wholeIsDeleted() || v.Cluster.Paused || v.Restore != nil {
		return nil
	}
	var out []model.Wait
	for i := 1; i < len(v.leaving); i++ {
		m := v.leaving[i]
		out = append(out, model.Wait{
			Cause:    model.CauseWork,
			Rule:     OneServerLeavesAtATime,
			Machine:  m.Name,
			Message:  "Machine " + m.Name + " waits until Machine " + v.leaver.Name + " is gone: one server leaves at a time",
			Blockers: []model.Blocker{machineBlocker(v.leaver, "wait until the Machine is deleted")},
		})
	}
	out = append(append(out, v.notRemediated()...), v.pausedWaits()...)
	return append(out, v.takenByWorkers()...)
}
