package qualify

import (
	"testing"

	. "github.com/onsi/gomega"
)

func TestSelectAndShard(t *testing.T) {
	g := NewWithT(t)
	a, ab, one := Check{Name: "scenario/a"}, Check{Name: "scenario/ab"}, Check{Name: "soak/1"}
	all := []Check{a, ab, one}
	g.Expect(Select(all, nil)).To(Equal(all))
	g.Expect(Select(all, []string{"*"})).To(Equal(all))
	g.Expect(Select(all, []string{"scenario/a"})).To(HaveExactElements(a))
	g.Expect(Select(all, []string{"soak", "*/ab", "scenario"})).To(HaveExactElements(one, ab, a))
	for _, bad := range []string{"", "a", "scenarios", "["} {
		g.Expect(Select(all, []string{"soak", bad})).Error().To(HaveOccurred(), bad)
	}
	g.Expect(Shard(all, "1/2")).To(HaveExactElements(a, one))
	g.Expect(Shard(all, "2/2")).To(HaveExactElements(ab))
	for _, bad := range []string{"0/2", "3/2", "1/0", "1", "1/2x", "4/4"} {
		g.Expect(Shard(all, bad)).Error().To(HaveOccurred(), bad)
	}
}
