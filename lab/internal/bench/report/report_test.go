package report

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/bench"
)

func result(program string, clusters int, memory float64) bench.Result {
	return bench.Result{
		Options: bench.Options{Program: program, Clusters: clusters}, Peaks: [2]float64{memory, 2 * memory},
		Phases: map[bench.Phase]bench.Usage{bench.Rest: {CPU: 1, Anonymous: memory}},
	}
}

func TestNewResultsReplaceOldOnes(t *testing.T) {
	g, folder := NewWithT(t), t.TempDir()
	for _, r := range []bench.Result{result("drover", 50, 900e6), result("kcp", 50, 400e6), result("drover", 50, 100e6), result("drover", 200, 300e6)} {
		g.Expect(Add(folder, r)).To(Succeed())
	}
	data, err := read(folder)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(data.Results).To(HaveLen(3))
	page, err := os.ReadFile(filepath.Join(folder, "performance.md"))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(string(page)).To(ContainSubstring("| Idle | memory (MB) | 100 | 400 | 0.25 |"))
}

// The page in docs is the one that the current templates make of the data.
func TestPageIsCurrent(t *testing.T) {
	const docs = "../../../../docs"
	g := NewWithT(t)
	data, err := read(docs)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(data.Comparison()).NotTo(BeNil(), "the page needs a run of both programs")
	g.Expect(data.Results).To(HaveEach(HaveField("Commit", Not(BeEmpty()))))
	want, err := data.page()
	g.Expect(err).NotTo(HaveOccurred())
	if got, err := os.ReadFile(filepath.Join(docs, pageFile)); err != nil || string(got) != string(want) {
		t.Errorf("docs/%s is not up-to-date (%v); run `bin/bench --compare=`", pageFile, err)
	}
}

func TestABusyRunHasNoDurationsButNamesItsLosses(t *testing.T) {
	g := NewWithT(t)
	run := Run{Drover: result("drover", 50, 100e6), KCP: result("kcp", 50, 200e6)}
	run.Drover.Phases[bench.Delete] = bench.Usage{Seconds: 300, Reads: 40, Writes: 5}
	run.KCP.Phases[bench.Delete] = bench.Usage{Seconds: 100, Reads: 10, Writes: 6}
	duration := HaveField("Name", "duration (s)")
	g.Expect(run.Table()).To(ContainElement(duration))
	run.Drover.Load = 4
	g.Expect(run.Table()).NotTo(ContainElement(duration))
	g.Expect(run.Losses()).To(ConsistOf("**Deletion:** 4.0 times the reads of the management cluster, 3.0 times the duration"))
}

func TestOnlyComparableResultsShareATable(t *testing.T) {
	g := NewWithT(t)
	earlier, workers, slow := result("kcp", 200, 1), result("drover", 1, 1), result("drover", 300, 1)
	earlier.Commit, workers.Workers, slow.Latency = "other", 100, time.Second
	interrupted := bench.Result{Options: bench.Options{Program: "drover", Clusters: 1000}}
	data := Data{Results: []bench.Result{result("drover", 50, 1), result("kcp", 50, 1), result("drover", 200, 1), earlier, slow, interrupted, workers}}
	clusters := func(n int) OmegaMatcher { return HaveField("Drover.Clusters", n) }
	g.Expect(data.Comparison()).To(clusters(50))
	g.Expect(data.Growth()).To(HaveExactElements(clusters(50), clusters(200)))
	g.Expect(data.Published()).To(HaveExactElements(clusters(50), clusters(200), clusters(1)))

	// A measurement can end earlier for one program than for the other.
	data.Results[0].Phases[bench.Upgrade] = bench.Usage{}
	g.Expect(data.Comparison().Table()).To(HaveEach(HaveField("Phase", "Idle")))
}

func TestMemoryLimit(t *testing.T) {
	// The maximum is 600 MB. A quarter more is 715 MiB.
	NewWithT(t).Expect(Run{Drover: result("drover", 50, 300e6)}.MemoryLimit()).To(Equal(768))
}

func TestFlagsRepeatTheMeasurement(t *testing.T) {
	g := NewWithT(t)
	r := result("drover", 2, 1)
	r.Workers, r.Latency, r.Upgrades, r.Boot = 100, 50*time.Millisecond, 1, 30*time.Second
	g.Expect(Run{Drover: r}.Flags()).To(Equal("--clusters=2 --workers=100 --latency=50ms --until=rest --compare=drover"))
	r.Phases[bench.Upgrade], r.Phases[bench.After] = bench.Usage{}, bench.Usage{}
	g.Expect(Run{Drover: r, KCP: r}.Flags()).To(Equal("--clusters=2 --workers=100 --latency=50ms --upgrades=1 --boot=30s"))
	delete(r.Phases, bench.After)
	r.Phases[bench.Delete], r.Brief, r.Rest = bench.Usage{}, true, time.Minute
	g.Expect(Run{Drover: r, KCP: r}.Flags()).To(HaveSuffix("--boot=30s --rest=1m0s --brief=true"))
	g.Expect(Data{Results: []bench.Result{r}}.page()).To(ContainSubstring("only a part of these checks"))
}

func TestPrintShowsTheRatios(t *testing.T) {
	g := NewWithT(t)
	drover, kcp := result("drover", 50, 100e6), result("kcp", 50, 200e6)
	drover.Phases[bench.Delete], kcp.Phases[bench.Delete] = bench.Usage{Seconds: 90, Reads: 40}, bench.Usage{Seconds: 100}
	var out strings.Builder
	g.Expect(Print(&out, []bench.Result{drover})).To(Succeed())
	g.Expect(out.String()).To(BeEmpty())
	g.Expect(Print(&out, []bench.Result{drover, kcp})).To(Succeed())
	g.Expect(out.String()).To(And(MatchRegexp(`Deletion +duration \(s\) +90 +100 +0.90\n`), MatchRegexp(`reads of the management cluster +40 +0 +\n`)))
}
