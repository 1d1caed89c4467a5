package qualify

import (
	"io"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/test/support/need"
)

func TestChecksArePackedByWhatTheyHaveUsed(t *testing.T) {
	type measured struct {
		check       Check
		cpu, memory int
	}
	lab := Check{Size: 1, MinCores: 0.25, MaxCores: 1}
	suite := Check{MinCores: 0.25, MaxCores: AllCores}
	builder := Check{MinCores: 0.25, MaxCores: AllCores, Builds: true}
	newLab, idleLab, greedyLab := measured{check: lab}, measured{lab, 1800, 100}, measured{lab, 7000, 100}
	large := measured{Check{Size: 2, MinCores: 2, MaxCores: 2}, 1, 1}
	fuzz := measured{Check{MinCores: 1, MaxCores: 1}, 1, 100}
	light := measured{suite, 1, 100}
	for name, test := range map[string]struct {
		checks []measured
		hours  int
	}{
		"two labs without a measurement":     {[]measured{newLab, newLab}, 1},
		"leave no processor":                 {[]measured{newLab, newLab, fuzz}, 2},
		"two idle labs leave one":            {[]measured{idleLab, idleLab, fuzz}, 1},
		"but not two":                        {[]measured{idleLab, idleLab, fuzz, fuzz}, 2},
		"never a third lab":                  {[]measured{idleLab, idleLab, idleLab}, 2},
		"a later check fills the gap":        {[]measured{idleLab, idleLab, idleLab, idleLab, fuzz, fuzz}, 2},
		"a lab counts as one core at most":   {[]measured{greedyLab, greedyLab}, 1},
		"a large lab runs alone":             {[]measured{large, light}, 2},
		"and is not overtaken":               {[]measured{light, large, light}, 3},
		"a suite without a measurement":      {[]measured{{check: suite}, light}, 2},
		"one builder at a time":              {[]measured{{builder, 1, 1}, {builder, 1, 1}, light}, 2},
		"memory":                             {[]measured{{suite, 1, 9000}, idleLab, idleLab}, 2},
		"more than the computer has":         {[]measured{{suite, 99999, 99999}}, 1},
		"alone, however little it has taken": {[]measured{{Check{Size: Alone}, 1, 1}, light}, 2},
	} {
		var result Result
		var checks []Check
		for i, m := range test.checks {
			m.check.Name = string(rune('a' + i))
			checks = append(checks, m.check)
			result.Records = append(result.Records, &Record{Name: m.check.Name, Seconds: 3600, CPUSeconds: m.cpu, MemoryMiB: m.memory})
		}
		clock, sum := result.Duration(checks, Room{Labs: 2, Cores: 2, Memory: 16 << 10})
		if clock != time.Duration(test.hours)*time.Hour || sum != time.Duration(len(checks))*time.Hour {
			t.Errorf("%s: got %s by the clock and %s together, want %d hours by the clock", name, clock, sum, test.hours)
		}
	}
}

func TestAProcessCountsThoughNoParentWaitsForIt(t *testing.T) {
	need.Time(t)
	g := inEmptyDir(t)
	// The child has used about a second when it makes the file. sleep waits for no child.
	const command = `sh -c 'trap "touch used; exec sleep 600" XCPU; ulimit -St 1; while :; do :; done' >/dev/null 2>&1 &
		until [ -e used ]; do sleep 0.1; done; exec sleep 5`
	used, err := shellIn(t.Context(), "", command, nil, io.Discard)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(used.cpu).To(BeNumerically(">=", 500*time.Millisecond))
}
