package replay

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
)

// The Machine controller drains again at each look, so a trace can show the drain and the wait for volumes in any order.
func TestWaitForVolumes(t *testing.T) {
	const drain, volumes, hook = environment.Draining, environment.WaitingForVolumes, environment.WaitingForPreTerminate
	for name, c := range map[string]struct {
		phases []environment.Phase
		gap    bool
	}{
		"no volumes":             {phases: []environment.Phase{drain, hook}},
		"volumes":                {phases: []environment.Phase{drain, volumes, hook}},
		"the drain is not seen":  {phases: []environment.Phase{environment.WaitingForPreDrain, volumes}},
		"a new pod is drained":   {phases: []environment.Phase{volumes, drain, volumes, hook}},
		"volumes after the hook": {phases: []environment.Phase{hook, volumes}, gap: true},
	} {
		t.Run(name, func(t *testing.T) {
			w := environment.Start{Servers: 2, Surge: 1}.Worlds()[0]
			names := environment.Names{Machine: [environment.MaxServers]string{"cp-a", "cp-b"}, Member: [environment.MaxServers]uint64{1, 2}}
			s := &w.Servers[1]
			s.Machine = environment.Deleting
			s.PreDrainHook = false
			r := New(environment.Budget{})
			for i, phase := range c.phases {
				s.Phase = phase
				v := environment.Look(&w)
				err := r.NextAsRecorded(v.Observation(&names), model.Decision{}, false, true)
				if wantGap := c.gap && i > 0; (err != nil) != wantGap {
					t.Fatalf("observation %d: got %v, want a gap: %v", i, err, wantGap)
				}
			}
		})
	}
}
