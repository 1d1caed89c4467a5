package rke2

import (
	"os"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"
)

func TestOnlyTheMarkerDecidesWhetherTheRuntimeIsUnpacked(t *testing.T) {
	const release = "v1.36.3+rke2r1"
	g, data := NewWithT(t), t.TempDir()
	containerd := filepath.Join(data, "bin", "containerd")
	g.Expect(stageRuntime(data, "v1.36.3+rke2r9")).To(Succeed())
	g.Expect(stageRuntime(data, release)).To(Succeed())
	markers, _ := filepath.Glob(filepath.Join(data, "data", "*", ".extracted"))
	g.Expect(markers).To(ConsistOf(ContainSubstring("v1.36.3-rke2r1-")))

	g.Expect(os.Truncate(containerd, 0)).To(Succeed())
	g.Expect(stageRuntime(data, release)).To(Succeed())
	g.Expect(os.ReadFile(containerd)).To(BeEmpty())

	g.Expect(os.Remove(markers[0])).To(Succeed())
	g.Expect(stageRuntime(data, release)).To(Succeed())
	g.Expect(os.ReadFile(containerd)).NotTo(BeEmpty())
}
