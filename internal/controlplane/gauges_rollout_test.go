package controlplane

import (
	"testing"

	. "github.com/onsi/gomega"
	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestASlotThatNoReconcileReportsIsExposed(t *testing.T) {
	g, registry := NewWithT(t), prometheus.NewRegistry()
	i := newInstruments(registry)
	i.gauges.setOccupied(map[client.ObjectKey]bool{{Namespace: "shop", Name: "elsewhere"}: true})
	g.Expect(exposed(registry, "shop")).To(ConsistOf(`drover_rollout_place_taken{name="elsewhere",namespace="shop"} 1`))
	i.gauges.setOccupied(nil)
	g.Expect(exposed(registry, "shop")).To(BeEmpty())
}
