// Package walktest makes random stories.
package walktest

import (
	"math/rand/v2"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/storytest"
)

// Walk calls look for each observation of one random story with faults. The same seed gives the same story. servers
// describes the moment.
func Walk(seed uint64, look func(s model.Observation, servers string)) {
	random := rand.New(rand.NewPCG(seed, 0))
	o := environment.Start{Servers: []int{1, 3, 3, 5}[random.IntN(4)], Surge: 1, AtRest: random.IntN(3) == 0, InPlace: environment.Mode(random.IntN(3))}
	if o.InPlace != environment.Never {
		o.Reboot, o.Renewal = random.IntN(4) == 0, random.IntN(4) == 0
	}
	for range 3 {
		if f := environment.Fault(random.IntN(int(environment.NumFaults))); f >= environment.HostFailure && !f.IsPart() {
			o.Budget[f] = 1
		}
	}
	stage := storytest.NewStage(o)
	for range 60 {
		look(stage.Observation(), strings.Join(stage.Servers(), "\n"))
		if stage.World.FreeIndex() < 0 {
			return
		}
		// The explorer reports the invariants that a step breaks.
		if steps, _ := stage.Steps(); len(steps) > 0 && random.IntN(2) == 0 {
			_ = stage.Apply(steps[random.IntN(len(steps))])
		} else {
			_, _, _ = stage.Drover()
		}
	}
}
