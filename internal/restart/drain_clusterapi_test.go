package restart

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/go-logr/logr"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	capidrain "sigs.k8s.io/cluster-api/core/reconcilers/machine/drain"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/clustertest"
)

// batch is what one round of a drain tries to evict, and all that the round waits for.
type batch struct{ Evicted, Awaited []string }

// drainBoth drains the same pods with Drover and with Cluster API. The awaited pods end after each round.
func drainBoth(t *testing.T, pods []corev1.Pod, rules ...clusterv1.MachineDrainRule) (ours, theirs []batch) {
	g := NewWithT(t)
	ctx := logr.NewContext(t.Context(), logr.Discard())
	w := clustertest.New(t, 0)
	for _, rule := range rules {
		w.Create(w.Management, rule.DeepCopy())
	}
	var left []corev1.Pod
	var now batch
	w.Workload = fake.NewClientBuilder().WithObjects(
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "a", Labels: map[string]string{"is": "a"}}},
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "b"}},
		&appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "owner"}},
		&appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: "b", Name: "owner"}},
	).WithInterceptorFuncs(interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if found, ok := list.(*corev1.PodList); ok {
				found.Items = slices.Clone(left)
				return nil
			}
			return c.List(ctx, list, opts...)
		},
		SubResourceCreate: func(_ context.Context, _ client.Client, _ string, pod, _ client.Object, _ ...client.SubResourceCreateOption) error {
			now.Evicted = append(now.Evicted, pod.GetName())
			if pod.GetLabels()["is"] == "db" {
				return apierrors.NewTooManyRequests("budget", 0)
			}
			return nil
		},
	}).Build()
	rounds := func(round func() []*corev1.Pod) (all []batch) {
		for left = slices.Clone(pods); ; {
			now = batch{}
			for _, pod := range round() {
				now.Awaited = append(now.Awaited, pod.Name)
			}
			if now.Awaited == nil {
				return all
			}
			slices.Sort(now.Evicted)
			slices.Sort(now.Awaited)
			all = append(all, now)
			left = slices.DeleteFunc(left, func(p corev1.Pod) bool { return slices.Contains(now.Awaited, p.Name) })
		}
	}

	s := &Subject{}
	s.Cluster = w.Cluster
	s.Cluster.Labels = map[string]string{"is": "production"}
	s.Machine = &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Labels: map[string]string{"is": "worker"}}}
	cluster, err := workload.New(w.Connections()).Connect(ctx, s.ClusterKey())
	g.Expect(err).NotTo(HaveOccurred())
	changer := &Changer{Live: w.Management}
	ours = rounds(func() (awaited []*corev1.Pod) {
		next, err := changer.nextPods(ctx, cluster, s)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(changer.evict(ctx, cluster, s)).To(HaveLen(len(next)))
		for _, pod := range next {
			awaited = append(awaited, pod.Pod)
		}
		return awaited
	})
	helper := &capidrain.Helper{Client: w.Management, RemoteClient: w.Workload, GracePeriodSeconds: -1}
	theirs = rounds(func() []*corev1.Pod {
		list, err := helper.GetPodsForEviction(ctx, s.Cluster, s.Machine, "node")
		g.Expect(err).NotTo(HaveOccurred())
		result := helper.EvictPods(ctx, list)
		awaited := slices.Concat(result.PodsDeletionTimestampSet, result.PodsToWaitCompletedNow)
		for _, refused := range result.PodsFailedEviction {
			awaited = append(awaited, refused...)
		}
		g.Expect(result.DrainCompleted()).To(Equal(len(awaited) == 0))
		return awaited
	})
	return ours, theirs
}

func ownedBy(kind, name string, controls bool) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: kind, Name: name, Controller: &controls}}
	}
}

func samplePods() (pods []corev1.Pod) {
	for kind, change := range map[string]func(*corev1.Pod){
		"bare":           func(*corev1.Pod) {},
		"replica":        ownedBy("ReplicaSet", "owner", true),
		"daemon":         ownedBy("DaemonSet", "owner", true),
		"not-controlled": ownedBy("DaemonSet", "owner", false),
		"static":         func(p *corev1.Pod) { p.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: ""} },
		"pending":        func(p *corev1.Pod) { p.Status.Phase = corev1.PodPending },
		"local-data": func(p *corev1.Pod) {
			p.Spec.Volumes = []corev1.Volume{{VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
		},
	} {
		for _, label := range []string{"", "skip", "Skip", "wait-completed", "WaitCompleted", "wait--completed", "drain"} {
			for _, namespace := range []string{"a", "b"} {
				for _, app := range []string{"web", "db"} {
					pod := samplePod(fmt.Sprintf("%s.%s.%s.%s", kind, label, namespace, app), change)
					pod.Namespace = namespace
					pod.Labels["is"] = app
					if label != "" {
						pod.Labels[clusterv1.PodDrainLabel] = label
					}
					pods = append(pods, pod)
				}
			}
		}
	}
	return pods
}

func samplePod(name string, change func(*corev1.Pod)) corev1.Pod {
	pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: name, Labels: map[string]string{}}}
	pod.Status.Phase = corev1.PodRunning
	change(&pod)
	return pod
}

func selecting(value string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: map[string]string{"is": value}}
}

func sampleRule(name string, how clusterv1.MachineDrainRuleDrainConfig, pods ...clusterv1.MachineDrainRulePodSelector) clusterv1.MachineDrainRule {
	return clusterv1.MachineDrainRule{
		ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: name}, Spec: clusterv1.MachineDrainRuleSpec{Drain: how, Pods: pods},
	}
}

func inOrder(order int32) clusterv1.MachineDrainRuleDrainConfig {
	return clusterv1.MachineDrainRuleDrainConfig{Behavior: "Drain", Order: &order}
}

func TestDrainEqualsThatOfClusterAPI(t *testing.T) {
	same := func(name string, pods []corev1.Pod, rules ...clusterv1.MachineDrainRule) {
		t.Run(name, func(t *testing.T) {
			ours, theirs := drainBoth(t, pods, rules...)
			NewWithT(t).Expect(ours).To(And(Equal(theirs), Not(BeEmpty())))
		})
	}
	pods := samplePods()
	same("no rules", pods)
	web := clusterv1.MachineDrainRulePodSelector{Selector: selecting("web")}
	notA := &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "is", Operator: metav1.LabelSelectorOpNotIn, Values: []string{"a"}}}}
	for name, selectors := range map[string][]clusterv1.MachineDrainRulePodSelector{
		"all pods":   nil,
		"empty":      {{Selector: &metav1.LabelSelector{}, NamespaceSelector: &metav1.LabelSelector{}}},
		"label":      {web},
		"namespace":  {{NamespaceSelector: selecting("a")}},
		"both":       {{Selector: selecting("db"), NamespaceSelector: notA}},
		"either":     {{NamespaceSelector: notA}, web},
		"other pods": {{Selector: selecting("other")}},
	} {
		for _, how := range []clusterv1.MachineDrainRuleDrainConfig{{Behavior: "Skip"}, {Behavior: "WaitCompleted"}, {Behavior: "Drain"}, inOrder(-5), inOrder(5)} {
			rule := sampleRule("m", how, selectors...)
			same(name+", first "+string(how.Behavior), pods, sampleRule("z", inOrder(3), web), rule)
			same(name+", second "+string(how.Behavior), pods, rule, sampleRule("a", inOrder(3), web))
		}
	}
	for name, selectors := range map[string][]clusterv1.MachineDrainRuleMachineSelector{
		"this Machine":  {{Selector: selecting("worker")}},
		"other Machine": {{Selector: selecting("other")}},
		"this Cluster":  {{ClusterSelector: selecting("production")}},
		"other Cluster": {{Selector: selecting("worker"), ClusterSelector: selecting("other")}},
		"one of two":    {{Selector: selecting("other")}, {ClusterSelector: &metav1.LabelSelector{}}},
	} {
		rule := sampleRule("m", inOrder(1), web)
		rule.Spec.Machines = selectors
		same(name, pods, rule)
	}
	foreign := sampleRule("m", inOrder(1), web)
	foreign.Namespace = "other"
	same("other namespace", pods, foreign)
	terminating := samplePod("terminating", func(p *corev1.Pod) { p.DeletionTimestamp = new(metav1.Unix(1, 0)) })
	same("a terminating pod delays the next order", append(pods, terminating), sampleRule("m", inOrder(1), web))
}

// The Node stays, so a pod that has ended keeps its logs. The garbage collector deletes the pod of a deleted DaemonSet,
// and a DaemonSet of another API group would create an evicted pod again.
func TestDrainLeavesPodsThatClusterAPIRemoves(t *testing.T) {
	for name, change := range map[string]func(*corev1.Pod){
		"succeeded": func(p *corev1.Pod) { p.Status.Phase = corev1.PodSucceeded },
		"failed":    func(p *corev1.Pod) { p.Status.Phase = corev1.PodFailed },
		"completed": func(p *corev1.Pod) {
			p.Status.Phase = corev1.PodSucceeded
			p.Labels[clusterv1.PodDrainLabel] = "wait-completed"
		},
		"without its DaemonSet": ownedBy("DaemonSet", "deleted", true),
	} {
		ours, theirs := drainBoth(t, []corev1.Pod{samplePod(name, change)})
		g := NewWithT(t)
		g.Expect(ours).To(BeEmpty(), name)
		g.Expect(theirs).To(ConsistOf(HaveField("Awaited", ConsistOf(name))))
	}
}
