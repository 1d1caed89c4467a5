package explorer

import (
	"reflect"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
)

// Verdict is every decision that is possible on a View.
type Verdict struct {
	Choices []environment.Choice
	// Settled is true when nothing is left to do or to wait for.
	Settled bool
	// Fault is a breach of I6, I7, I10 or I30, empty for none.
	Fault string
	// Advice is what the waits ask an operator to do.
	Advice environment.Advice
	// rules are the names of the rules that decided, for stories.
	rules []string
}

// decideAll returns the Verdict for a sorted View. The planner breaks ties by
// the order of age and ID, and takes the first server. Servers that look alike
// are neighbors. If the planner decides alike with the servers in one order and
// in the opposite order, every order gives that decision. Otherwise the planner
// decides once for each server that may be the first, in each of the two
// orders. If repeat is true, I7 is checked.
func decideAll(decide Planner, e *environment.Buffer, v *environment.View, repeat bool) Verdict {
	var out Verdict
	names := namings.forward
	if repeat {
		out.Fault = repeatable(decide, e, v, &names)
	}
	first := out.ask(decide, e, v, &names)
	names = namings.backward
	if out.ask(decide, e, v, &names) == first {
		return out
	}
	for i, s := range v.Servers {
		if !s.Exists() || (i > 0 && s == v.Servers[i-1]) {
			continue // no server, or one that looks like the one before
		}
		for j, other := range v.Servers {
			if !other.Exists() || (j > 0 && other == v.Servers[j-1]) {
				continue
			}
			names = naming(i, j)
			out.ask(decide, e, v, &names)
		}
	}
	return out
}

// repeatable checks I7.
func repeatable(decide Planner, e *environment.Buffer, v *environment.View, n *environment.Names) string {
	s := e.Observation(v, n)
	if !reflect.DeepEqual(decide(s), decide(s)) {
		return "I7: the same observation led to another decision"
	}
	return ""
}

// namings are the two opposite orders of age and ID.
var namings = struct{ forward, backward environment.Names }{ordered(false), ordered(true)}

func ordered(backward bool) environment.Names {
	var n environment.Names
	for i := range environment.MaxServers {
		rank := i
		if backward {
			rank = environment.MaxServers - 1 - i
		}
		n.Age[i] = rank
		n.Member[i] = uint64(rank + 1)
		n.Machine[i] = letters[rank]
	}
	return n
}

// naming returns names with one server first by age, and one first by ID.
func naming(oldest, lowest int) environment.Names {
	var n environment.Names
	for i := range environment.MaxServers {
		n.Age[i] = i + 1
		n.Member[i] = uint64(i + 2)
	}
	n.Age[oldest] = 0
	n.Member[lowest] = 1
	for i := range environment.MaxServers {
		n.Machine[i] = letters[n.Age[i]]
	}
	return n
}

// letters are names in the order of age.
var letters = [environment.MaxServers + 1]string{"cp-a", "cp-b", "cp-c", "cp-d", "cp-e", "cp-f", "cp-g", "cp-h", "cp-i", "cp-j", "cp-k", "cp-l", "cp-m"}

func (j *Verdict) ask(decide Planner, e *environment.Buffer, v *environment.View, n *environment.Names) environment.Choice {
	d := decide(e.Observation(v, n))
	if fault := environment.DecisionBreach(&d, v); fault != "" && j.Fault == "" {
		j.Fault = fault
	}
	if j.Fault == "" {
		j.Fault = waitsNeedlessly(decide, e, v, n, d.Action)
	}
	j.Advice.Add(&d, v)
	if d.Settled() {
		j.Settled = true
	}
	c := v.ChoiceOf(environment.InstructionOf(d.Action), n)
	if c.Verb == environment.Nothing {
		return c
	}
	for i := range j.Choices {
		if j.Choices[i] == c {
			return c
		}
	}
	j.Choices = append(j.Choices, c)
	j.rules = append(j.rules, d.Rule)
	return c
}

// waitsNeedlessly checks I30 and I38: repairs and reverts are the same as in a control plane that waits for nothing.
func waitsNeedlessly(decide Planner, e *environment.Buffer, v *environment.View, n *environment.Names, action model.Action) string {
	with := func(schedule environment.Schedule) model.Action {
		other := *v
		other.Schedule = schedule
		return decide(e.Observation(&other, n)).Action
	}
	if v.IgnoresSchedule() && !isSameRepair(with(environment.Schedule{}), action, v.DefersUpgrade()) {
		return environment.RepairWaits
	}
	if v.IgnoresGates() {
		ungated := v.Schedule
		ungated.Gates = environment.Gates{}
		if !reflect.DeepEqual(with(ungated), action) {
			return environment.RevertWaits
		}
	}
	return ""
}

// isSameRepair reports whether an action is the repair that the planner chooses without windows, rollout slots and
// health checks, which is the argument unrestricted. While an upgrade is deferred, the two may differ: new servers get
// the previous release, and no step is taken for the sake of the change.
func isSameRepair(unrestricted, action model.Action, defersUpgrade bool) bool {
	if !defersUpgrade {
		return reflect.DeepEqual(unrestricted, action)
	}
	switch a := unrestricted.(type) {
	case nil, model.PrepareChange, model.AnnounceRestart, model.TakeSnapshot, model.EndChange, model.DrainNode, model.RestartServer,
		model.ExcludeFromLoadBalancers, model.MoveLeader:
		return true
	case model.DeleteMachine:
		return !a.Remediate || unrestricted == action
	case model.CreateMachine:
		created, creates := action.(model.CreateMachine)
		return a.Purpose == model.Surge || (creates && created.Purpose == a.Purpose)
	default:
		return reflect.DeepEqual(unrestricted, action)
	}
}
