package soak

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/test/support/need"
)

func TestTheAdditionsCombineWithAllKinds(t *testing.T) {
	need.Time(t)
	drawn := map[string]bool{}
	for bits := range uint64(1 << 9) {
		on := func(bit int) bool { return bits>>bit&1 == 1 }
		with := kinds{on(0), on(1), on(2), on(3), on(4), on(5), additions{int(bits >> 8), on(6), on(7)}}
		if restores := with.restores || with.git; (with.windows && restores) || (with.site && (restores || with.rotations)) {
			continue
		}
		for _, count := range []int{with.fewestSteps(), with.fewestSteps() + 10} {
			steps := harness.Must(parseSteps(stepsText(randomSteps(bits, 1, count, with))))
			has := additions{minor: contains(steps, "minor"), checks: contains(steps, "break-workload")}
			if hasAny(steps, workerOperations) {
				has.workers = 1
			}
			steps = slices.DeleteFunc(steps, step.waits)
			if has != with.additions || !with.areIn(steps) || len(steps) != count {
				t.Errorf("%+v: %v", with, steps)
			}
			for _, s := range steps {
				drawn[s.name] = true
			}
		}
	}
	for _, op := range (kinds{git: true, additions: additions{workers: 1, checks: true}}).optional() {
		if !drawn[op.name] {
			t.Errorf("%s is never drawn", op.name)
		}
	}
}

func TestThePrintedFlagsRepeatARun(t *testing.T) {
	printed := func(flags string) string {
		words, out, c := csv.NewReader(strings.NewReader("--dry-run "+flags)), &bytes.Buffer{}, Command(nil)
		words.Comma = ' '
		c.SetArgs(harness.Must(words.Read()))
		c.SetOut(out)
		if err := c.Execute(); err != nil {
			t.Fatal(err)
		}
		_, text, _ := strings.Cut(out.String(), ": ")
		return text
	}
	first := printed("--seed 1000001 --workers 2 --minor --health-checks --git --in-place --stall 2m")
	if again := printed(first); again != first || !strings.Contains(first, "--git --workers 2 --health-checks --stall 2m") {
		t.Errorf("got %s, then %s", first, again)
	}
}
