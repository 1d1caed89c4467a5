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
		Options: bench.Options{Program: program, Clusters: clusters, Workers: bench.Workers}, Peaks: [2]float64{memory, 2 * memory},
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
	run.Drover.Load, run.KCP.Load = 4, 4
	g.Expect(run.Table()).NotTo(ContainElement(duration))
	g.Expect(Data{Results: []bench.Result{run.Drover, run.KCP}}.Losses()).To(ConsistOf("**Deletion:** 4.0 times the reads of the management cluster, 3.0 times the duration"))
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
	g.Expect(data.Published()).To(HaveExactElements(clusters(50), clusters(200)))

	// A measurement can end earlier for one program than for the other.
	data.Results[0].Phases[bench.Upgrade] = bench.Usage{}
	g.Expect(data.Comparison().Table()).To(BeEmpty())
}

func TestAShortRestGivesNoIdleCPU(t *testing.T) {
	g := NewWithT(t)
	run := Run{Drover: result("drover", 50, 100e6), KCP: result("kcp", 50, 200e6)}
	cpu := HaveField("Name", "CPU (millicores)")
	g.Expect(run.IdleTable()).To(ContainElement(cpu))
	run.Drover.Rest = time.Minute
	g.Expect(run.IdleTable()).NotTo(ContainElement(cpu))
}

func TestMemoryLimit(t *testing.T) {
	// The maxima are 300 and 600 MB. A quarter more is 358 and 715 MiB.
	NewWithT(t).Expect(Run{Drover: result("drover", 50, 300e6)}.MemoryLimits()).To(Equal([2]int{384, 768}))
}

func TestIdleClustersAreComparedInTheLargestRun(t *testing.T) {
	g := NewWithT(t)
	data := Data{Results: []bench.Result{result("drover", 50, 1), result("kcp", 50, 1), result("drover", 250, 1), result("kcp", 250, 1), result("drover", 1000, 1)}}
	data.Results[0].Phases[bench.Delete], data.Results[1].Phases[bench.Delete] = bench.Usage{}, bench.Usage{}
	g.Expect(data.Comparison().Drover.Clusters).To(Equal(50))
	g.Expect(data.Idle().Drover.Clusters).To(Equal(250))
}

func TestAnEstimateContinuesTheTwoLargestRuns(t *testing.T) {
	g := NewWithT(t)
	data := Data{Results: []bench.Result{result("drover", 10, 90e6), result("drover", 250, 100e6), result("drover", 1000, 400e6)}}
	g.Expect(data.Estimate(10000)).To(And(HaveField("Memory", 4000.0), HaveField("MemoryLimits", [2]int{4800, 9600})))
	g.Expect(Data{Results: data.Results[:1]}.Estimate(10000)).To(BeNil())
}

func TestTheSimulationIsCheckedByTheHeapForEachCluster(t *testing.T) {
	g, data := NewWithT(t), Data{}
	add := func(clusters int, isReal bool, heap float64) {
		for _, program := range []string{"drover", "kcp"} {
			r := result(program, clusters, 1)
			r.Real = isReal
			r.Phases[bench.Rest] = bench.Usage{Heap: heap}
			data.Results = append(data.Results, r)
		}
	}
	add(10, false, 22e6)
	add(10, true, 22.5e6)
	g.Expect(data.Checks()).To(BeEmpty())
	add(250, false, 70e6)
	g.Expect(data.Checks()).To(HaveExactElements(Check{"Drover", 10, 200, 250}, Check{"KubeadmControlPlane", 10, 200, 250}))
	g.Expect(data.Checks()[0].Difference()).To(Equal(25.0))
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
	g.Expect(Run{Drover: r}.HasFullRest()).To(BeFalse())
	r.Created, r.Unreachable = 5, 9
	g.Expect(Run{Drover: r}.Flags()).To(ContainSubstring("--workers=100 --created=5 --unreachable=9 "))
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
