package explain

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// Method is how a change reaches a server.
type Method string

// The methods.
const (
	InPlace     Method = "in place"
	Replacement Method = "replacement"
)

// Change is the progress of the change in place of one server.
type Change struct {
	Machine string            `json:"machine"`
	Step    model.ChangeStep  `json:"step"`
	State   model.ChangeState `json:"state"`
	// Since is when the step or the state began, zero if unknown.
	Since time.Time `json:"since,omitzero"`
	// Version is the RKE2 release after the change.
	Version string `json:"version,omitzero"`
	// Message is what the step waits for, or why the step has failed.
	Message string `json:"message,omitzero"`
	// Overdue is true if the restart has lasted longer than a working host needs.
	Overdue bool `json:"overdue,omitzero"`
	// Purpose is why the server restarts. Reboots and Restores are its released keys, and are only for the output.
	Purpose  model.RestartPurpose `json:"-"`
	Reboots  bool                 `json:"reboots,omitzero"`
	Restores bool                 `json:"restores,omitzero"`
}

// NotInPlace is an outdated server that can't be changed in place, although the mode asks for that.
type NotInPlace struct {
	Machine string `json:"machine"`
	// Reasons name the fields that need a replacement.
	Reasons []string `json:"reasons"`
}

// changes returns the changes in place: first the server that restarts, then the servers that can't go on.
func changes(s model.Observation) []Change {
	rank := func(m model.Machine) int {
		switch {
		case m.Restarting():
			return 0
		case m.Change.Step == model.StepEnded, m.Change.State == model.ChangeBlocked:
			return 1
		default:
			return 2
		}
	}
	machines := slices.DeleteFunc(slices.Clone(s.Machines), func(m model.Machine) bool { return m.Change == nil })
	slices.SortStableFunc(machines, func(a, b model.Machine) int { return cmp.Compare(rank(a), rank(b)) })
	var out []Change
	for _, m := range machines {
		c := Change{Machine: m.Name, Step: m.Change.Step, State: m.Change.State, Version: m.Change.Version, Message: m.Change.Message, Overdue: m.Change.Overdue}
		c.Purpose = m.Change.Purpose
		c.Reboots, c.Restores = c.Purpose == model.ForReboot, c.Purpose == model.ForRestore
		if m.Change.For != 0 {
			c.Since = s.Now.Add(-m.Change.For)
		}
		out = append(out, c)
	}
	return out
}

func notInPlace(s model.Observation) []NotInPlace {
	var out []NotInPlace
	for _, m := range s.Machines {
		if reasons := plan.ReplacementReasons(s, m); len(reasons) > 0 && !m.Deleting {
			out = append(out, NotInPlace{Machine: m.Name, Reasons: reasons})
		}
	}
	return out
}

// method returns how the current server of a rollout is changed, empty if that is open or if the rollout has stopped.
func method(s model.Observation) Method {
	has := func(test func(model.Machine) bool) bool { return slices.ContainsFunc(s.Machines, test) }
	switch {
	case has(func(m model.Machine) bool { return m.Deleting && !m.UpToDate() && isReplaced(s, m) }):
		return Replacement
	case has(func(m model.Machine) bool { return m.Change != nil && m.Change.Step == model.StepEnded }):
		return ""
	case has(func(m model.Machine) bool { return m.Change != nil }):
		return InPlace
	case s.ControlPlane.InPlace != model.InPlaceNever && len(s.ControlPlane.Problems) > 0:
		return ""
	case s.ControlPlane.InPlace != model.InPlaceRequire && len(plan.RestartOrder(s)) == 0:
		return Replacement
	default:
		return ""
	}
}

// repairsInPlace reports whether the manager waits for the change of an unhealthy server. Only the manager
// knows that the problem has lasted long enough for the change to begin.
func repairsInPlace(s model.Observation, own model.Decision, r Reported) bool {
	if own.Rule != plan.RequireHealthyControlPlane || len(r.Waits) == 0 {
		return false
	}
	m, _ := s.MachineByName(r.Waits[0].Machine)
	return m.Change != nil && s.IsUnhealthy(&m)
}

// failedChanges returns the causes for which changes need an operator.
func failedChanges(s model.Observation, d model.Decision) []BlockingObject {
	var out []BlockingObject
	for _, w := range d.Waits {
		m, _ := s.MachineByName(w.Machine)
		c := m.Change
		if c == nil || c.Message == "" || c.Step == model.StepDrain {
			continue
		}
		waitsForChange := strings.HasSuffix(w.Message, ": "+c.Message)
		if w.NeedsOperator && len(w.Blockers) > 0 && waitsForChange {
			out = append(out, BlockingObject{
				Machine: m.Name, Kind: "Node", Name: m.NodeName, Why: c.Message, Stuck: true, Unblock: w.Blockers[0].Unblock, isSentence: c.Message == c.Refusal,
			})
		}
	}
	return out
}

// writeChanges writes a line for each change, and its message unless another line has the message.
func (e Explanation) writeChanges(p *page) {
	heading := headInPlace
	rotates := e.Rotation != nil && e.Rotation.Step != model.RotationPending
	if rotates || slices.ContainsFunc(e.Changes, func(c Change) bool { return c.Purpose == model.ForRestore || c.Purpose.ComesAfterChanges() }) {
		heading = headRestarts
	}
	line := func(format string, args ...any) {
		p.line(heading, format, args...)
		heading = ""
	}
	for _, c := range atMost(p, mostBlockers, e.Changes) {
		line("Machine %s, step %s: %s%s", c.Machine, c.Step, c.Meaning(), since(c.Since, e.Now))
		if c.Message != "" && !slices.ContainsFunc(e.Waits, func(w Wait) bool { return strings.HasSuffix(w.Message, c.Message) }) {
			line("%s", cut(c.Message, 2*mostDetail))
		}
	}
	waitNamesReasons := len(e.Waits) > 0 && e.Waits[0].Rule == plan.RequireChangeInPlace
	if waitNamesReasons || len(e.NotInPlace) == 0 {
		return
	}
	var names, reasons []string
	for _, n := range e.NotInPlace {
		names = append(names, n.Machine)
		reasons = append(reasons, n.Reasons...)
	}
	slices.Sort(reasons)
	line("not possible for %s: %s", strings.Join(names, ", "), cut(strings.Join(slices.Compact(reasons), "; "), 2*mostDetail))
}

// Meaning returns what the state means in the step, for example "pods are being evicted".
func (c Change) Meaning() string {
	what := "the state is " + string(c.State) // of a later release
	switch done := c.State == model.ChangeSucceeded; {
	case c.State == model.ChangeReverted:
		what = "reverted, the host has the previous state"
	case c.State == model.ChangeBlocked:
		what = "blocked, nothing has changed"
	case c.State == model.ChangeCanceled:
		what = "canceled, nothing has changed"
	case c.State == model.ChangeFailed && c.Purpose.ComesAfterChanges():
		what = c.Purpose.Traits().Subject + " has failed"
	case c.State == model.ChangeFailed:
		what = "failed, the host keeps the change"
	case c.Step == model.StepPrepare && done:
		what = "ready for its restart"
	case c.Step == model.StepPrepare:
		what = "the host fetches and checks the change"
	case c.Step == model.StepAnnounce:
		what = "the server restarts next"
	case c.Step == model.StepDrain && done:
		what = "the drain has ended"
	case c.Step == model.StepDrain:
		what = "pods are being evicted"
	case c.Step == model.StepSwitch && done:
		what = "RKE2 has restarted"
	case c.Step == model.StepSwitch && c.Overdue:
		what = "the result is overdue"
	case c.Step == model.StepSwitch:
		what = c.Purpose.Traits().Work
	}
	return what
}
