package restart

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/clustertest"
)

// drainWithout drains a Node with one pod while a type can't be read. If late, the timeout of the drain has passed.
func drainWithout(t *testing.T, unreadable runtime.Object, late bool) (evicted bool, err error) {
	t.Helper()
	w, s := clustertest.New(t, 0), &Subject{}
	s.Cluster, s.Machine = w.Cluster, w.AddServer(0)
	s.Machine.Spec.Deletion.NodeDrainTimeoutSeconds = new(int32(60))
	pod := samplePod("cart", func(p *corev1.Pod) { p.Spec.NodeName = "n0" })
	for _, object := range []client.Object{
		&pod, clustertest.Node("n1"), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: pod.Namespace}}, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: workload.SystemNamespace}},
	} {
		w.Create(w.Workload, object)
	}
	w.Create(w.Management, new(sampleRule("m", inOrder(-1), clusterv1.MachineDrainRulePodSelector{NamespaceSelector: &metav1.LabelSelector{}})))
	w.Workload = clustertest.Unreadable(w.Workload, unreadable)
	cluster, err := workload.New(w.Connections()).Connect(t.Context(), s.ClusterKey())
	NewWithT(t).Expect(err).NotTo(HaveOccurred())

	now, record := time.Now(), &ChangeRecord{}
	c := &Changer{Live: clustertest.Unreadable(w.Management, unreadable), Now: func() time.Time { return now }}
	if late {
		c.ages.of(record.ID+" drain", now)
		now = now.Add(61 * time.Second)
	}
	_, _, err = c.drain(t.Context(), cluster, s, record)
	return w.Workload.Get(t.Context(), client.ObjectKeyFromObject(&pod), &corev1.Pod{}) != nil, err
}

func TestFailedReadNeitherEvictsNorEndsADrain(t *testing.T) {
	g := NewWithT(t)
	g.Expect(drainWithout(t, nil, false)).To(BeTrue())
	g.Expect(drainWithout(t, nil, true)).To(BeFalse())

	aboutPods := []runtime.Object{&corev1.PodList{}, &clusterv1.MachineDrainRuleList{}, &corev1.Namespace{}, &policyv1.PodDisruptionBudgetList{}}
	for late, types := range map[bool][]runtime.Object{true: aboutPods, false: append(aboutPods, &corev1.NodeList{}, &corev1.Node{})} {
		for _, unreadable := range types {
			evicted, err := drainWithout(t, unreadable, late)
			g.Expect(err).To(MatchError(clustertest.ErrUnreadable), "%T, late: %t", unreadable, late)
			g.Expect(evicted).To(BeFalse(), "%T, late: %t", unreadable, late)
		}
	}
}
