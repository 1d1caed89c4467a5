// Package replay checks that the model of internal/sim/environment can do what
// a real control plane did.
package replay

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
)

// Replay follows the observations of one control plane. An observation does not
// show everything. A Replay therefore holds every World that fits the
// observations.
type Replay struct {
	environment.Assumptions
	may   environment.Budget
	codec *environment.Codec

	seen   *environment.ObservedState
	worlds []environment.World
	last   model.Decision
	looks  int
	done   []bool // whether the last action may have been carried out, and not
}

// New returns a Replay in which the given faults may have happened.
func New(faults environment.Budget) *Replay {
	return &Replay{
		Assumptions: environment.Assumptions{FailuresDuringRemoval: true, Restarts: true, HooksGetLost: true, Upkeep: true, Elections: true, NodesDisappearFirst: true, Observed: true},
		may:         faults,
		codec:       environment.NewCodec(environment.Room{Servers: environment.MaxServers, Rotation: true, Budget: faults}),
	}
}

// Gap is the error for a change that the model can't make, or a decision that
// the planner would not make today.
type Gap struct{ Reason string }

// Error implements error.
func (g Gap) Error() string { return g.Reason }

// Next adds an observation and the decision on it. The arguments mayDone and
// mayNot report whether the action may have been carried out, and whether the
// action may not have been carried out. The error is a Gap or
// environment.ErrNotModelled.
func (r *Replay) Next(s model.Observation, d model.Decision, mayDone, mayNot bool) error {
	if difference := Difference(s, d); difference != "" {
		return Gap{"the planner would decide otherwise today: " + difference}
	}
	return r.NextAsRecorded(s, d, mayDone, mayNot)
}

// NextAsRecorded is Next for the decision of another release, which today's planner
// need not repeat.
func (r *Replay) NextAsRecorded(s model.Observation, d model.Decision, mayDone, mayNot bool) error {
	// The model begins where Drover sees the members, and knows that they are those of its Machines.
	if r.seen == nil && (s.ControlPlane.Datastore == model.Inaccessible || s.Backup != nil) {
		return nil
	}
	if s.Backup != nil || len(s.ControlPlane.ForeignMachines)+len(s.ControlPlane.UnmanagedServers) > 0 {
		return fmt.Errorf("servers that Drover does not manage: %w", environment.ErrNotModelled)
	}
	next, err := environment.ObservedStateOf(&s, r.seen)
	if err != nil {
		return err
	}
	if r.seen == nil && blind(next) {
		return nil
	}
	if r.seen == nil {
		r.worlds = next.Worlds(r.may)
	} else if err := r.follow(next); err != nil {
		return err
	}
	r.looks++
	r.seen = next
	r.last = asModelled(&s, d)
	r.done = r.done[:0]
	if mayDone && d.Action != nil {
		r.done = append(r.done, true)
	}
	if mayNot || d.Action == nil {
		r.done = append(r.done, false)
	}
	return nil
}

// asModelled takes a renewal for a change if the renewal is all that makes the server outdated, as the ObservedState does.
func asModelled(s *model.Observation, d model.Decision) model.Decision {
	if a, prepares := d.Action.(model.PrepareChange); prepares && a.Purpose == model.ForRenewal {
		if m, _ := s.MachineByName(a.Machine); len(m.Outdated) <= 1 {
			d.Action = model.PrepareChange{Machine: a.Machine}
		}
	}
	return d
}

// Outcome sets the outcome of the last action, if the outcome was not known at
// the call of Next.
func (r *Replay) Outcome(mayDone, mayNot bool) {
	if r.seen == nil || r.last.Action == nil {
		return
	}
	r.done = r.done[:0]
	if mayDone {
		r.done = append(r.done, true)
	}
	if mayNot {
		r.done = append(r.done, false)
	}
}

// Followed returns the number of observations that were checked. Observations
// before the first one with a member list are skipped.
func (r *Replay) Followed() int { return r.looks }

// blind reports whether the manager has just started, or has just got access to
// etcd, and has not reached the existing control plane yet. A control plane exists
// if a Machine has a Node.
func blind(o *environment.ObservedState) bool {
	exists := o.View.Initialized
	for _, s := range o.View.Servers {
		exists = exists || s.NodeRef
	}
	if o.View.External {
		return exists && o.View.WorkloadUnknown
	}
	return exists && o.View.EtcdUnknown
}

// follow finds the Worlds that fit the next observation. No step changes ClientPorts, so a value that is dropped for its
// cost would never return. The Worlds of each value therefore compete only with each other.
func (r *Replay) follow(next *environment.ObservedState) error {
	var found []environment.World
	acted := false
	for _, clientPorts := range []bool{false, true} {
		worlds := slices.DeleteFunc(slices.Clone(r.worlds), func(w environment.World) bool { return w.ClientPorts != clientPorts })
		if from := r.afterLastAction(worlds); len(from) > 0 {
			acted = true
			found = append(found, r.explain(worlds, from, next)...)
		}
	}
	if !acted {
		return Gap{fmt.Sprintf("the model would have refused to %s", r.last.Action.Describe())}
	}
	if len(found) == 0 {
		return Gap{"the model can't get from\n" + words(r.seen) + "\nto\n" + words(next)}
	}
	r.worlds = found
	return nil
}

// afterLastAction returns the Worlds after each possible outcome of the last action.
func (r *Replay) afterLastAction(worlds []environment.World) []environment.World {
	var out []environment.World
	for _, w := range worlds {
		for _, done := range r.done {
			if after, ok := r.after(w, done); ok {
				out = append(out, after)
			}
		}
	}
	return out
}

// explain returns the Worlds that fit the next observation. before and after are the Worlds around the last action.
func (r *Replay) explain(before, after []environment.World, next *environment.ObservedState) []environment.World {
	found := r.search(after, next)
	if len(found) == 0 {
		found = r.search(r.lateActions(before), next)
	}
	if len(found) == 0 {
		found = r.searchMixed(after, next)
	}
	return found
}

// lateActions returns the Worlds in which a step happened between the
// observation and the action.
func (r *Replay) lateActions(worlds []environment.World) []environment.World {
	var out []environment.World
	for _, w := range worlds {
		for _, st := range r.Steps(nil, &w) {
			later := w
			later.Apply(st)
			if after, ok := r.after(later, true); ok && slices.Contains(r.done, true) {
				out = append(out, after)
			}
		}
	}
	return out
}

// after returns the World after the last action, if the action was carried out.
func (r *Replay) after(w environment.World, done bool) (environment.World, bool) {
	if !done {
		return w, true
	}
	order := environment.InstructionOf(r.last.Action)
	if order.Verb == environment.Finish {
		return w, true
	}
	r.seen.Request(&w)
	on, to := order.Indices(&r.seen.Names)
	ok, _ := r.Act(&w, order.Choice, on, to)
	return w, ok
}

// words describes an observation.
func words(o *environment.ObservedState) string {
	var out []string
	for i, s := range o.View.Servers {
		if s.Exists() {
			text := s.String()
			out = append(out, "  "+o.Names.Machine[i]+": "+text+[...]string{"", ", responds", ", does not respond"}[s.Response])
		}
	}
	if o.View.EtcdUnknown {
		out = append(out, "  etcd could not be read")
	}
	return strings.Join(out, "\n")
}

// IsGap reports whether an error is a Gap.
func IsGap(err error) bool {
	return errors.As(err, new(Gap))
}
