package replay

import (
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/sim/environment"
)

// The starts are equal except for a value that no observation shows.
func TestTheSearchDropsNoStartForItsPosition(t *testing.T) {
	hidden := map[string]func(*environment.World) *bool{
		"ClientPorts":     func(w *environment.World) *bool { return &w.ClientPorts },
		"RemovalsIgnored": func(w *environment.World) *bool { return &w.RemovalsIgnored },
	}
	for name, value := range hidden {
		for every := 1; every <= 3; every++ {
			r := New(environment.Budget{})
			for i, x := range record(t, environment.Start{Servers: 3, Surge: 1}, every) {
				if i > 0 {
					next, err := environment.ObservedStateOf(&x.seen, r.seen)
					if err != nil {
						t.Fatal(err)
					}
					var from []environment.World
					for _, w := range r.afterLastAction(r.worlds) {
						for _, *value(&w) = range []bool{false, true} {
							from = append(from, w)
						}
					}
					found := r.search(from, next)
					for _, want := range []bool{false, true} {
						alone := r.search(slices.DeleteFunc(slices.Clone(from), func(w environment.World) bool { return *value(&w) != want }), next)
						has := func(w environment.World) bool { return *value(&w) == want }
						if slices.ContainsFunc(alone, has) && !slices.ContainsFunc(found, has) {
							t.Errorf("every %d steps, observation %d: no World with %s %t is left", every, i, name, want)
						}
					}
				}
				if err := r.Next(x.seen, x.decision, x.done, !x.done); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
}

// Only a voter without a Node shows that Drover reaches client ports, and that may come at the end of a trace.
func TestClientPortsStayPossible(t *testing.T) {
	for _, o := range []environment.Start{{Servers: 3, Surge: 1, ClientPorts: true}, {Servers: 3, ClientPorts: true}} {
		for every := 1; every <= 3; every++ {
			r := New(environment.Budget{})
			for i, x := range record(t, o, every) {
				if err := r.Next(x.seen, x.decision, x.done, !x.done); err != nil {
					t.Fatal(err)
				}
				if !slices.ContainsFunc(r.worlds, func(w environment.World) bool { return w.ClientPorts }) {
					t.Fatalf("maxSurge %d, every %d steps: observation %d leaves no World with client ports", o.Surge, every, i)
				}
			}
		}
	}
}
