package controlplane

import (
	"context"
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// The connections to etcd are closed after the observation of a control plane at rest,
// and stay open while servers are to be created.
func TestConnectionsAreClosedAtRest(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	w.expectQuiet()

	closed, resting := 0, false
	r := unmanagedReconciler()
	r.Rest = func(*scope.Scope) { closed++ }
	r.SetAtRest = func(_ client.ObjectKey, atRest bool) { resting = atRest }
	reconcile := func() {
		t.Helper()
		_, err := r.Reconcile(w.ctx, ctrl.Request{NamespacedName: client.ObjectKey{Namespace: w.namespace, Name: "demo-cp"}})
		w.g.Expect(err).NotTo(HaveOccurred())
	}
	reconcile()
	w.g.Expect(closed).To(Equal(1))
	w.g.Expect(resting).To(BeTrue())

	seen.show(w.namespace, nil)
	reconcile()
	w.g.Expect(closed).To(Equal(1), "the server has not joined")
	w.g.Expect(resting).To(BeFalse())
}

// No watch reports a change of etcd. Upkeep notices the change.
func TestEtcdIsCheckedAtRest(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	w.expectQuiet()
	request := ctrl.Request{NamespacedName: client.ObjectKey{Namespace: w.namespace, Name: "demo-cp"}}
	members := func() []model.Member { return underTest.memory.of(request.NamespacedName).members }
	w.g.Eventually(members).Should(HaveLen(1))

	seen.show(w.namespace, func(s *model.Observation) {
		joined(s)
		s.Etcd.Members.Value = append(s.Etcd.Members.Value, model.Member{ID: 99, Name: "stranger", Learner: true})
	})
	underTest.memory.update(request.NamespacedName, func(m *reported) { m.observed = m.observed.Add(-upkeepInterval) })
	_, err := underTest.ReconcileUpkeep(w.ctx, request)
	w.g.Expect(err).NotTo(HaveOccurred())
	w.awaitCondition(controlplanev1.EtcdClusterHealthyCondition, metav1.ConditionFalse, "stranger")
}

// etcdChecks counts the checks of etcd, and calls meanwhile during each observation.
type etcdChecks struct {
	Observer
	count     int
	meanwhile func()
}

func (e *etcdChecks) Observe(ctx context.Context, s *scope.Scope) (model.Observation, error) {
	e.meanwhile()
	return e.Observer.Observe(ctx, s)
}

func (e *etcdChecks) CheckEtcd(context.Context, *scope.Scope, []model.Member) error {
	e.count++
	return nil
}

// The first actions after a rest, such as those of a deletion, trigger the upkeep many times. Each check is a port-forward.
func TestEtcdIsNotCheckedDuringAReconcile(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	w.expectQuiet()
	checks := &etcdChecks{Observer: underTest.Observer, meanwhile: func() {}}
	r := unmanagedReconciler()
	r.Observer = checks
	request := ctrl.Request{NamespacedName: client.ObjectKey{Namespace: w.namespace, Name: "demo-cp"}}
	upkeepAfterRest := func() {
		r.memory.update(request.NamespacedName, func(m *reported) { m.observed = m.observed.Add(-upkeepInterval) })
		w.g.Expect(r.ReconcileUpkeep(w.ctx, request)).Error().NotTo(HaveOccurred())
	}
	w.g.Expect(r.Reconcile(w.ctx, request)).Error().NotTo(HaveOccurred())

	checks.meanwhile = upkeepAfterRest
	w.g.Expect(r.Reconcile(w.ctx, request)).Error().NotTo(HaveOccurred())
	w.g.Expect(checks.count).To(BeZero())

	upkeepAfterRest()
	w.g.Expect(checks.count).To(Equal(1), "the control plane is at rest again")

	r.Clusters = failedProbes(1)
	upkeepAfterRest()
	w.g.Expect(checks.count).To(Equal(1), "the check would wait for its timeout")
}

// Upkeep checks before each of its steps whether the control plane was paused.
func TestPauseIsCheckedWithoutCopies(t *testing.T) {
	w := newWorld(t)
	w.create(w.template())
	w.controlPlane()
	w.awaitMachines(1)
	s, err := scope.Load(w.ctx, underTest.Client, underTest.Client, w.get())
	w.g.Expect(err).NotTo(HaveOccurred())
	allocations := func() float64 {
		return testing.AllocsPerRun(100, func() { _, err = s.PausedMeanwhile(w.ctx, underTest.Client) })
	}
	// Other goroutines also allocate.
	w.g.Eventually(allocations).WithTimeout(patience).Should(BeNumerically("<", 30))
	w.g.Expect(err).NotTo(HaveOccurred())
}
