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
