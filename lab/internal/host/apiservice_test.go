package host

import (
	"maps"
	"testing"

	discoveryv1 "k8s.io/api/discovery/v1"
)

func TestPreviousEndpointsRemainAsExcludedBackends(t *testing.T) {
	const a, b = "10.77.1.1", "10.77.1.2"
	known := endpoints{}
	for _, step := range []struct {
		current  string
		excluded map[string]bool
	}{
		{a, map[string]bool{a: false}},
		{b, map[string]bool{a: true, b: false}},
		{a, map[string]bool{a: false, b: true}},
	} {
		got := map[string]bool{}
		for _, backend := range known.update(&discoveryv1.EndpointSlice{Endpoints: []discoveryv1.Endpoint{{Addresses: []string{step.current}}}}) {
			got[backend.IP.String()] = backend.Excluded
		}
		if !maps.Equal(got, step.excluded) {
			t.Errorf("with the endpoint %s, excluded: %v, want %v", step.current, got, step.excluded)
		}
	}
}
