package bench

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/metrics"
)

func TestRequestsAreCountedByTarget(t *testing.T) {
	const text = `# TYPE rest_client_requests_total counter
rest_client_requests_total{code="200",host="127.0.0.1:6443",method="GET"} 7
rest_client_requests_total{code="200",host="127.0.0.1:6443",method="PATCH"} 2
rest_client_requests_total{code="200",host="127.128.3.1:16443",method="GET"} 5
rest_client_requests_total{code="200",host="127.128.4.1:16443",method="PATCH"} 1.2e+01
`
	u := Usage{}
	g := NewWithT(t)
	m, err := metrics.Parse(strings.NewReader(text))
	g.Expect(err).NotTo(HaveOccurred())
	u.add(m)
	g.Expect(u).To(Equal(Usage{Reads: 7, Writes: 2}))
}

func TestUpToDate(t *testing.T) {
	object := func(version string, generation, observed, ready int64) map[string]any {
		return map[string]any{
			"spec":     map[string]any{"version": version},
			"metadata": map[string]any{"generation": generation},
			"status":   map[string]any{"observedGeneration": observed, "replicas": int64(3), "upToDateReplicas": int64(3), "readyReplicas": ready},
		}
	}
	for name, c := range map[string]struct {
		object map[string]any
		want   bool
	}{
		"ready":           {object("b", 2, 2, 3), true},
		"old status":      {object("b", 2, 1, 3), false},
		"a server joins":  {object("b", 2, 2, 2), false},
		"old object":      {object("a", 1, 1, 3), false},
		"without servers": {map[string]any{}, false},
	} {
		NewWithT(t).Expect(upToDate(c.object, "b")).To(Equal(c.want), name)
	}
}
