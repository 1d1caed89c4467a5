package observe_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/rolloutlimit"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

// Allocations count the comparisons: a change in place of a kubelet argument renders two configurations in each.
func TestEachServerIsComparedOnce(t *testing.T) {
	const servers = 5
	for name, queue := range map[string]*rolloutlimit.Queue{
		"no limit":          nil,
		"a limit and waves": {Limit: 1, Soak: time.Hour, Now: time.Now},
	} {
		t.Run(name, func(t *testing.T) {
			g, w := NewWithT(t), clustertest.New(t, 0)
			for i := range servers {
				w.AddServer(i)
			}
			w.Connected = false // the fake clients of the workload cluster would allocate most
			o := observer(w, &network{})
			if queue != nil {
				o.SlotState, o.Waves = queue.SlotState, queue.Waves
			}
			cp := w.Scope().ControlPlane
			cp.Spec.Rollout.InPlace.Mode = controlplanev1.InPlacePrefer
			cp.Spec.Rollout.Hold = new(true) // no bootstrap data are rendered
			g.Expect(w.Management.Update(t.Context(), cp)).To(Succeed())
			s := w.Scope()
			var observed model.Observation
			var err error
			reconcile := func() {
				if observed, err = o.Observe(t.Context(), s); err == nil {
					_, err = queue.Record(t.Context(), w.Management, s, rolloutlimit.Outcome{Observation: observed})
				}
			}
			atRest := testing.AllocsPerRun(3, reconcile)

			s.ControlPlane.Spec.AgentConfig.Kubelet = &bootstrapv1.ComponentConfig{ExtraArgs: []string{"max-pods=200"}}
			g.Expect(w.Management.Update(t.Context(), s.ControlPlane)).To(Succeed())
			inRollout := testing.AllocsPerRun(3, reconcile)
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(observed.Machines).To(HaveEach(HaveField("Outdated", HaveLen(1))))

			one := testing.AllocsPerRun(3, func() {
				desired.Differences(s.ControlPlane, s.Machines["m0"], s.Configs["m0"], s.Infrastructure["m0"].Object, time.Now())
			})
			t.Logf("allocations: %.0f at rest, %.0f in a rollout, %.0f for one comparison", atRest, inRollout, one)
			g.Expect((inRollout-atRest)/one).To(BeNumerically("<", 1.5*servers), "the cost of the rollout, in comparisons")
		})
	}
}
