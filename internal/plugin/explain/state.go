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

// showVerdict sets the State, and marks what needs the operator.
func (e *Explanation) showVerdict(in Input, d model.Decision) {
	v := *in.Reported.Verdict
	needsOperator := func(w model.Wait) bool { return w.NeedsOperator || in.Reported.same(w).NeedsOperator }
	problems := slices.Clone(e.Health)
	for _, row := range e.UnhealthyMembers {
		problems = append(problems, row.label()+" "+row.Health)
	}
	own := verdict.Judge(verdict.Input{Observation: in.Observation, Decision: d, Unready: strings.Join(problems, "; ")})
	if in.Forbidden {
		v = in.storedVerdict(d)
	} else if in.overtakes(d, own) {
		v = own.Verdict
		needsOperator = func(w model.Wait) bool { return slices.Contains(own.Rules, w.Rule) }
	}
	e.Verdict = &v
	e.workerWaits = slices.DeleteFunc(own.Waits, func(w model.Wait) bool { return w.Cause != model.CauseWorker })
	e.State = cmp.Or(states[v.State], InProgress)
	for i := range e.Waits {
		e.Waits[i].NeedsOperator = e.State == Blocked && needsOperator(e.Waits[i].Wait)
	}
	e.markStuck(in.Observation)
}

// markStuck marks the blocking objects and blockers of the waits that need an operator, and no others.
func (e *Explanation) markStuck(s model.Observation) {
	for i, o := range e.BlockingObjects {
		isStuck := func(w Wait) bool { return w.NeedsOperator && w.Cause != model.CauseHold && concerns(o, w.Wait) }
		e.BlockingObjects[i].Stuck = o.Stuck && slices.ContainsFunc(e.Waits, isStuck)
	}
	for i, w := range e.Waits {
		if w.NeedsOperator {
			e.Waits[i].Stuck = stuckBlockers(s, w.Wait, e.BlockingObjects)
		}
	}
}

// concerns reports whether a blocking object belongs to a wait.
func concerns(o BlockingObject, w model.Wait) bool {
	return w.Machine == "" || o.Machine == w.Machine || slices.ContainsFunc(w.Blockers, func(b model.Blocker) bool {
		return b.Kind == "Machine" && b.Name == o.Machine
	})
}

// adviseOnVerdict replaces the advice for the current step, if the problem is not that step.
func (e *Explanation) adviseOnVerdict(in Input) {
	v := e.Verdict
	if v == nil {
		return
	}
	isStep := slices.ContainsFunc(e.Waits, func(w Wait) bool { return w.NeedsOperator })
	isHidden := e.State == Blocked && !isStep
	switch {
	case v.Cause == model.CauseUnreachable && !slices.ContainsFunc(e.Waits, func(w Wait) bool { return w.Cause == v.Cause }):
		e.Next = "Drover continues when the manager reaches the cluster"
		e.keepMachines("check the network between the manager and the cluster (" + model.Manual + "operate/unreachable.md); do not delete Machines")
	case v.Cause == model.CauseHold && v.Rule != plan.HoldRollout:
		e.keepMachines("end the pause; do not delete a paused Machine, which may be moving to another management cluster")
	case v.Cause == model.CauseForeignHook && v.Rule != plan.WaitForForeignHooks:
		e.Options = []string{"ask the owner of the hook", "if the owner is gone permanently: kubectl annotate machine NAME ANNOTATION-"}
	case v.Cause == model.CauseWorker:
		e.Next = "Drover does not wait for the worker"
		e.Options = nil
		for _, w := range e.workerWaits {
			e.Options = append(e.Options, w.Machine+": "+w.Blockers[0].Unblock)
		}
	case isHidden && v.Cause == model.CausePrerequisite && len(e.Waits) == 0:
		e.Next = "running servers are not affected, but no server can be added or replaced"
		e.keepMachines("correct the named object, or restore it from a backup or from a server; do not delete Machines meanwhile")
	case isHidden && v.Cause == model.CauseFailing:
		e.Options = []string{"correct the cause of the failure: Drover keeps trying (" + model.Manual + "operate/verdict.md#retries)"}
	case isHidden:
		if options := e.optionsOf(v.Rule, in); len(options) > 0 {
			e.Options = options
		}
	}
}

// runbook returns the URL of the page about what needs the operator, empty if nothing does.
func (e *Explanation) runbook(d model.Decision) string {
	switch {
	case e.State == Paused:
		return model.RunbookPause
	case e.State != Blocked:
		return ""
	case e.Verdict != nil:
		return e.Verdict.Runbook()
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
	if !m.NodeReady() {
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
