package wave

import (
	"testing"
)

func TestValueDoesNotSoakWithUnreadChecks(t *testing.T) {
	for _, hasChecks := range []bool{false, true} {
		f := newFleet(t, files("old"), files("old"))
		unwatched := Sample{Complete: true, Health: NotChecked, HasChecks: hasChecks}
		f.give(canary, files("new"))
		f.running[canary] = files("new")
		f.see(canary, files("new"), unwatched)
		if watched := f.judge()[canary].Watched; watched != hasChecks {
			t.Errorf("with checks %t: the canary is watched: %t", hasChecks, watched)
		}

		f.now = f.now.Add(soak)
		f.see(canary, files("new"), unwatched)
		if onTrial := len(f.members[canary].Record.unsoaked()) > 0; onTrial != hasChecks {
			t.Errorf("with checks %t: the value is on trial: %t", hasChecks, onTrial)
		}

		f.complete(canary, files("new"))
		if len(f.members[canary].Record.unsoaked()) > 0 || f.judge()[canary].Watched {
			t.Errorf("with checks %t: the value has not soaked, or the canary is still watched", hasChecks)
		}
	}
}

func TestValueSoaksWhereNobodyReadsTheChecks(t *testing.T) {
	for name, member := range map[string]int{"a passed canary": canary, "the last wave": canary + 1} {
		f := newFleet(t, files("old"), files("old"))
		f.give(member, files("new"))
		f.running[member] = files("new")
		for range 2 {
			f.members[member].Passed = member == canary
			f.judge()
			f.see(member, files("new"), Sample{Complete: true, Health: NotChecked, HasChecks: true})
			f.now = f.now.Add(soak)
		}
		if len(f.members[member].Record.unsoaked()) > 0 {
			t.Errorf("%s: the value has not soaked", name)
		}
	}
}
