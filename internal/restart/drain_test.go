package restart_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

func labelled(key, value string) func(*corev1.Pod) {
	return func(p *corev1.Pod) { p.Labels = map[string]string{key: value} }
}

// guarded creates a pod with a budget that allows no disruption.
func (w *world) guarded() (*corev1.Pod, *policyv1.PodDisruptionBudget) {
	budget := &policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: "db-" + w.node},
		Spec:       policyv1.PodDisruptionBudgetSpec{MinAvailable: ptr.To(intstr.FromInt32(1)), Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": w.node}}},
	}
	w.Create(api, budget)
	budget.Status = policyv1.PodDisruptionBudgetStatus{ObservedGeneration: 1, CurrentHealthy: 1, DesiredHealthy: 1, ExpectedPods: 1}
	w.g.Expect(api.Status().Update(w.t.Context(), budget)).To(Succeed())
	return w.pod("db", labelled("app", w.node)), budget
}

func TestDrainRespectsBudgets(t *testing.T) {
	w := newWorld(t)
	w.addNode()
	db, budget := w.guarded()
	skipped := w.pod("skipped", labelled(clusterv1.PodDrainLabel, "skip"))
	w.drain()

	r := w.follow()
	w.g.Expect(r.State).To(Equal(model.ChangeRunning))
	w.g.Expect(r.Message).To(And(ContainSubstring("pod default/"+db.Name+" can't be evicted"), ContainSubstring(budget.Name+" needs 1 healthy pods")))
	w.g.Expect(w.getNode().Spec.Unschedulable).To(BeTrue())

	w.g.Expect(api.Delete(t.Context(), budget)).To(Succeed())
	w.g.Expect(w.follow().State).To(Equal(model.ChangeRunning))
	w.g.Expect(w.terminates(db)).To(BeTrue())
	w.remove(db)
	w.g.Expect(w.follow().State).To(Equal(model.ChangeSucceeded))
	w.g.Expect(w.terminates(skipped)).To(BeFalse())

	// A user uncordons the Node, and a pod arrives.
	w.editNode(func(n *corev1.Node) { n.Spec.Unschedulable = false })
	w.pod("late")
	w.g.Expect(w.follow().State).To(Equal(model.ChangeRunning))
	w.g.Expect(w.getNode().Spec.Unschedulable).To(BeTrue())

	stale := w.subject()
	w.g.Expect(w.end(model.Dropped)).To(Succeed())
	w.g.Expect(w.changer.Follow(t.Context(), stale)).To(Succeed())
	w.expectNoMarks()
}

func TestDrainDistrustsABudgetThatCountsAPodWithoutNode(t *testing.T) {
	w := newWorld(t)
	w.addNode()
	db, budget := w.guarded()
	restored := w.pod("restored", labelled("app", w.node), func(p *corev1.Pod) { p.Spec.NodeName = "previous-server" })
	unguarded := w.pod("unguarded")
	budget.Status.CurrentHealthy, budget.Status.DisruptionsAllowed = 2, 1
	w.g.Expect(api.Status().Update(t.Context(), budget)).To(Succeed())
	w.drain()

	w.g.Expect(w.follow().Message).To(ContainSubstring("still counts pod " + restored.Name + ", whose Node previous-server does not exist"))
	w.g.Expect([]bool{w.terminates(db), w.terminates(unguarded)}).To(Equal([]bool{false, true}))
	w.remove(restored)
	w.follow()
	w.g.Expect(w.terminates(db)).To(BeTrue())
}

func TestDrainFollowsTheOrderOfRules(t *testing.T) {
	w := newWorld(t)
	w.addNode()
	w.Create(w.Management, &clusterv1.MachineDrainRule{
		ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "storage-last"},
		Spec: clusterv1.MachineDrainRuleSpec{
			Drain: clusterv1.MachineDrainRuleDrainConfig{Behavior: clusterv1.MachineDrainRuleDrainBehaviorDrain, Order: ptr.To[int32](10)},
			Pods:  []clusterv1.MachineDrainRulePodSelector{{Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "storage"}}}},
		},
	})
	storage, job := w.pod("storage", labelled("app", "storage")), w.pod("job", labelled(clusterv1.PodDrainLabel, "wait-completed"))
	w.drain()

	w.g.Expect(w.follow().Message).To(Equal("pod default/" + job.Name + " must complete"))
	w.g.Expect([]bool{w.terminates(storage), w.terminates(job)}).To(Equal([]bool{false, false}))
	w.remove(job)
	w.follow()
	w.g.Expect(w.terminates(storage)).To(BeTrue())
}

func TestDrainEndsWithoutEviction(t *testing.T) {
	for want, setUp := range map[string]func(*world){
		"no other Node": func(*world) {},
		"excluded from drains": func(w *world) {
			w.addNode()
			w.editMachine(func(m *clusterv1.Machine) { m.Annotations[clusterv1.ExcludeNodeDrainingAnnotation] = "" })
		},
		"nodeDrainTimeoutSeconds": func(w *world) {
			w.addNode()
			w.editMachine(func(m *clusterv1.Machine) { m.Spec.Deletion.NodeDrainTimeoutSeconds = ptr.To[int32](60) })
			w.g.Expect(w.follow().State).To(Equal(model.ChangeRunning))
			w.g.Expect(w.follow().DrainEndsAt.Time).To(BeTemporally("==", w.now.Add(time.Minute).Truncate(time.Second)))
			w.now = w.now.Add(61 * time.Second)
		},
	} {
		t.Run(want, func(t *testing.T) {
			w := newWorld(t)
			db, _ := w.guarded()
			w.drain()
			setUp(w)
			for range 2 {
				r := w.follow()
				w.g.Expect(r.State).To(Equal(model.ChangeSucceeded))
				w.g.Expect(r.Message).To(ContainSubstring(want))
				if want == "nodeDrainTimeoutSeconds" {
					w.g.Expect(r.Protected).To(Equal(model.Protect([]string{"default/" + db.Name})))
				} else {
					w.g.Expect(r.Protected).To(BeZero())
				}
			}
			w.g.Expect(w.terminates(db)).To(BeFalse())
		})
	}
}
