package environment

import "testing"

// The linter finds a Kind that Apply does not list. This test finds a Kind that Apply passes to the wrong function.
func TestModelKnowsEveryStep(t *testing.T) {
	for k := range numKinds {
		if sentences[k] == "" && k != lastProgress+1 { // the constant lastProgress leaves a gap
			t.Errorf("the Kind %d has no text", k)
		}
		w := Start{Servers: 3}.Worlds()[0]
		w.Apply(Step{Kind: k}) // panics for a Kind without an effect
	}
}
