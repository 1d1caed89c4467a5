package apiserver

import (
	"fmt"
	"testing"
	"time"

	"github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/drover-project/drover/internal/management/written"
)

// patience is the timeout of waits, which is sufficient for busy computers.
const patience = 5 * time.Minute

// ExpectQuiet calls reconcile until no object changes, and then three more times, in
// which no object may change. objects reads the API server without a cache. cached is
// the client of the reconcilers.
//
// Controllers of this process may reconcile the same objects meanwhile. A reconcile
// without a write is therefore no proof while a cache is outdated or a controller is active.
func ExpectQuiet(t *testing.T, cached client.Client, objects func() []client.Object, reconcile func()) {
	t.Helper()
	g := gomega.NewWithT(t)
	var settled []client.Object
	g.Eventually(func(attempt gomega.Gomega) {
		settled = objects()
		for _, object := range settled {
			attempt.Expect(written.Await(t.Context(), cached, typed(cached, object))).To(gomega.Succeed())
		}
		reconcile()
		g.Eventually(activeWorkers).WithTimeout(patience).Should(gomega.BeZero(), "active workers")
		attempt.Expect(byName(objects())).To(gomega.BeComparableTo(byName(settled)))
	}).WithTimeout(patience).Should(gomega.Succeed(), "the objects change with each reconcile")
	for range 3 {
		reconcile()
		g.Expect(byName(objects())).To(gomega.BeComparableTo(byName(settled)), "written without a change")
	}
}

// typed returns an object with the type of the client's scheme, if the scheme contains
// the kind. Unstructured objects do not come from the cache of typed objects.
func typed(c client.Client, object client.Object) client.Object {
	out, err := c.Scheme().New(object.GetObjectKind().GroupVersionKind())
	if err != nil || c.Scheme().Convert(object, out, nil) != nil {
		return object
	}
	return out.(client.Object)
}

func byName(objects []client.Object) map[string]client.Object {
	out := map[string]client.Object{}
	for _, object := range objects {
		out[fmt.Sprintf("%s (%s)", object.GetName(), object.GetUID())] = object
	}
	return out
}

// activeWorkers returns the number of reconciles that the controllers of this process run.
func activeWorkers() (sum float64, err error) {
	families, err := metrics.Registry.Gather()
	for _, family := range families {
		if family.GetName() == "controller_runtime_active_workers" {
			for _, series := range family.GetMetric() {
				sum += series.GetGauge().GetValue()
			}
		}
	}
	return sum, err
}
