package stories

import (
	"flag"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/storytest"
)

// TestWalks goes at random through control planes that are too large to be
// walked whole: seven servers and many failures. A broken promise is shrunk to
// a short story.
func TestWalks(t *testing.T) {
	if seed := flag.Lookup("rapid.seed").Value; seed.String() == "0" {
		_ = seed.Set("1") // -rapid.seed chooses other walks
	}
	rapid.Check(t, func(t *rapid.T) {
		o := environment.Start{Servers: rapid.IntRange(1, 7).Draw(t, "servers"), Surge: 1, AtRest: rapid.Bool().Draw(t, "at rest")}
		if o.Servers >= 3 {
			o.Surge = rapid.IntRange(0, 1).Draw(t, "surge")
		}
		for f := environment.HostFailure; f < environment.NumFaults; f++ {
			if !f.IsPart() {
				o.Budget[f] = uint8(rapid.IntRange(0, 2).Draw(t, "budget"))
			}
		}
		// Faults without a guarantee (docs/safety.md).
		for _, f := range []environment.Fault{environment.HookLoss, environment.WholeDelete, environment.KubeletFailure, environment.EtcdReset} {
			o.Budget[f] = 0
		}
		o.ClientPorts = o.Budget[environment.BadChange] > 0 // a bad change can stop kubelets
		walk(t, storytest.NewStage(o))
	})
}

// walk lets the story begin at random, and then waits for its end.
func walk(t *rapid.T, s *storytest.Stage) {
	s.FailuresDuringRemoval = false
	var told []string
	tell := func(line string) { told = append(told, line) }
	broken := func(err error) {
		if err != nil {
			t.Fatalf("%v\n%s\n%s", err, strings.Join(told, "\n"), strings.Join(s.Servers(), "\n"))
		}
	}
	for range rapid.IntRange(0, 60).Draw(t, "steps") {
		if s.World.Lost() || s.World.FreeIndex() < 0 {
			return
		}
		if rapid.Bool().Draw(t, "Drover") {
			d, done, err := s.Drover()
			if done {
				tell("Drover: " + d.Action.Describe())
			}
			broken(err)
			continue
		}
		steps, texts := s.Steps()
		if len(steps) == 0 {
			continue
		}
		i := rapid.IntRange(0, len(steps)-1).Draw(t, "step")
		tell(texts[i])
		broken(s.Apply(steps[i]))
	}
	if !s.World.Quorum() || s.World.FreeIndex() < 0 {
		return
	}
	s.World.FaultsLeft = environment.Budget{}
	if s.World.Defect != environment.NoDefect {
		broken(s.Happens("a user sets the spec back"))
	}
	broken(s.Run("", 2000, tell))
	if s.World.Quorum() && !s.Reached() {
		t.Fatalf("the goal is not reached\n%s\n%s", strings.Join(told, "\n"), strings.Join(s.Servers(), "\n"))
	}
}
