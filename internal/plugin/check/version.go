package check

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/version"
)

// version asks admission, which knows the status, and then the planner, which knows what the Nodes run.
func (u *upgrade) version() []Finding {
	found := u.Step.findings("")
	if len(u.Step.Errors) > 0 {
		return found
	}
	found = append(found, u.changedDefaults()...)
	if waits := ask(plan.NeverDowngradeServers, u.Observation); len(waits) > 0 {
		return append(found, waits...)
	}
	if u.Unreachable != "" {
		return append(found, unknown(u.Unreachable)...)
	}
	for _, m := range u.Observation.Machines {
		if m.Runs != "" && version.IsDowngrade(running(m), u.Target) {
			found = append(found, finding(Warning, "Node %s runs the later version %s", m.NodeName, m.Runs).advise("choose that version or a later one"))
		}
	}
	switch from := Lowest(&u.Observation); {
	case from.IsZero():
		return orPassed(found, "no server works with another version")
	case from != u.Target:
		return orPassed(found, "%s can follow %s", u.Target, from)
	default:
		return orPassed(found, "the servers already run %s", u.Target)
	}
}

// ask returns the waits of one rule of the planner, as if every server were outdated, without an operation or a limit of rollouts.
// In the whole planner, the first rule that waits hides the others.
func ask(rule string, s model.Observation) []Finding {
	s.Operation = model.Operation{}
	s.ControlPlane.Slot = model.SlotNotNeeded
	s.Machines = slices.Clone(s.Machines)
	for i := range s.Machines {
		s.Machines[i].Outdated = []string{"version"}
	}
	var out []Finding
	for _, w := range plan.DecideWith([]plan.Rule{plan.Of(rule)}, s).Waits {
		if w.Rule == rule {
			out = append(out, ofWait(w))
		}
	}
	return out
}

func (a Admission) findings(prefix string) []Finding {
	var out []Finding
	for _, text := range a.Errors {
		out = append(out, Finding{Result: Blocked, Message: prefix + text})
	}
	for _, text := range a.Warnings {
		out = append(out, Finding{Result: Warning, Message: prefix + text})
	}
	return out
}
