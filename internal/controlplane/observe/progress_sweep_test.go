package observe

import (
	"testing"
	"time"
)

func TestProgressIsForgottenAfterAGap(t *testing.T) {
	p := &progress{clusters: map[string]*rollouts{}}
	begin := time.Unix(1e9, 0)
	see := func(cluster string, after time.Duration) *rollouts {
		r := p.of(cluster, begin.Add(after))
		r.seenAt = begin.Add(after)
		return r
	}
	see("other", 0)
	first := see("a", maxGap/2)
	see("b", maxGap/2)
	see("other", maxGap+time.Second) // sweeps, and finds no gap in a and b
	if see("a", 2*maxGap) == first {
		t.Error("the progress from before a gap is kept")
	}
	if p.clusters["b"] == nil {
		t.Error("each observation visits all clusters")
	}
	see("a", 3*maxGap)
	if len(p.clusters) != 1 {
		t.Errorf("clusters without observations are kept: %v", p.clusters)
	}
}
