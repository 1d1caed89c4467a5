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

// StateOf returns the word for a verdict. A later release can have other states.
func StateOf(s verdict.State) State { return cmp.Or(states[s], InProgress) }

// judgment is the verdict, with the waits and blocking objects marked that need the operator.
type judgment struct {
	verdict verdict.Verdict
	waits   []Wait
	objects []BlockingObject
	// workerWaits are the warnings about workers that are unavailable, or know no server that stays.
	workerWaits []model.Wait
}

// judge asks for the verdict. It changes the marks of the objects.
func (e Explanation) judge(in Input, d model.Decision, objects []BlockingObject) judgment {
	r := verdict.Reader{IsStale: in.Reported.Stale, HasWaits: len(in.Reported.Waits) > 0, IsLimited: in.Limited != "", IsForbidden: in.Forbidden}
	if in.Reported.Verdict != nil {
		r.Stored = *in.Reported.Verdict
	} else {
		r.Stored = e.verdictOfEarlierManager(in, d, objects)
	}
	problems := slices.Concat(e.Health, e.UnhealthyComponents)
	for _, row := range e.UnhealthyMembers {
		problems = append(problems, row.label()+" "+row.Health)
	}
	result, isOwn := r.Judge(verdict.Input{Observation: in.Observation, Decision: d, Unready: strings.Join(problems, "; ")})
	j := judgment{verdict: result.Verdict, objects: objects}
	for _, w := range d.Waits {
		if w.Rule == plan.OneServerLeavesAtATime {
			continue
		}
		shown := Wait{Wait: in.Reported.withEvidence(w), Since: in.Reported.same(w).Since, Why: plan.Of(w.Rule).Why}
		isProblem := shown.NeedsOperator || in.Reported.same(w).NeedsOperator || (in.Reported.Verdict == nil && w.Rule == result.Rule)
		if isOwn {
			isProblem = slices.Contains(result.Rules, w.Rule)
		}
		shown.NeedsOperator = result.State == verdict.NeedsOperator && isProblem
		j.waits = append(j.waits, shown)
	}
	if len(in.Paused) > 0 {
		markStuck(in.Observation, nil, objects)
	} else {
		markStuck(in.Observation, j.waits, objects)
	}
	j.workerWaits = slices.DeleteFunc(result.Waits, func(w model.Wait) bool { return !isAboutWorkers(w.Cause) })
	return j
}

// Outcome returns the State that has the exit code of the Explanation. A warning needs an operator in every State.
func (e Explanation) Outcome() State {
	if e.NeedsOperator {
		return Blocked
	}
	return e.State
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

// lostNode reports whether the Node of a server that stays was deleted.
func lostNode(m model.Machine) bool {
	return !m.Deleting && m.NodeName != "" && m.Node.Known && !m.Node.Value.Exists
}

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
