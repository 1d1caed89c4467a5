package observe_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestLeavingMachine(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	m := w.AddServer(0)
	began := metav1.NewTime(time.Now().Add(-time.Minute).Truncate(time.Second))
	m.Annotations[clusterv1.PreTerminateDeleteHookAnnotationPrefix+"/backup"] = "velero"
	m.Annotations[clusterv1.PreDrainDeleteHookAnnotationPrefix+"/dns"] = ""
	m.Annotations[clusterv1.DeleteMachineAnnotation] = ""
	delete(m.Annotations, controlplanev1.PreDrainHookLoadBalancerExclusionAnnotation)
	g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
	m.Status.NodeRef.Name = "n0"
	m.Status.Deletion = &clusterv1.MachineDeletionStatus{WaitForPreTerminateHookStartTime: began}
	m.Status.Conditions = []metav1.Condition{{Type: clusterv1.MachineDeletingCondition, Status: metav1.ConditionTrue, Reason: clusterv1.MachineDeletingWaitingForPreTerminateHookReason, Message: "held", LastTransitionTime: metav1.Now()}}
	g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
	g.Expect(w.Management.Delete(t.Context(), m)).To(Succeed())

	node := &corev1.Node{}
	g.Expect(w.Workload.Get(t.Context(), client.ObjectKey{Name: "n0"}, node)).To(Succeed())
	node.Labels[corev1.LabelNodeExcludeBalancers] = "true"
	node.Annotations[controlplanev1.EtcdRemoveAnnotation] = "true"
	g.Expect(w.Workload.Update(t.Context(), node)).To(Succeed())

	got := look(t, w, observer(w, &network{})).Machines[0]
	g.Expect(got.Deleting).To(BeTrue())
	g.Expect(got.DeletingSince.IsZero()).To(BeFalse())
	g.Expect(got.Phase).To(Equal(model.PhaseWaitingForPreTerm))
	g.Expect(got.PhaseSince).To(BeTemporally("==", began.Time))
	g.Expect(got.Detail).To(Equal("held"))
	g.Expect(got.PreDrainHook).To(BeFalse())
	g.Expect(got.PreTerminateHook).To(BeTrue())
	g.Expect(got.ForeignPreTerminate).To(Equal([]model.Hook{{Name: "backup", Owner: "velero"}}))
	g.Expect(got.ForeignPreDrain).To(Equal([]model.Hook{{Name: "dns"}}))
	g.Expect(got.DeletionPriority).To(BeTrue())
	g.Expect(got.Node.Value.Excluded).To(BeTrue())
	g.Expect(got.Node.Value.RemovalRequested).To(BeTrue())
}

func TestNodes(t *testing.T) {
	tests := map[string]struct {
		change     func(*clustertest.World, *corev1.Node)
		want       model.Node
		components model.Fact[bool]
	}{
		"not ready": {
			change:     condition(corev1.ConditionFalse),
			want:       model.Node{Exists: true, Ready: model.ConditionFalse},
			components: model.Fact[bool]{Known: true, Value: true},
		},
		"kubelet does not report": {
			change:     condition(corev1.ConditionUnknown),
			want:       model.Node{Exists: true, Ready: model.ConditionUnknown},
			components: model.Fact[bool]{Reason: "the kubelet of Node n0 does not report"},
		},
		"without a server's labels": {
			change:     func(_ *clustertest.World, n *corev1.Node) { n.Labels = nil },
			want:       model.Node{Exists: true, Ready: model.ConditionTrue},
			components: model.Fact[bool]{Known: true, Value: true},
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			w := clustertest.New(t, 0)
			w.AddServer(0)
			node := &corev1.Node{}
			g.Expect(w.Workload.Get(t.Context(), client.ObjectKey{Name: "n0"}, node)).To(Succeed())
			tt.change(w, node)
			status := node.DeepCopy()
			g.Expect(w.Workload.Update(t.Context(), node)).To(Succeed())
			status.ResourceVersion = node.ResourceVersion
			g.Expect(w.Workload.Status().Update(t.Context(), status)).To(Succeed())
			m := look(t, w, observer(w, &network{})).Machines[0]
			g.Expect(m.Node.Value).To(Equal(tt.want))
			got := m.Components[workload.Etcd]
			got.At = time.Time{}
			g.Expect(got).To(Equal(tt.components))
		})
	}
}

func condition(status corev1.ConditionStatus) func(*clustertest.World, *corev1.Node) {
	return func(_ *clustertest.World, n *corev1.Node) { n.Status.Conditions[0].Status = status }
}

func TestComponentsSayWhatIsWrong(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	w.AddServer(0)
	g.Expect(w.Workload.Delete(t.Context(), clustertest.Pod("etcd", "n0"))).To(Succeed())
	pod := clustertest.Pod("kube-scheduler", "n0")
	g.Expect(w.Workload.Get(t.Context(), client.ObjectKeyFromObject(pod), pod)).To(Succeed())
	pod.Status.Conditions[0].Status, pod.Status.Conditions[0].Reason = corev1.ConditionFalse, "ContainersNotReady"
	g.Expect(w.Workload.Status().Update(t.Context(), pod)).To(Succeed())
	m := look(t, w, observer(w, &network{})).Machines[0]
	g.Expect(m.Components["etcd"]).To(And(HaveField("Known", true), HaveField("Value", false), HaveField("Reason", "pod etcd-n0 does not exist")))
	g.Expect(m.Components["kube-scheduler"]).To(And(HaveField("Known", true), HaveField("Value", false), HaveField("Reason", ContainSubstring("ContainersNotReady"))))
}

func TestGoneNodeAndGoneInfrastructure(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	w.AddServer(0)
	g.Expect(w.Workload.Delete(t.Context(), clustertest.Node("n0"))).To(Succeed())
	s := w.Scope()
	g.Expect(w.Management.Delete(t.Context(), s.Infrastructure["m0"].Object)).To(Succeed())
	m := look(t, w, observer(w, &network{})).Machines[0]
	g.Expect(m.Node).To(And(HaveField("Known", true), HaveField("Value.Exists", false)))
	g.Expect(m.InfrastructureGone).To(And(HaveField("Known", true), HaveField("Value", true)))
}

// An outdated Machine is superseded after a revert, and not after a further change.
func TestSuperseded(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	w.AddServer(1)
	const earlier, later = "v1.35.0+rke2r1", "v1.37.0+rke2r1"
	for versions, want := range map[[2]string]bool{
		{clustertest.Version, later}: true, {earlier, later}: false, {earlier, earlier}: false, {earlier, clustertest.Version}: false,
	} {
		s := w.Scope()
		for i, name := range s.Names() {
			s.Machines[name].Spec.Version, s.Machines[name].CreationTimestamp = versions[i], metav1.Unix(int64(1+i), 0)
		}
		observed, err := observer(w, &network{}).Observe(t.Context(), s)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect([]bool{observed.Machines[0].Superseded, observed.Machines[1].Superseded}).To(Equal([]bool{false, want}), "%v", versions)
	}
}

// Drover judges the same static pods as the host does after a restart.
func TestOptionalComponentsCountIfTheyExist(t *testing.T) {
	for _, name := range []string{workload.CloudControllerManager, workload.KubeProxy} {
		g, w := NewWithT(t), clustertest.New(t, 0)
		w.AddServer(0)
		outdated := func() model.Machine {
			s := w.Scope()
			s.ControlPlane.Spec.Version = "v1.37.0+rke2r1"
			return observed(t, observer(w, &network{}), s).Machines[0]
		}
		g.Expect(outdated().Components).NotTo(HaveKey(name))
		pod := clustertest.Pod(name, "n0")
		pod.Status.Conditions[0].Status = corev1.ConditionFalse
		w.Create(w.Workload, pod)
		g.Expect(outdated().Components[name]).To(And(HaveField("Known", true), HaveField("Value", false)), name)
	}
}

func TestVersionThatAServerRuns(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	runs := func(kubelet, lastKnown string) string {
		node := &corev1.Node{}
		g.Expect(w.Workload.Get(t.Context(), client.ObjectKey{Name: "n0"}, node)).To(Succeed())
		node.Status.NodeInfo.KubeletVersion = kubelet
		g.Expect(w.Workload.Status().Update(t.Context(), node)).To(Succeed())
		s := w.Scope()
		s.Machines["m0"].Status.NodeInfo = &corev1.NodeSystemInfo{KubeletVersion: lastKnown}
		return observed(t, observer(w, &network{}), s).Machines[0].Runs
	}
	const later = "v1.37.0+rke2r1"
	g.Expect(runs(later, clustertest.Version)).To(Equal(later))
	g.Expect(runs(clustertest.Version, later)).To(BeEmpty())
	w.Connected = false
	g.Expect(runs(clustertest.Version, later)).To(Equal(later))
}
