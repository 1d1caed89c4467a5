package explorer

import (
	"fmt"

	"github.com/drover-project/drover/internal/sim/environment"
)

// describe returns a line for each server, and the decision of the planner.
func (t *narrator) describe(w *environment.World) []string {
	var out []string
	for i, s := range w.Servers {
		if s.Exists() {
			out = append(out, t.names[i]+": "+s.String())
		}
	}
	if !w.Quorum() {
		out = append(out, "etcd has no quorum")
	}
	if w.Rotation.Subject != environment.NoSubject {
		out = append(out, w.Rotation.String())
	}
	v := environment.Look(w)
	names := naming(0, 0)
	for i := range names.Machine {
		if t.names[i] != "" {
			names.Machine[i] = t.names[i]
		}
	}
	d := t.cache.decide(v.Observation(&names))
	switch {
	case d.Action != nil:
		out = append(out, fmt.Sprintf("Drover would %s (%s)", d.Action.Describe(), d.Rule))
	case d.Settled():
		out = append(out, "Drover has nothing to do")
	}
	for _, wait := range d.Waits {
		out = append(out, fmt.Sprintf("Drover waits (%s): %s", wait.Rule, wait.Message))
	}
	return out
}
