package explorer

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
)

// Move is one transition of the model: a step of the environment, or an action
// of Drover.
type Move struct {
	// Step is the step of the environment, if Stepped is true.
	Step    environment.Step
	Stepped bool
	// Choice is the action of Drover, nil for none. On and To are the indices
	// of its targets.
	Choice *environment.Choice
	On, To int
	// Unread are the sources that Drover could not read.
	Unread environment.Sources
	// Rule is the name of the rule that decided.
	Rule string
}

// Progress reports whether the move counts for I3, the promise that the goal
// remains reachable.
func (m *Move) Progress() bool {
	if m.Stepped {
		return m.Choice == nil && m.Step.Progress()
	}
	return m.Unread == 0
}

// fault reports whether the move costs a fault of the Budget.
func (m *Move) fault() bool {
	_, spent := environment.FaultOf(m.Step.Kind)
	return m.Stepped && spent
}

// successor is a World that a move leads to.
type successor struct {
	world    environment.World
	progress bool
	breach   string
	move     Move
}

// expander finds all successors of a World. An expander is for one goroutine.
type expander struct {
	environment.Assumptions
	readFailures bool

	cache  *cache
	buffer environment.Buffer
	key    []uint64
	out    []successor
	steps  []environment.Step
}

// result is what is known of the expanded World itself.
type result struct {
	// reached is true when the goal is reached and the planner agrees.
	reached bool
	// breach is the invariant that a decision breaks, empty for none.
	breach string
}

// judge returns the Verdict for a View.
func (x *expander) judge(v *environment.View) *Verdict {
	sorted := *v
	sorted.Sort()
	x.key = x.cache.codec.PackView(x.key[:0], &sorted)
	return x.cache.judge(&x.buffer, &sorted, x.key)
}

// expand sets x.out to the successors of a World.
func (x *expander) expand(w *environment.World) result {
	x.out = x.out[:0]
	now := environment.Look(w)
	j := x.judge(&now)
	done := j.settled() && w.AtGoal()
	res := result{reached: done || (len(j.Choices) == 0 && w.AwaitsOperator()), breach: j.Fault}
	x.carryOut(w, &now, j, Move{})
	if x.readFailures {
		x.unread(w, now, j)
	}
	x.steps = x.Steps(x.steps[:0], w)
	lost := w.Lost()
	for _, st := range x.steps {
		if !j.Advice.Allows(st) {
			continue
		}
		next := x.add(w, Move{Step: st, Stepped: true})
		next.world.Apply(st)
		if !lost {
			next.breach = x.StepBreach(st, w, &next.world)
		}
	}
	return res
}

// settled reports whether nothing is left to do, except for the finalizer of a
// deleted control plane.
func (j *Verdict) settled() bool {
	if len(j.Choices) == 1 {
		return j.Choices[0].Verb == environment.Finish
	}
	return j.Settled && len(j.Choices) == 0
}

// unread adds the actions of Drover after one read has failed. etcd is reached through the workload cluster. read is
// the Verdict without that failure.
func (x *expander) unread(w *environment.World, v environment.View, read *Verdict) {
	if v.WorkloadUnknown {
		return
	}
	v.ReadFailsOnce = true
	without := func(v environment.View, sources environment.Sources) {
		first := len(x.out)
		x.carryOut(w, &v, x.judge(&v), Move{Unread: sources})
		for i := first; i < len(x.out); i++ {
			if s := &x.out[i]; s.breach == "" {
				s.breach = guessBreach(w, s.move.Choice, read)
			}
		}
	}
	pods := v
	pods.PodsUnknown = true
	without(pods, environment.StaticPods)
	for i, s := range v.Servers {
		if s.Machine == environment.Deleting && s.Response == environment.Responds {
			member := v
			member.Servers[i].Response = environment.NoPath
			without(member, environment.OneMember)
		}
	}
	if !v.EtcdUnknown {
		v.EtcdUnknown = true
		without(v, environment.EtcdItself)
	}
	v.WorkloadUnknown = true
	without(v, environment.EtcdItself|environment.Workload)
	if v.Operation.FromMember {
		v.Survivors = environment.SurvivorsUnknown
		without(v, environment.EtcdItself|environment.Workload)
	}
}

// guessBreach checks that a failed read does not cause what Drover would not do after a complete read (I6). Steps that
// only come first in the order of the rules, and decide nothing about this Machine, leave that open.
func guessBreach(w *environment.World, c *environment.Choice, read *Verdict) string {
	stays := func(s environment.Server) bool { return s.Machine == environment.Staying }
	if c.Verb == environment.Create && !slices.ContainsFunc(w.Servers[:], stays) {
		return "" // a server is missing, whatever a read shows
	}
	mayLeadToIt := func(other environment.Choice) bool {
		switch other.Verb {
		case c.Verb, environment.MoveVirtualIP, environment.EndChange, environment.RestoreHooks, environment.Delete:
			return true
		default:
			return other.Verb == environment.RemoveMember && other.Precondition == model.HostFailed
		}
	}
	if (c.Verb == environment.Create || c.Verb == environment.Delete) && !slices.ContainsFunc(read.Choices, mayLeadToIt) {
		return "I6: a Machine is created or deleted only because a read has failed"
	}
	return ""
}

// carryOut adds the successors for every choice and each of its possible
// targets.
func (x *expander) carryOut(w *environment.World, v *environment.View, j *Verdict, m Move) {
	for k := range j.Choices {
		c := &j.Choices[k]
		m.Choice = c
		m.Rule = j.rules[k]
		if !c.On.Exists() {
			m.On, m.To = -1, -1
			x.try(w, m)
			continue
		}
		environment.Targets(c.On, v, w, func(on int) {
			m.On, m.To = on, -1
			if !c.To.Exists() {
				x.try(w, m)
				return
			}
			environment.Targets(c.To, v, w, func(to int) {
				if to != on {
					m.To = to
					x.try(w, m)
				}
			})
		})
	}
}

func (x *expander) try(w *environment.World, m Move) {
	after := *w
	if done, breach := x.Act(&after, *m.Choice, m.On, m.To); done {
		x.add(&after, m).breach = breach
	}
}

// add appends a successor with a copy of the World.
func (x *expander) add(w *environment.World, m Move) *successor {
	x.out = slices.Grow(x.out, 1)[:len(x.out)+1]
	s := &x.out[len(x.out)-1]
	s.world = *w
	s.progress = m.Progress()
	s.breach = ""
	s.move = m
	return s
}
