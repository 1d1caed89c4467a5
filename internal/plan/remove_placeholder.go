package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// RemovePlaceholder is the name of the rule below.
const RemovePlaceholder = "remove_placeholder"

// removePlaceholder removes the placeholder of waitForJoinBeforeRelease when no
// deleted server is left that could join.
var removePlaceholder = Rule{
	Name:     RemovePlaceholder,
	Activity: Removing,
	Runbook:  model.RunbookUnmatchedMembers,
	Why:      "No server can join while etcd lists the placeholder that kept a deleted server out.",
	Next:     "servers can join again",
	Options:  []Option{noAction},
	decide: func(v *view) (model.Decision, bool) {
		keptOut := func(m *model.Machine) bool { return v.mayJoin(m) && (m == v.leaver || v.stageOf(m) == released) }
		if v.Etcd.Placeholder == 0 || slices.ContainsFunc(v.leaving, keptOut) {
			return pass()
		}
		return do(model.AllowJoins{})
	},
}
