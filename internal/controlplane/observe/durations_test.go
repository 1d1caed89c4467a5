package observe_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

// How long a server has been unreachable is measured by Drover's own clock,
// whatever the clock of the workload cluster says.
func TestUnreachableByDroversClock(t *testing.T) {
	for name, skew := range map[string]time.Duration{"in step": 0, "an hour behind": -time.Hour, "an hour ahead": time.Hour} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			w := clustertest.New(t, 3)
			for i := range 3 {
				w.AddServer(i)
			}
			now := time.Now()
			o := observer(w, &network{})
			o.Now = func() time.Time { return now }
			after := func(d time.Duration) model.Machine {
				now = now.Add(d)
				return look(t, w, o).Machines[2]
			}
			report := func(status corev1.ConditionStatus) {
				node := &corev1.Node{}
				g.Expect(w.Workload.Get(t.Context(), client.ObjectKey{Name: "n2"}, node)).To(Succeed())
				node.Status.Conditions[0].Status, node.Status.Conditions[0].LastTransitionTime = status, metav1.NewTime(now.Add(skew))
				g.Expect(w.Workload.Status().Update(t.Context(), node)).To(Succeed())
			}
			g.Expect(after(time.Minute).UnreachableFor).To(BeZero())
			report(corev1.ConditionUnknown)
			g.Expect(after(time.Minute).UnreachableFor).To(BeZero(), "its etcd member responds")

			w.Etcd.Kill(w.Etcd.Members[2])
			report(corev1.ConditionFalse)
			g.Expect(after(time.Minute).UnreachableFor).To(BeZero(), "its kubelet reports")
			report(corev1.ConditionUnknown)
			g.Expect(after(time.Minute).UnreachableFor).To(BeZero(), "the first look")
			g.Expect(after(time.Minute).UnreachableFor).To(Equal(time.Minute))
			g.Expect(after(time.Minute).UnreachableFor).To(Equal(2 * time.Minute))

			report(corev1.ConditionUnknown)
			g.Expect(after(time.Minute).UnreachableFor).To(BeZero(), "the kubelet has reported in between")
			w.Connected = false
			g.Expect(after(time.Minute).UnreachableFor).To(BeZero(), "what can't be read proves nothing")
			g.Expect(after(0).SeenFor).To(Equal(7 * time.Minute))
		})
	}
}
