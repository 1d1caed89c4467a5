package nodes

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/nodeowner"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/clustertest"
)

// site is a cluster with one server.
type site struct {
	*clustertest.World
	t      *testing.T
	g      Gomega
	keeper *Keeper
	now    time.Time
	// reads counts those of the workload cluster.
	reads int
}

func newSite(t *testing.T) *site {
	s := &site{World: clustertest.New(t, 0), t: t, g: NewWithT(t), now: time.Now()}
	s.AddServer(0)
	s.Workload = interceptor.NewClient(s.Workload, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
			s.reads++
			return c.Get(ctx, key, o, options...)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			s.reads++
			return c.List(ctx, list, options...)
		},
	})
	s.keeper = &Keeper{
		Client: s.Management, Live: s.Management, Clusters: workload.New(s.Connections()), Recorder: events.NewFakeRecorder(100),
		Now: func() time.Time { return s.now },
	}
	return s
}

// passes lets the Keeper run for some minutes.
func (s *site) passes(minutes int) {
	for range minutes {
		scope := s.Scope()
		scope.ControlPlane.Status.Initialization.ControlPlaneInitialized = new(true)
		s.keeper.Continue(s.t.Context(), scope)
		s.now = s.now.Add(time.Minute)
	}
}

// worker adds a Machine for which Cluster API has found the Node of a host. Without a host, it has not.
func (s *site) worker(name, host string, annotations ...string) *clusterv1.Machine {
	m := builder.Worker(s.Cluster, name)
	m.UID, m.Spec.ProviderID = types.UID(name), "pool://"+host
	for _, key := range annotations {
		metav1.SetMetaDataAnnotation(&m.ObjectMeta, key, "")
	}
	s.Create(s.Management, m)
	m.Status.NodeRef.Name = host
	m.Status.NodeInfo = &corev1.NodeSystemInfo{Architecture: "amd64", OperatingSystem: "linux", KubeletVersion: builder.Version}
	s.g.Expect(s.Management.Status().Update(s.t.Context(), m)).To(Succeed())
	return m
}

// node adds the Node of a host with its password. machine is empty until Cluster API has written its annotations.
func (s *site) node(host, machine string, changes ...func(*corev1.Node)) {
	n := builder.Node(host)
	n.Spec.ProviderID, n.Annotations = "pool://"+host, map[string]string{}
	if machine != "" {
		n.Annotations = map[string]string{
			clusterv1.MachineAnnotation: machine, clusterv1.ClusterNameAnnotation: s.Cluster.Name, clusterv1.ClusterNamespaceAnnotation: s.Cluster.Namespace,
		}
	}
	for _, change := range changes {
		change(n)
	}
	s.Create(s.Workload, n)
	s.password(workload.SystemNamespace, host+nodeowner.PasswordSuffix)
}

func (s *site) password(namespace, name string) {
	s.Create(s.Workload, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}})
}

func silent(n *corev1.Node)   { n.Status.Conditions[0].Status = corev1.ConditionUnknown }
func cordoned(n *corev1.Node) { n.Spec.Unschedulable = true }

func markedFor(machine string) func(*corev1.Node) {
	return func(n *corev1.Node) { n.Annotations[controlplanev1.FirstMachineAnnotation] = machine }
}

// marks returns the mark of each Node but that of the server.
func (s *site) marks() map[string]string {
	list, out := &corev1.NodeList{}, map[string]string{}
	s.g.Expect(s.Workload.List(s.t.Context(), list)).To(Succeed())
	for _, n := range list.Items {
		out[n.Name] = n.Annotations[controlplanev1.FirstMachineAnnotation]
	}
	delete(out, "n0")
	return out
}

func (s *site) passwords() (out []string) {
	list := &corev1.SecretList{}
	s.g.Expect(s.Workload.List(s.t.Context(), list)).To(Succeed())
	for _, secret := range list.Items {
		out = append(out, strings.TrimSuffix(secret.Name, nodeowner.PasswordSuffix))
	}
	return out
}

func (s *site) tasks(host string) []corev1.Pod {
	list := &corev1.PodList{}
	s.g.Expect(s.Workload.List(s.t.Context(), list)).To(Succeed())
	return slices.DeleteFunc(list.Items, func(p corev1.Pod) bool { return p.Spec.NodeName != host })
}

func (s *site) current(m *clusterv1.Machine) *clusterv1.Machine {
	s.g.Expect(s.Management.Get(s.t.Context(), client.ObjectKeyFromObject(m), m)).To(Succeed())
	return m
}

func TestWorkersGetTheirMarkAndThenCostNoRequest(t *testing.T) {
	s := newSite(t)
	s.worker("first", "a")
	s.node("a", "first")
	s.worker("second", "b")
	s.node("b", "") // the write of Cluster API has met a conflict
	s.passes(1)
	s.g.Expect(s.marks()).To(Equal(map[string]string{"a": "first", "b": "second"}))
	s.reads = 0
	s.passes(60)
	s.g.Expect(s.reads).To(BeZero())
}

func TestOnlyTheIdleNodesOfRemovedWorkersGo(t *testing.T) {
	s := newSite(t)
	s.node("off", "gone-1", silent)
	s.node("drained", "gone-2", cordoned)
	s.node("runs", "gone-3")
	s.node("by-hand", "", silent)
	s.node("other-cluster", "gone-4", silent, func(n *corev1.Node) { n.Annotations[clusterv1.ClusterNameAnnotation] = "other" })
	s.node("server", "gone-5", silent, func(n *corev1.Node) { n.Labels = clustertest.Node("n1").Labels })
	s.worker("new", "")
	s.passes(3)
	s.g.Expect(s.marks()).To(Equal(map[string]string{"runs": "", "by-hand": "", "other-cluster": "", "server": ""}))
	s.g.Expect(s.passwords()).To(ConsistOf("runs", "by-hand", "other-cluster", "server"))
}

func TestAPasswordThatLocksAMachineOutGoes(t *testing.T) {
	for _, role := range []string{"worker", clusterv1.MachineControlPlaneLabel} {
		s := newSite(t)
		s.node("by-hand", "")
		s.passes(1)
		m := builder.Worker(s.Cluster, "new")
		m.Labels[role] = ""
		s.Create(s.Management, m)
		s.passes(3)
		s.password(workload.SystemNamespace, "a.example.com"+nodeowner.PasswordSuffix) // of the previous agent on the host
		s.password(workload.SystemNamespace, "rke2-serving")
		s.password("default", "elsewhere"+nodeowner.PasswordSuffix)
		s.passes(1)
		s.g.Expect(s.passwords()).To(ContainElement("a.example.com"), "the node may be joining")
		s.passes(3)
		s.g.Expect(s.passwords()).To(ConsistOf("by-hand", "rke2-serving", "elsewhere"), role)
	}
}

func TestAWorkerGetsRidOfAnInheritedNode(t *testing.T) {
	s := newSite(t)
	m := s.worker("new", "a")
	s.node("a", "new", markedFor("gone"), cordoned)
	s.passes(3)
	s.g.Expect(s.marks()).To(BeEmpty())
	s.g.Expect(s.passwords()).NotTo(ContainElement("a"))
	s.g.Expect(s.current(m).Annotations).To(HaveKey(clusterv1.MachineSkipRemediationAnnotation))
	s.g.Expect(s.tasks("a")).To(HaveLen(1), workers.NodeWaitOf(m).Problem)

	s.node("a", "new")
	s.passes(2)
	s.g.Expect(s.marks()).To(Equal(map[string]string{"a": "new"}))
	s.g.Expect(s.current(m).Annotations).To(BeEmpty())
	s.g.Expect(s.tasks("a")).To(BeEmpty())
}

func TestAnInheritedNodeWithPodsWaitsForADrain(t *testing.T) {
	s := newSite(t)
	m := s.worker("new", "a")
	s.node("a", "new", markedFor("gone"))
	s.passes(30)
	s.g.Expect(s.marks()).To(HaveKey("a"))
	s.g.Expect(workers.NodeWaitOf(s.current(m)).Remedy).To(HavePrefix("drain the Node"))
}

func TestWorkersAfterARestore(t *testing.T) {
	s := newSite(t)
	same, failed, reinstalled := s.worker("same", "a"), s.worker("failed", "b"), s.worker("reinstalled", "c")
	added, protected := s.worker("added", "d"), s.worker("protected", "e", controlplanev1.SkipRestartAnnotation)
	paused := s.worker("paused", "f", clusterv1.PausedAnnotation)
	s.g.Expect(s.keeper.Protect(t.Context(), s.Scope())).To(Succeed())
	s.node("a", "same", markedFor("same"))
	s.node("b", "failed", markedFor("failed"), silent)
	s.node("c", "reinstalled", markedFor("gone"))
	isKept := func(m *clusterv1.Machine) bool { return workers.IsKeptForNode(s.current(m)) }

	s.passes(3)
	s.g.Expect(s.marks()).To(Equal(map[string]string{"a": "same", "b": "failed"}))
	s.g.Expect([]bool{isKept(same), isKept(paused)}).To(HaveEach(false))
	s.g.Expect([]bool{isKept(failed), isKept(reinstalled), isKept(added), isKept(protected)}).To(HaveEach(true))
	for host, want := range map[string]int{"a": 0, "b": 0, "c": 1, "d": 1, "e": 0, "f": 0} {
		s.g.Expect(s.tasks(host)).To(HaveLen(want), host)
	}
	s.g.Expect(workers.NodeWaitOf(protected).Remedy).To(Equal(restartByHand))

	s.passes(10)
	s.g.Expect(isKept(failed)).To(BeFalse(), "its MachineHealthCheck replaces the worker")
	s.g.Expect(isKept(protected)).To(BeTrue())
}

func TestWhoDeletesANodeMeansIt(t *testing.T) {
	s := newSite(t)
	m := s.worker("w", "a")
	s.passes(3)
	s.g.Expect(s.current(m).Annotations).To(BeEmpty())
	s.g.Expect(s.tasks("a")).To(BeEmpty())
}

func (s *site) application(host string) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "cart-on-" + host}, Spec: corev1.PodSpec{NodeName: host}}
	s.Create(s.Workload, pod)
	return pod
}

func TestTheNodeOfARemovedWorkerKeepsItsPods(t *testing.T) {
	s := newSite(t)
	s.node("draining", "gone-1", cordoned)
	held := s.application("draining")
	s.node("late", "gone-2", silent)
	s.application("late")
	s.passes(5)
	s.g.Expect(s.marks()).To(HaveLen(2))
	s.passes(60)
	s.g.Expect(s.marks()).To(Equal(map[string]string{"draining": ""}))
	s.g.Expect(s.Workload.Delete(t.Context(), held)).To(Succeed())
	s.passes(11)
	s.g.Expect(s.marks()).To(BeEmpty())
}

// Kubernetes deletes the pods of a missing Node after 40 seconds.
func TestALateRestartIsFasterThanTheGarbageCollector(t *testing.T) {
	s := newSite(t)
	s.worker("new", "a")
	s.node("a", "new", markedFor("gone"), cordoned)
	held := s.application("a")
	s.passes(30)
	s.g.Expect(s.Workload.Delete(t.Context(), held)).To(Succeed())
	s.passes(2)
	s.now = s.now.Add(-time.Minute)
	s.g.Expect(s.tasks("a")).To(HaveLen(1))
	s.g.Expect(s.keeper.Recheck(s.Scope())).To(Equal(soon))
}

func TestANodeThatRegistersAgainGetsItsProviderID(t *testing.T) {
	s := newSite(t)
	m := s.worker("added", "a")
	s.worker("other", "b")
	s.g.Expect(s.keeper.Protect(t.Context(), s.Scope())).To(Succeed())
	s.passes(1)
	s.node("a", "", func(n *corev1.Node) { n.Spec.ProviderID = "" })
	s.node("b", "", func(n *corev1.Node) { n.Spec.ProviderID = "rke2://b" })
	s.passes(3)
	n := &corev1.Node{}
	s.g.Expect(s.Workload.Get(t.Context(), client.ObjectKey{Name: "a"}, n)).To(Succeed())
	s.g.Expect(n.Spec.ProviderID).To(Equal(m.Spec.ProviderID))
	s.g.Expect(s.marks()).To(HaveKey("b"), "another deletion would change nothing")
}

func TestAUsedHostRegistersWithAnotherName(t *testing.T) {
	s := newSite(t)
	m := s.worker("new", "a")
	s.node("a", "new", markedFor("gone"), silent)
	s.passes(3)
	s.node("b", "new", func(n *corev1.Node) { n.Spec.ProviderID = m.Spec.ProviderID })
	s.passes(4)
	s.g.Expect(s.current(m).Status.NodeRef.Name).To(Equal("b"))
	s.g.Expect(m.Annotations).To(BeEmpty())
	s.g.Expect(s.tasks("a")).To(BeEmpty())
}

func TestAConflictDelaysNoRestore(t *testing.T) {
	s := newSite(t)
	m := s.worker("w", "a")
	stale := []clusterv1.Machine{*m.DeepCopy()}
	m.Labels["changed"] = "true"
	s.g.Expect(s.Management.Update(t.Context(), m)).To(Succeed())
	s.g.Expect(s.keeper.protect(t.Context(), stale, nil)).To(Succeed())
	s.g.Expect(workers.AwaitsNode(s.current(m))).To(BeTrue())
}

func TestTheProtectionOnANodeOutlastsTheRestore(t *testing.T) {
	s := newSite(t)
	m := s.worker("added", "a")
	s.node("a", "added", func(n *corev1.Node) { n.Annotations[controlplanev1.SkipRotationAnnotation] = "" })
	s.g.Expect(s.keeper.Protect(t.Context(), s.Scope())).To(Succeed())
	s.g.Expect(s.Workload.Delete(t.Context(), builder.Node("a"))).To(Succeed())
	s.passes(3)
	s.g.Expect(s.tasks("a")).To(BeEmpty())
	s.g.Expect(workers.NodeWaitOf(s.current(m)).Problem).To(ContainSubstring("does not restart the worker"))
}

func TestAFailedReadLosesNoProtection(t *testing.T) {
	s := newSite(t)
	m := s.worker("added", "a")
	s.node("a", "added", func(n *corev1.Node) { n.Annotations[controlplanev1.SkipRestartAnnotation] = "" })
	readable := s.Workload
	s.Workload = clustertest.Unreadable(readable, &corev1.NodeList{})
	s.g.Expect(s.keeper.Protect(t.Context(), s.Scope())).NotTo(Succeed())
	s.Workload = readable
	s.g.Expect(s.keeper.Protect(t.Context(), s.Scope())).To(Succeed())
	s.g.Expect(workers.NodeWaitOf(s.current(m)).Protected).To(BeTrue())
}

func TestAnAPIThatIsDownStopsNoRestore(t *testing.T) {
	s := newSite(t)
	m := s.worker("w", "a")
	s.Workload = clustertest.Unreadable(s.Workload, &corev1.NodeList{})
	for range 2 { // a later restore waits again
		s.g.Expect(s.keeper.Protect(t.Context(), s.Scope())).NotTo(Succeed())
		s.now = s.now.Add(readPatience)
		s.g.Expect(s.keeper.Protect(t.Context(), s.Scope())).To(Succeed())
		s.now = s.now.Add(time.Hour)
	}
	s.g.Expect(workers.AwaitsNode(s.current(m))).To(BeTrue())

	s.keeper.Clusters = workload.New(clustertest.Unreachable{})
	s.g.Expect(s.keeper.Protect(t.Context(), s.Scope())).To(Succeed(), "without a connection, nothing waits")
}

func TestANodeWithAFinalizerIsNamed(t *testing.T) {
	s := newSite(t)
	s.node("a", "gone", func(n *corev1.Node) { n.Finalizers = []string{"example.com/storage"} })
	s.g.Expect(s.Workload.Delete(t.Context(), builder.Node("a"))).To(Succeed())
	s.worker("new", "")
	s.passes(1)
	s.g.Expect(s.keeper.Leftover(s.Scope())).To(And(HavePrefix("Node a "), HaveSuffix("finalizers")))
}
