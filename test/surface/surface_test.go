package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

// removedFile lists the released items that can't exist beside today's, under their reasons.
const removedFile = "removed.txt"

func readList(t *testing.T, name string) map[string]string {
	t.Helper()
	content, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return parseList(string(content))
}

// faults returns a sentence for each broken promise, and for each wrong exception.
func faults(today surface, released, removed map[string]string) []string {
	var out []string
	for item, release := range released {
		if _, excepted := removed[item]; !excepted && !today[item] {
			out = append(out, fmt.Sprintf("%s: released in %s, and missing today", item, release))
		}
	}
	for item, reason := range removed {
		switch _, wasReleased := released[item]; {
		case !wasReleased:
			out = append(out, fmt.Sprintf("%s: is in %s, but was never released", item, removedFile))
		case today[item]:
			out = append(out, fmt.Sprintf("%s: is in %s, but exists", item, removedFile))
		case reason == "":
			out = append(out, fmt.Sprintf("%s: is in %s without a reason", item, removedFile))
		}
	}
	slices.Sort(out)
	return out
}

func TestNothingReleasedIsRemoved(t *testing.T) {
	// The cache of go test sees only what the test process reads, so the process reads
	// the makefiles and the sources of the programs' flags, too.
	for _, folder := range []string{"../..", "../../scripts", "../../cmd/drover"} {
		if _, err := os.ReadDir(folder); err != nil {
			t.Fatal(err)
		}
	}
	today, err := extract(t.Context(), "../..")
	if err != nil {
		t.Fatal(err)
	}
	if found := faults(today, readList(t, releasedFile), readList(t, removedFile)); len(found) > 0 {
		t.Errorf("keep the released names beside the new ones (docs/support.md#what-drover-promises):\n%s", strings.Join(found, "\n"))
	}
}

// An extraction that finds nothing would promise nothing.
func TestTheListHasEveryKind(t *testing.T) {
	kinds := map[string]bool{}
	for item := range readList(t, releasedFile) {
		kinds[strings.Fields(item)[0]] = true
	}
	want := []string{"command", "condition", "crd", "event", "flag", "go", "json", "make", "metric", "reason", "rule"}
	if got := slices.Sorted(maps.Keys(kinds)); !slices.Equal(got, want) {
		t.Errorf("%s has the kinds %v, want %v", releasedFile, got, want)
	}
}

func TestFaultsNameTheItem(t *testing.T) {
	released := parseList("# v1\nflag a\nflag b\nflag c\n# v2\nflag d\nflag e\nflag f\n")
	removed := parseList("# A reason.\nflag b\nflag c\nflag x\n\nflag e\n")
	got := faults(surface{"flag a": true, "flag c": true, "flag f": true, "flag new": true}, released, removed)
	want := []string{
		"flag c: is in removed.txt, but exists",
		"flag d: released in v2, and missing today",
		"flag e: is in removed.txt without a reason",
		"flag x: is in removed.txt, but was never released",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
