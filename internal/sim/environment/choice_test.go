package environment

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
)

// Each action needs a verb of its own, a text, and an effect on one of a few Worlds.
func TestModelKnowsEveryAction(t *testing.T) {
	seen := map[Verb]bool{Nothing: true}
	for _, action := range model.Actions() {
		c := InstructionOf(action).Choice // panics for an unknown action
		if seen[c.Verb] || int(c.Verb) >= len(phrases) || phrases[c.Verb] == "" {
			t.Errorf("%T has no verb and text of its own", action)
		}
		seen[c.Verb] = true
		// The finalizer of the control plane is not part of a World.
		if c.Verb != Finish && !isCarriedOut(c) {
			t.Errorf("%T is never carried out", action)
		}
	}
	if len(seen) != len(phrases) {
		t.Errorf("%d of %d verbs have an action", len(seen), len(phrases))
	}
}

func isCarriedOut(c Choice) bool {
	for _, prepare := range []func(*World){
		func(w *World) { w.Servers[0].Record = Prepared },
		func(w *World) { w.Servers[0].Record = Announced },
		func(w *World) { w.Servers[0].PreDrainHook = false },
		func(w *World) { w.WholeDeleted = true },
		func(w *World) { w.Placeholder = true },
		func(w *World) { w.FromBackup = true },
		func(w *World) { w.PreviousNode = PreviousNodeSilent },
		func(w *World) { w.Operation = Operation{Kind: Restore, PreviousNodes: true} },
	} {
		w := Start{Servers: 3}.Worlds()[0]
		prepare(&w)
		if w.carryOut(c, 0, 1).done {
			return true
		}
	}
	return false
}
