package explain

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
)

// states are the words for the verdicts. A planned wait has the exit code of a rollout in progress.
var states = map[verdict.State]State{
	verdict.Settled: Settled, verdict.Progressing: InProgress, verdict.Waiting: InProgress, verdict.NeedsOperator: Blocked,
}

// judgment is the State, with the waits and blocking objects marked that need the operator.
type judgment struct {
	state   State
	verdict *verdict.Verdict
	waits   []Wait
	objects []BlockingObject
	// workerWaits are the warnings about workers that are unavailable, or know no server that stays.
	workerWaits []model.Wait
}

// judge finds out whether an operator is needed. It changes the marks of the objects.
func (e Explanation) judge(in Input, d model.Decision, objects []BlockingObject) judgment {
	var waits []Wait
	for _, w := range d.Waits {
		if w.Rule != plan.OneServerLeavesAtATime {
			waits = append(waits, Wait{Wait: in.Reported.withEvidence(w), Since: in.Reported.same(w).Since, Why: plan.Of(w.Rule).Why})
		}
	}
	switch {
	case len(in.Paused) > 0:
		for i := range objects {
			objects[i].Stuck = false
		}
		return judgment{state: Paused, waits: waits, objects: objects}
	case in.Reported.Verdict == nil:
		return e.judgeAsBefore(in.Observation, d, waits, objects)
	default:
		return e.judgeByVerdict(in, d, waits, objects)
	}
}

// judgeByVerdict follows the manager's verdict, or the plugin's own if that is newer.
func (e Explanation) judgeByVerdict(in Input, d model.Decision, waits []Wait, objects []BlockingObject) judgment {
	problems := slices.Clone(e.Health)
	for _, row := range e.UnhealthyMembers {
		problems = append(problems, row.label()+" "+row.Health)
	}
	own := verdict.Judge(verdict.Input{Observation: in.Observation, Decision: d, Unready: strings.Join(problems, "; ")})
	v := *in.Reported.Verdict
	needsOperator := func(w model.Wait) bool { return w.NeedsOperator || in.Reported.same(w).NeedsOperator }
	if in.Forbidden {
		v = in.storedVerdict(d)
	} else if in.overtakes(d, own) {
		v = own.Verdict
		needsOperator = func(w model.Wait) bool { return slices.Contains(own.Rules, w.Rule) }
	}
	state := cmp.Or(states[v.State], InProgress)
	for i, w := range waits {
		waits[i].NeedsOperator = state == Blocked && needsOperator(w.Wait)
	}
	markStuck(in.Observation, waits, objects)
	workerWaits := slices.DeleteFunc(own.Waits, func(w model.Wait) bool { return !isAboutWorkers(w.Cause) })
	return judgment{state: state, verdict: &v, waits: waits, objects: objects, workerWaits: workerWaits}
}

// isAboutWorkers reports whether a cause is one that no rule of the planner waits for.
func isAboutWorkers(c model.WaitCause) bool {
	return c == model.CauseWorker || c == model.CauseWorkersUnavailable
}

// markStuck marks the blocking objects and blockers of the waits that need an operator, and no others.
func markStuck(s model.Observation, waits []Wait, objects []BlockingObject) {
	for i, o := range objects {
		isStuck := func(w Wait) bool { return w.NeedsOperator && w.Cause != model.CauseHold && concerns(o, w.Wait) }
		objects[i].Stuck = o.Stuck && slices.ContainsFunc(waits, isStuck)
	}
	for i, w := range waits {
		if w.NeedsOperator {
			waits[i].Stuck = stuckBlockers(s, w.Wait, objects)
		}
	}
}

// showsFault reports whether a member, a component or a reported condition is not healthy.
func (e Explanation) showsFault() bool {
	return len(e.UnhealthyMembers)+len(e.UnhealthyComponents)+len(e.Health) > 0
}

// concerns reports whether a blocking object belongs to a wait.
func concerns(o BlockingObject, w model.Wait) bool {
	return w.Machine == "" || o.Machine == w.Machine || slices.ContainsFunc(w.Blockers, func(b model.Blocker) bool {
		return b.Kind == "Machine" && b.Name == o.Machine
	})
}

// runbook returns the URL of the page about what needs the operator, empty if nothing does.
func (e Explanation) runbook(d model.Decision, o outage) string {
	switch {
	case e.State == Paused:
		return model.RunbookPause
	case e.State != Blocked:
		return ""
	case e.Verdict != nil:
		return e.Verdict.Runbook()
	case o.kind == blockingOutage:
		return o.runbook
	default:
		return runbookWithoutVerdict(d)
	}
}

// overtakes reports whether the plugin has seen something that the manager has not reported yet. Otherwise the
// manager's verdict counts, because only the manager knows how long everything has lasted.
func (in Input) overtakes(d model.Decision, own verdict.Result) bool {
	switch reported := in.Reported.Verdict; {
	case in.Reported.Stale:
		return true
	case own.Cause == model.CauseQuorumLost, own.Cause == model.CauseAlarm:
		return own.Cause != reported.Cause
	case reported.State == verdict.Settled:
		return in.Limited == "" || !d.Settled()
	case reported.Cause == model.CauseHold, reported.Cause == model.CauseConfirmation: // both end without a new spec
		sameCause := func(w model.Wait) bool { return w.Cause == reported.Cause }
		return !slices.ContainsFunc(d.Waits, sameCause)
	default:
		return false
	}
}

// stuckBlockers returns the names of the blockers to mark in a wait that needs an operator. A Machine is left out if a
// blocking object shows more exactly what needs the operator.
func stuckBlockers(s model.Observation, w model.Wait, objects []BlockingObject) []string {
	var all, paused []string
	for _, b := range w.Blockers {
		if b.Kind == "Machine" && slices.ContainsFunc(objects, func(o BlockingObject) bool { return o.Stuck && o.Machine == b.Name }) {
			continue
		}
		all = append(all, b.Name)
		if m, _ := s.MachineByName(b.Name); m.Paused {
			paused = append(paused, b.Name)
		}
	}
	if len(paused) > 0 {
		return paused
	}
	return all
}

// awaitsWindowOrSlot reports whether a rule makes the rollout wait for a maintenance window or a rollout slot.
func awaitsWindowOrSlot(rule string) bool {
	return rule == plan.WaitForMaintenanceWindow || rule == plan.WaitForRolloutSlot
}

// lostNode reports whether the Node of a server that stays was deleted.
func lostNode(m model.Machine) bool {
	return !m.Deleting && m.NodeName != "" && m.Node.Known && !m.Node.Value.Exists
}

func isMarked(m model.Machine) bool { return m.Unhealthy != nil }

// unhealthyComponents returns a sentence for each Node and static pod that is
// not known to be healthy. Members are reported elsewhere.
func unhealthyComponents(s model.Observation) []string {
	var out []string
	for _, m := range s.Machines {
		if m.InheritedNode != "" && !m.Deleting {
			out = append(out, m.InheritanceProblem())
		}
		out = append(out, componentsOf(s, m)...)
	}
	return out
}

func componentsOf(s model.Observation, m model.Machine) []string {
	if m.Deleting || m.NodeName == "" || !m.Node.Known {
		return nil
	}
	if lostNode(m) {
		return []string{"Node " + m.NodeName + " of Machine " + m.Name + " no longer exists"}
	}
	var out []string
	if !m.NodeReady().IsYes() {
		out = append(out, "Node "+m.NodeName+" of Machine "+m.Name+" is not Ready"+since(m.Node.Value.ReadySince, s.Now))
	}
	if m.Drift.Disrupts() {
		return out // the components would blame the kubelet
	}
	for _, name := range slices.Sorted(maps.Keys(m.Components)) {
		if c := m.Components[name]; !c.Known || !c.Value {
			out = append(out, name+" of Machine "+m.Name+": "+c.Reason)
		}
	}
	return out
}
