package replay

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/trace"
)

// Difference returns today's decision on an observation and the recorded one in words,
// and empty if both are the same. Renamed rules and reworded texts are no difference.
// Nor is a decision that today's planner makes with the facts that the record lacks.
func Difference(s model.Observation, recorded model.Decision) string {
	today := plan.Decide(s)
	if same(today, recorded) {
		return ""
	}
	if s.Cluster.BootstrapData.Reason == trace.NotRecorded {
		today = plan.Decide(asAssumed(s))
		if same(today, recorded) {
			return ""
		}
	}
	return inWords(today) + "; recorded: " + inWords(recorded)
}

func same(today, recorded model.Decision) bool {
	return today.Rule == plan.CurrentRuleName(recorded.Rule) && withoutTexts(today.Action) == withoutTexts(recorded.Action)
}

// withoutTexts returns an action without the fields that are for messages only.
func withoutTexts(action model.Action) model.Action {
	switch a := action.(type) {
	case model.DeleteMachine:
		a.Why = ""
		return a
	case model.RemoveMember:
		a.Why = ""
		a.Name = ""
		return a
	case model.MoveLeader:
		a.FromName = ""
		a.ToName = ""
		return a
	case model.RefuseRotation:
		a.Why = ""
		return a
	case model.RefuseRestore:
		a.Why = ""
		return a
	default:
		return action
	}
}

// asAssumed adds what the planner of trace versions 1 and 2 assumed without an
// observation: bootstrap data can be rendered, and a server has been unreachable since
// the last change of its Node, or for long if the Node is gone.
func asAssumed(s model.Observation) model.Observation {
	s.Cluster.BootstrapData = model.Known(true, s.Now)
	s.Machines = slices.Clone(s.Machines)
	for i := range s.Machines {
		switch m := &s.Machines[i]; {
		case !m.Node.Known || !s.Unreachable(m).IsYes():
		case m.Node.Value.Exists:
			m.UnreachableFor = s.Now.Sub(m.Node.Value.ReadySince)
		default:
			m.UnreachableFor = model.FailureAfter
		}
	}
	return s
}

func inWords(d model.Decision) string {
	if d.Settled() {
		return "nothing (" + d.Rule + ")"
	}
	if d.Action == nil {
		return "wait (" + d.Rule + ")"
	}
	return d.Action.Describe() + " (" + d.Rule + ")"
}
