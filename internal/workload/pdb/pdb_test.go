package pdb_test

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/drainrule"
	"github.com/drover-project/drover/internal/workload/pdb"
	"github.com/drover-project/drover/test/support/clustertest"
)

// pod returns a Ready pod of the application "cart" on Node n0.
func pod(name string, changes ...func(*corev1.Pod)) *corev1.Pod {
	p := clustertest.Pod(name, "n0")
	p.ObjectMeta = metav1.ObjectMeta{Namespace: "shop", Name: name, Labels: map[string]string{"app": "cart"}}
	p.Status.Phase = corev1.PodRunning
	for _, change := range changes {
		change(p)
	}
	return p
}

func on(node string) func(*corev1.Pod) { return func(p *corev1.Pod) { p.Spec.NodeName = node } }

func in(phase corev1.PodPhase) func(*corev1.Pod) {
	return func(p *corev1.Pod) { p.Status.Phase = phase }
}

func notReady(p *corev1.Pod)       { p.Status.Conditions = nil }
func otherApp(p *corev1.Pod)       { p.Labels["app"] = "other" }
func otherNamespace(p *corev1.Pod) { p.Namespace = "other" }
func skipped(p *corev1.Pod)        { p.Labels[clusterv1.PodDrainLabel] = "skip" }

func terminating(p *corev1.Pod) {
	p.DeletionTimestamp, p.Finalizers = new(metav1.Now()), []string{"example.com/keep"}
}

// budget returns a budget for the application "cart".
func budget(name string, allowed int32) *policyv1.PodDisruptionBudget {
	return &policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name},
		Spec:       policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "cart"}}},
		Status:     policyv1.PodDisruptionBudgetStatus{DisruptionsAllowed: allowed},
	}
}

// cluster returns a cluster with Node n0 and the objects, which fails to read the type of unreadable.
func cluster(t *testing.T, unreadable runtime.Object, objects ...client.Object) *workload.Cluster {
	t.Helper()
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.Create(w.Workload, clustertest.Node("n0"))
	for _, object := range objects {
		terminates := object.GetDeletionTimestamp() != nil
		w.Create(w.Workload, object)
		if terminates {
			g.Expect(w.Workload.Delete(t.Context(), object)).To(Succeed())
		}
	}
	w.Workload = clustertest.Unreadable(w.Workload, unreadable)
	c, err := workload.New(w.Connections()).Connect(t.Context(), client.ObjectKeyFromObject(w.Cluster))
	g.Expect(err).NotTo(HaveOccurred())
	return c
}

func TestBudgetsThatCoverAPod(t *testing.T) {
	all, none := budget("all", 0), budget("none", 0)
	all.Spec.Selector, none.Spec.Selector = &metav1.LabelSelector{}, nil
	budgets := []policyv1.PodDisruptionBudget{*budget("cart", 0), *all, *none}
	for p, want := range map[*corev1.Pod][]string{
		pod("running"):                            {"cart", "all"},
		pod("not-ready", notReady):                {"cart", "all"},
		pod("other", otherApp):                    {"all"},
		pod("pending", in(corev1.PodPending)):     nil,
		pod("succeeded", in(corev1.PodSucceeded)): nil,
		pod("failed", in(corev1.PodFailed)):       nil,
		pod("terminating", terminating):           nil,
	} {
		var names []string
		for _, b := range pdb.Covering(p, budgets) {
			names = append(names, b.Name)
		}
		NewWithT(t).Expect(names).To(Equal(want), p.Name)
	}
}

func TestBudgetForbidsAnEviction(t *testing.T) {
	for name, c := range map[string]struct {
		pod                                 *corev1.Pod
		together, allowed, healthy, desired int32
		policy                              *policyv1.UnhealthyPodEvictionPolicyType
		want                                bool
	}{
		"just allowed":                    {pod: pod("a"), together: 2, allowed: 2},
		"one too many":                    {pod: pod("a"), together: 2, allowed: 1, healthy: 3, desired: 2, want: true},
		"not Ready, enough others":        {pod: pod("a", notReady), together: 1, healthy: 2, desired: 2},
		"not Ready, too few others":       {pod: pod("a", notReady), together: 1, healthy: 1, desired: 2, want: true},
		"not Ready, budget has no status": {pod: pod("a", notReady), together: 1, want: true},
		"not Ready, always allowed":       {pod: pod("a", notReady), together: 1, desired: 2, policy: new(policyv1.AlwaysAllow)},
		"the policy spares no Ready pod":  {pod: pod("a"), together: 1, policy: new(policyv1.AlwaysAllow), want: true},
	} {
		b := budget("cart", c.allowed)
		b.Status.CurrentHealthy, b.Status.DesiredHealthy, b.Spec.UnhealthyPodEvictionPolicy = c.healthy, c.desired, c.policy
		NewWithT(t).Expect(pdb.Forbids(b, c.pod, c.together)).To(Equal(c.want), name)
	}
}

func TestProtectedPodsOfANode(t *testing.T) {
	for name, c := range map[string]struct {
		objects []client.Object
		want    []string
	}{
		"no budget":                 {[]client.Object{pod("a")}, nil},
		"no disruption is allowed":  {[]client.Object{budget("cart", 0), pod("a"), pod("b", otherNamespace), pod("c", on("n1"))}, []string{"shop/a"}},
		"the pods end all at once":  {[]client.Object{budget("cart", 1), pod("b"), pod("a")}, []string{"shop/a", "shop/b"}},
		"only Ready pods add up":    {[]client.Object{budget("cart", 1), pod("a"), pod("b", notReady)}, nil},
		"a pod that is not Ready":   {[]client.Object{budget("cart", 0), pod("a", notReady)}, []string{"shop/a"}},
		"a drain skips the pod":     {[]client.Object{budget("cart", 0), pod("a", skipped)}, nil},
		"two budgets allow nothing": {[]client.Object{budget("cart", 5), budget("second", 5), pod("a")}, []string{"shop/a"}},
	} {
		NewWithT(t).Expect(pdb.Protected(t.Context(), cluster(t, nil, c.objects...), nil, "n0")).To(Equal(c.want), name)
	}
}

func TestFailedReadDoesNotShowThatNoPodIsProtected(t *testing.T) {
	ofNamespaces := []clusterv1.MachineDrainRulePodSelector{{NamespaceSelector: &metav1.LabelSelector{}}}
	rules := drainrule.Rules{{Spec: clusterv1.MachineDrainRuleSpec{Pods: ofNamespaces}}}
	for _, unreadable := range []runtime.Object{&corev1.PodList{}, &corev1.Namespace{}, &policyv1.PodDisruptionBudgetList{}} {
		c := cluster(t, unreadable, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}, pod("a"))
		_, err := pdb.Protected(t.Context(), c, rules, "n0")
		NewWithT(t).Expect(err).To(MatchError(clustertest.ErrUnreadable), "%T", unreadable)
	}
}
