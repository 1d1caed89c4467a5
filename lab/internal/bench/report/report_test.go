package report

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/bench"
)

func result(program string, clusters int, memory float64) bench.Result {
	return bench.Result{
		Options: bench.Options{Program: program, Clusters: clusters}, Peak: 2 * memory,
		Phases: map[bench.Phase]bench.Usage{bench.Rest: {CPU: 1, Memory: memory}},
	}
}

func TestNewResultsReplaceOldOnes(t *testing.T) {
	g, folder := NewWithT(t), t.TempDir()
	g.Expect(os.Mkdir(filepath.Join(folder, "images"), 0o755)).To(Succeed())
	computer := bench.Computer{Hardware: "2 cores"}
	for _, r := range []bench.Result{result("drover", 50, 900e6), result("kcp", 50, 400e6), result("drover", 50, 100e6), result("drover", 200, 300e6)} {
		g.Expect(Add(folder, computer, r)).To(Succeed())
	}
	data, err := read(folder)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(data.Results).To(HaveLen(3))
	page, err := os.ReadFile(filepath.Join(folder, "performance.md"))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(string(page)).To(ContainSubstring("| memory (MB) | 100 | 400 | 0.25 |"))
	g.Expect(Add(folder, bench.Computer{Hardware: "4 cores"}, result("drover", 50, 1))).To(Succeed())
	data, err = read(folder)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(data.Results).To(HaveLen(1), "results of another computer are removed")
}

// The page in docs is the one that the current templates make of the data.
func TestPageIsCurrent(t *testing.T) {
	const docs = "../../../../docs"
	g := NewWithT(t)
	data, err := read(docs)
	g.Expect(err).NotTo(HaveOccurred())
	if len(data.Results) == 0 {
		t.Skip("no measurement has been published")
	}
	pages, err := data.pages()
	g.Expect(err).NotTo(HaveOccurred())
	for name, want := range pages {
		if got, err := os.ReadFile(filepath.Join(docs, name)); err != nil || string(got) != string(want) {
			t.Errorf("docs/%s is not up-to-date (%v); run `bin/bench --compare=`", name, err)
		}
	}
}

func TestSizesAreNearMeasuredOnes(t *testing.T) {
	interrupted := bench.Result{Options: bench.Options{Program: "drover", Clusters: 1000}}
	sizes := Data{Results: []bench.Result{result("drover", 30, 100e6), interrupted, result("kcp", 1000, 100e6)}}.Sizes()
	if got := sizes[len(sizes)-1].Clusters; got != 100 {
		t.Errorf("the largest recommended size is %d, want 100", got)
	}
}

// A measurement can end earlier for one program than for the other.
func TestOnlyCommonPhasesAreCompared(t *testing.T) {
	g := NewWithT(t)
	c := Comparison{Drover: result("drover", 50, 100e6), KCP: result("kcp", 50, 200e6)}
	g.Expect(c.Rows()).To(ContainElement(Row{"memory (MB)", 100, 200}))
	delete(c.KCP.Phases, bench.Rest)
	g.Expect(c.Rows()).NotTo(ContainElement(HaveField("Name", "memory (MB)")))
	g.Expect(Comparison{Drover: c.Drover}.Rows()).To(ContainElement(Row{"memory (MB)", 100, 0}))
}

func TestFlagsRepeatTheMeasurement(t *testing.T) {
	g := NewWithT(t)
	r := result("drover", 2, 1)
	r.Workers, r.Latency, r.Upgrades, r.Boot = 100, 50*time.Millisecond, 1, 30*time.Second
	g.Expect(Comparison{Drover: r}.Flags()).To(Equal("--clusters=2 --workers=100 --latency=50ms --until=rest --compare=drover"))
	r.Phases[bench.Upgrade], r.Phases[bench.After] = bench.Usage{}, bench.Usage{}
	g.Expect(Comparison{Drover: r, KCP: r}.Flags()).To(Equal("--clusters=2 --workers=100 --latency=50ms --upgrades=1 --boot=30s"))
}
