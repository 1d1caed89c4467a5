package nodes

import (
	"context"
	"errors"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
)

// keptHosts returns the Machines that have the hooks after a call of KeepHosts.
func (s *site) keptHosts(in *scope.Scope) (names []string) {
	s.g.Expect(s.keeper.KeepHosts(s.t.Context(), in)).To(Succeed())
	machines, err := in.AllMachines(s.t.Context(), s.Management)
	s.g.Expect(err).NotTo(HaveOccurred())
	for _, m := range machines {
		if workers.HasHostHooks(&m) {
			names = append(names, m.Name)
		}
	}
	return names
}

// deleted leaves a Machine as Cluster API does at a pre-terminate hook.
func (s *site) deleted(m *clusterv1.Machine) {
	s.current(m).Finalizers = []string{clusterv1.MachineFinalizer}
	s.g.Expect(s.Management.Update(s.t.Context(), m)).To(Succeed())
	s.g.Expect(s.Management.Delete(s.t.Context(), m)).To(Succeed())
	s.current(m).Status.Deletion = &clusterv1.MachineDeletionStatus{WaitForPreTerminateHookStartTime: metav1.Now()}
	s.g.Expect(s.Management.Status().Update(s.t.Context(), m)).To(Succeed())
}

func (s *site) podOn(node string) *corev1.Pod {
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "on-" + node, Labels: map[string]string{"app": "cart"}},
		Spec:       corev1.PodSpec{NodeName: node},
		Status:     corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}},
	}
	s.Create(s.Workload, pod)
	return pod
}

// budgetOf adds a pod with a budget that allows no eviction yet.
func (s *site) budgetOf(node string) {
	s.Create(s.Workload, &policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "cart"},
		Spec:       policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchLabels: s.podOn(node).Labels}},
	})
}

func TestHostsStayUntilAServerAllowsTheirDrain(t *testing.T) {
	s := newSite(t)
	leaving := s.worker("leaving", "a")
	s.worker("staying", "b")
	s.worker("without-node", "")
	s.worker("paused", "c", clusterv1.PausedAnnotation)
	s.g.Expect(s.keptHosts(s.Scope())).To(BeEmpty())

	stale := s.Scope()
	s.deleted(s.Scope().Machines["m0"])
	s.g.Expect(s.keptHosts(s.Scope())).To(ConsistOf("leaving", "staying"))
	s.deleted(leaving)
	s.g.Expect(s.keptHosts(stale)).To(ConsistOf("leaving", "staying"))

	s.AddServer(1)
	s.g.Expect(s.keptHosts(s.Scope())).To(ConsistOf("leaving"), "only the workload cluster knows the budgets")

	s.node("a", "leaving")
	s.budgetOf("a")
	lost := s.podOn("previous-server")
	s.passes(1)
	s.g.Expect(s.keptHosts(s.Scope())).To(ConsistOf("leaving"), "the drain would evict the last pod that runs")
	s.g.Expect(s.Workload.Delete(t.Context(), lost)).To(Succeed())
	s.passes(1)
	s.g.Expect(s.keptHosts(s.Scope())).To(BeEmpty())
	s.g.Expect(desired.PreTerminateSince(s.current(leaving))).To(BeZero(), "Cluster API would skip the drain")
}

func TestHostsGoWithoutAServerOnRequest(t *testing.T) {
	s := newSite(t)
	excluded := s.worker("excluded", "a")
	other := s.worker("other", "b")
	s.deleted(s.Scope().Machines["m0"])
	s.g.Expect(s.keptHosts(s.Scope())).To(ConsistOf("excluded", "other"))
	s.deleted(excluded)
	s.deleted(other)

	s.current(excluded).Annotations[clusterv1.ExcludeNodeDrainingAnnotation] = ""
	s.g.Expect(s.Management.Update(t.Context(), excluded)).To(Succeed())
	s.g.Expect(s.keptHosts(s.Scope())).To(ConsistOf("other"))

	deleted := s.Scope()
	deleted.Cluster.DeletionTimestamp = new(metav1.Now())
	s.g.Expect(s.keptHosts(deleted)).To(BeEmpty())
}

func TestWorkerWithoutHostGoesBeforeTheRestoredServer(t *testing.T) {
	s := newSite(t)
	restoring := func() *scope.Scope {
		in := s.Scope()
		in.Operation = &record.Operation{Kind: record.Restores, Record: &record.Record{Phase: record.Started}}
		return in
	}
	firstToGo := func() (*model.GoingWorker, error) {
		return FirstToGo(t.Context(), restoring(), s.Management, s.Management)
	}
	server := s.Scope().Machines["m0"]
	held, late := s.worker("held", "a"), s.worker("late", "b")
	held.Spec.InfrastructureRef, late.Spec.InfrastructureRef = server.Spec.InfrastructureRef, server.Spec.InfrastructureRef
	late.Spec.InfrastructureRef.Name = "gone"
	for _, m := range []*clusterv1.Machine{held, late} {
		s.g.Expect(s.Management.Update(t.Context(), m)).To(Succeed())
		s.deleted(m)
	}
	s.g.Expect(s.keeper.KeepHostsWithout(t.Context(), restoring(), "m0")).To(Succeed())
	s.g.Expect(s.keptHosts(restoring())).To(ConsistOf("held", "late"), "Cluster API would still delete the Node")

	s.deleted(server)
	s.g.Expect(s.keptHosts(restoring())).To(ConsistOf("held", "late"), "a deleted server can still get a host")
	s.current(server).Finalizers = nil
	s.g.Expect(s.Management.Update(t.Context(), server)).To(Succeed())
	s.g.Expect(s.keptHosts(restoring())).To(ConsistOf("held"))
	s.g.Expect(firstToGo()).To(Equal(&model.GoingWorker{Machine: "late"}))
	s.current(late).Finalizers = nil
	s.g.Expect(s.Management.Update(t.Context(), late)).To(Succeed())
	s.g.Expect(firstToGo()).To(BeNil())

	s.AddServer(1)
	s.current(held).Annotations[clusterv1.ExcludeNodeDrainingAnnotation] = ""
	s.g.Expect(s.Management.Update(t.Context(), held)).To(Succeed())
	s.g.Expect(s.keptHosts(restoring())).To(ConsistOf("held"), "the restored server would take the host")
}

// withoutHosts can't read infrastructure machines.
type withoutHosts struct{ client.Reader }

func (r withoutHosts) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	if _, ok := object.(*unstructured.Unstructured); ok {
		return errors.New("forbidden")
	}
	return r.Reader.Get(ctx, key, object, options...)
}

func TestTheRestoredServerWaitsOnlyForANodeThatItCanGet(t *testing.T) {
	for name, c := range map[string]struct {
		node, providerID          string
		inSet, unreadable, isHeld bool
		waits                     bool
	}{
		"named after its host":            {node: "host-a", providerID: "lab://w-x7k2p", inSet: true, waits: true},
		"with the ID of its host":         {node: "w-x7k2p", providerID: "lab://host-a", inSet: true, waits: true},
		"named by a user":                 {node: "w-x7k2p", providerID: "lab://w-x7k2p", waits: true},
		"unique":                          {node: "w-x7k2p", providerID: "lab://w-x7k2p", inSet: true},
		"unique, and still with its host": {node: "w-x7k2p", providerID: "lab://w-x7k2p", inSet: true, isHeld: true, waits: true},
		"unreadable":                      {node: "w-x7k2p", providerID: "lab://w-x7k2p", inSet: true, unreadable: true, waits: true},
		"unreadable, without a Node":      {unreadable: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			server, worker := s.Scope().Machines["m0"], s.worker("w-x7k2p", c.node)
			worker.Spec.InfrastructureRef, worker.Spec.ProviderID = server.Spec.InfrastructureRef, c.providerID
			if !c.isHeld {
				worker.Spec.InfrastructureRef.Name = "gone"
			}
			if c.inSet {
				worker.Labels[clusterv1.MachineSetNameLabel] = "w"
			}
			s.g.Expect(s.Management.Update(t.Context(), worker)).To(Succeed())
			s.deleted(worker)
			s.deleted(server)
			s.current(server).Finalizers = nil
			s.g.Expect(s.Management.Update(t.Context(), server)).To(Succeed())
			in := s.Scope()
			in.Operation = &record.Operation{Kind: record.Restores, Record: &record.Record{Phase: record.Started}}
			var live client.Reader = s.Management
			if c.unreadable {
				live = withoutHosts{live}
			}

			going, err := FirstToGo(t.Context(), in, live, s.Management)
			s.g.Expect(err).NotTo(HaveOccurred())
			s.g.Expect(going != nil).To(Equal(c.waits))
			if c.unreadable && c.waits {
				s.g.Expect(going.Step).To(ContainSubstring("forbidden"))
			}
		})
	}
}
