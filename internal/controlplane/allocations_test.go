//go:build !race

// The race detector makes a program allocate more.

package controlplane

import (
	"testing"

	. "github.com/onsi/gomega"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Garbage determines the CPU time and the memory of a manager with many clusters.
func TestAllocationsAtRest(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	w.expectQuiet()
	request := ctrl.Request{NamespacedName: client.ObjectKey{Namespace: w.namespace, Name: "demo-cp"}}
	for name, test := range map[string]struct {
		reconcile reconcile.Func
		limit     int
	}{"reconcile": {underTest.Reconcile, 3600}, "upkeep": {underTest.ReconcileUpkeep, 5200}} {
		// Other goroutines also allocate.
		w.g.Eventually(func() (allocations float64, err error) {
			allocations = testing.AllocsPerRun(10, func() { _, err = test.reconcile(w.ctx, request) })
			t.Logf("%s: %.0f allocations", name, allocations)
			return allocations, err
		}).WithTimeout(patience).Should(BeNumerically("<", test.limit), name)
	}
}
