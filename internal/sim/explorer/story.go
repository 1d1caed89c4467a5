package explorer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/sim/environment"
)

// Story is one path through the model in words.
type Story struct {
	// Breach is the invariant that is broken at the end.
	Breach string
	// Begin describes the first World.
	Begin string
	// Steps are the steps, in order.
	Steps []string
	// End describes the servers at the end, and the decision of the planner.
	End []string
}

// String returns the story as text.
func (s *Story) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\nStart: %s.\n", s.Breach, s.Begin)
	for i, step := range s.Steps {
		fmt.Fprintf(&b, "%3d. %s\n", i+1, step)
	}
	b.WriteString("\nEnd:\n")
	for _, line := range s.End {
		fmt.Fprintf(&b, "     %s\n", line)
	}
	return b.String()
}

// narrator converts a path of an exploration to a Story.
type narrator struct {
	*expander
	names [environment.MaxServers]string
	made  int
}

// story returns the Story that leads to a finding. An exploration visits
// reduced Worlds; the steps of the Story are those of unreduced Worlds.
func (e *exploration) story(f finding) *Story {
	var path []origin
	for id := f.state; ; {
		s, n := e.index(id)
		o := s.origin(n)
		if o.from == noOrigin {
			break
		}
		path = append(path, o)
		id = o.from
	}
	slices.Reverse(path)
	first := f.state
	if len(path) > 0 {
		first = path[0].from
	}
	if f.move >= 0 {
		path = append(path, origin{from: f.state, move: uint32(f.move)})
	}
	t := &narrator{expander: e.expander()}
	// An unreduced World may have more servers than the exploration has room for.
	t.cache = newCache(e.Decide, environment.NewCodec(environment.Room{Servers: environment.MaxServers, Rotation: true}))
	w := e.world(first)
	out := &Story{Breach: f.breach, Begin: t.begin(&w)}
	for _, o := range path {
		from := e.world(o.from)
		t.expand(&from)
		next := t.out[o.move]
		out.Steps = append(out.Steps, t.follow(&w, t.standIn(next.world), next.breach)...)
	}
	out.End = t.describe(&w)
	return out
}

// begin names the servers of the first World.
func (t *narrator) begin(w *environment.World) string {
	n, outdated := 0, 0
	for i, s := range w.Servers {
		if !s.Exists() {
			continue
		}
		n++
		t.names[i] = t.next()
		if s.Outdated {
			outdated++
		}
	}
	return fmt.Sprintf("%d servers, %d of them outdated; replicas %d, maxSurge %d", n, outdated, w.Replicas, w.Surge)
}

func (t *narrator) next() string {
	t.made++
	return fmt.Sprintf("cp-%d", t.made)
}

// standIn returns the reduced World.
func (t *narrator) standIn(w environment.World) environment.World {
	t.Reduce(&w)
	w.Sort()
	return w
}

// missingStep stands for a move that is not possible in the unreduced World.
// Such a move would be a fault of the reduction.
const missingStep = "(missing step)"

// partialPath is a World with the steps that led to it.
type partialPath struct {
	world environment.World
	steps []environment.Step
}

// follow finds the steps in the unreduced World that correspond to the next
// move, and returns their texts. The last step must lead to the same reduced
// World and break the same invariant.
func (t *narrator) follow(w *environment.World, to environment.World, breach string) []string {
	known := map[environment.World]bool{*w: true}
	for open := []partialPath{{world: *w}}; len(open) > 0; open = open[1:] {
		at := open[0]
		t.expand(&at.world)
		for i := range t.out {
			s := &t.out[i]
			if s.breach == breach && t.standIn(s.world) == to {
				return t.tell(w, at.steps, s)
			}
		}
		for i := range t.out {
			s := &t.out[i]
			isImmediateStep := s.move.Stepped && s.move.Choice == nil && s.move.Step.Immediate()
			if isImmediateStep && !known[s.world] {
				known[s.world] = true
				open = append(open, partialPath{world: s.world, steps: append(slices.Clone(at.steps), s.move.Step)})
			}
		}
	}
	return []string{missingStep}
}

// tell carries out the steps and the move, and returns their texts.
func (t *narrator) tell(w *environment.World, steps []environment.Step, s *successor) []string {
	var out []string
	for _, st := range steps {
		out = append(out, st.Text(&t.names))
		w.Apply(st)
	}
	for i := range s.world.Servers {
		if s.world.Servers[i].Exists() && !w.Servers[i].Exists() {
			t.names[i] = t.next()
		}
	}
	out = append(out, s.move.text(&t.names))
	*w = s.world
	return out
}

// text returns the move in words.
func (m *Move) text(names *[environment.MaxServers]string) string {
	var parts []string
	if m.Stepped {
		parts = append(parts, m.Step.Text(names))
	}
	if m.Choice != nil {
		action := fmt.Sprintf("Drover: %s (%s)", m.Choice.Text(names, m.On, m.To), m.Rule)
		if m.Unread != 0 {
			action += ", while it can't read " + m.Unread.Text()
		}
		parts = append(parts, action)
	}
	return strings.Join(parts, "; then ")
}
