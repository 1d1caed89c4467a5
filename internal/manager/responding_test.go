package manager

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"sigs.k8s.io/cluster-api/controllers/clustercache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// probed is a ClusterCache that is connected, with the given number of failed
// health probes.
type probed struct {
	clustercache.ClusterCache
	failures, given int
}

func (p *probed) GetHealthCheckingState(context.Context, client.ObjectKey) clustercache.HealthCheckingState {
	return clustercache.HealthCheckingState{ConsecutiveFailures: p.failures}
}

func (p *probed) GetUncachedClient(context.Context, client.ObjectKey) (client.Client, error) {
	p.given++
	return nil, nil //nolint:nilnil // only counted
}

// A request to an unreachable API server occupies a worker until the timeout. 300
// unreachable clusters would occupy all workers.
func TestNoRequestsToUnreachableClusters(t *testing.T) {
	texts := map[string]bool{}
	for failures, want := range map[int]int{0: 1, 1: 1, 2: 0, 4: 0} {
		p := &probed{failures: failures}
		_, err := responding{p}.GetUncachedClient(t.Context(), client.ObjectKey{})
		if p.given != want {
			t.Errorf("after %d failed probes %d clients were given, want %d", failures, p.given, want)
		}
		if errors.Is(err, clustercache.ErrClusterNotConnected) != (want == 0) {
			t.Errorf("after %d failed probes: %v", failures, err)
		}
		texts[fmt.Sprint(err)] = true
	}
	// The text is part of the status. If it changed with each probe, Drover would write the
	// status of all unreachable clusters again and again.
	if len(texts) != 2 {
		t.Errorf("one text for all failures, and none without: %v", texts)
	}
}
