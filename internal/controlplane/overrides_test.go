package controlplane

import (
	"testing"

	. "github.com/onsi/gomega"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
)

func TestAnOverriddenPDBIsReportedOnceAndKept(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	counter := measured.overrides.WithLabelValues("restart")
	before := testutil.ToFloat64(counter)
	seen.show(w.namespace, func(s *model.Observation) {
		joined(s)
		s.Machines[0].Protected = new(model.Protect([]string{"shop/cart-0"}))
	})
	w.poke("the drain has ended")
	w.g.Eventually(func() any { return w.events(report.PDBOverriddenEvent) }).WithTimeout(patience).Should(And(
		HaveLen(2), HaveEach(And(HaveField("Type", "Warning"), HaveField("Note", ContainSubstring("(shop/cart-0)"))))))

	seen.show(w.namespace, func(s *model.Observation) {
		joined(s)
		s.Machines[0].Components["kube-scheduler"] = model.Known(false, s.Now)
	})
	w.poke("the pods are gone")
	w.g.Eventually(w.texts).WithTimeout(patience).Should(ContainSubstring("kube-scheduler"))
	drains := w.get().Status.PDBOverrides.Drains
	w.g.Expect(drains).To(ConsistOf(HaveField("Pods", ConsistOf("shop/cart-0"))))
	w.g.Expect(testutil.ToFloat64(counter) - before).To(Equal(1.0))
	var shown int64
	measured.gauges.update(client.ObjectKeyFromObject(w.get()), func(s *state) { shown = s.overridden })
	w.g.Expect(shown).To(Equal(drains[0].Time.Unix()))
}
