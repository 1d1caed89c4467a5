package observe_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/test/support/clustertest"
)

// During a pause, an outage or a long queue, a server may have responded.
func TestGapResetsEvidenceButNoAge(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 3)
	w.AddServer(0) // member 2 is unmatched
	w.AddServer(1)
	node := &corev1.Node{}
	g.Expect(w.Workload.Get(t.Context(), client.ObjectKey{Name: "n1"}, node)).To(Succeed())
	node.Status.Conditions[0].Status = corev1.ConditionUnknown
	g.Expect(w.Workload.Status().Update(t.Context(), node)).To(Succeed())
	w.Etcd.Kill(w.Etcd.Members[1])
	access := w.Etcd.Access(w.Pool())
	g.Eventually(func() (any, error) { return access.Members(t.Context(), "n0") }, "1m").Should(HaveLen(3))

	began, age, o := time.Now(), time.Duration(0), observer(w, &network{})
	o.Now = func() time.Time { return began.Add(age) }
	const s = time.Second
	for _, step := range []struct{ gap, want time.Duration }{{0, 0}, {80 * s, 80 * s}, {80 * s, 160 * s}, {81 * s, 0}, {15 * s, 15 * s}, {time.Hour, 0}} {
		age += step.gap
		observed := look(t, w, o)
		g.Expect(observed.Machines[1].UnreachableFor).To(Equal(step.want), "after %s", age)
		g.Expect(observed.Etcd.Members.Value).To(ContainElement(And(HaveField("Machine", ""), HaveField("UnmatchedFor", step.want))))
		g.Expect(observed.Machines[1].SeenFor).To(Equal(age))
	}
}
