package controlplane

import (
	"context"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
)

// failedProbes is the number of failed health probes of every cluster.
type failedProbes int

func (n failedProbes) Probes(client.ObjectKey) workload.Probes {
	return workload.Probes{Failures: int(n)}
}

func runningControlPlane(name string) *scope.Scope {
	meta := metav1.ObjectMeta{Name: name, Annotations: map[string]string{controlplanev1.InitializedAnnotation: "true"}}
	return &scope.Scope{ControlPlane: &controlplanev1.RKE2ControlPlane{ObjectMeta: meta}, Cluster: &clusterv1.Cluster{}, Machines: collections.Machines{"m": {}}}
}

var unobserved = model.Observation{ControlPlane: model.ControlPlane{Initialized: true}}

func TestUnreachableClustersAreQueued(t *testing.T) {
	g, r, now := NewWithT(t), &Reconciler{Clusters: failedProbes(1)}, time.Now()
	for i := range 1000 {
		g.Expect(waitInOutageQueue(t, r, runningControlPlane(strconv.Itoa(i)), now)).To(Equal(time.Duration(i) * time.Second / 25))
	}
	s := runningControlPlane("250")
	g.Expect(waitInOutageQueue(t, r, s, now.Add(time.Second))).To(Equal(9*time.Second), "an event does not change the time in the queue")
	g.Expect(waitInOutageQueue(t, r, s, now.Add(10*time.Second))).To(BeZero())
	g.Expect(waitInOutageQueue(t, r, s, now.Add(10*time.Second))).To(Equal(30*time.Second), "the next observation comes after all others")
	g.Expect(r.reconcile(t.Context(), s)).To(HaveField("RequeueAfter", unreachableInterval), "nothing is observed")
	r.Clusters = failedProbes(0)
	g.Expect(waitInOutageQueue(t, r, s, now)).To(BeZero(), "the cluster responds again, and no outage was observed")
}

func TestNewsDoNotWaitForKnownOutages(t *testing.T) {
	g, r, now := NewWithT(t), &Reconciler{Clusters: failedProbes(2)}, time.Now()
	for i := range 1000 {
		s := runningControlPlane(strconv.Itoa(i))
		r.rememberOutage(s, unobserved)
		g.Expect(waitInOutageQueue(t, r, s, now)).To(Equal(time.Duration(i) * time.Second / 10))
	}
	g.Expect(waitInOutageQueue(t, r, runningControlPlane("new"), now)).To(BeZero(), "an outage begins")

	restarts := runningControlPlane("998")
	restarts.Machines["m"].Annotations = map[string]string{controlplanev1.ChangeAnnotation: `{"id":"a","step":"` + string(model.StepSwitch) + `"}`}
	g.Expect(waitInOutageQueue(t, r, restarts, now)).To(Equal(40*time.Millisecond), "the only server restarts")

	r.Clusters = failedProbes(0)
	g.Expect(waitInOutageQueue(t, r, runningControlPlane("999"), now)).To(Equal(80*time.Millisecond), "an outage ends")
}

func TestAFlappingNetworkDoesNotLengthenTheQueues(t *testing.T) {
	g, r, now := NewWithT(t), &Reconciler{Clusters: failedProbes(1)}, time.Now()
	for i := range 1000 {
		if i%2 == 0 {
			r.rememberOutage(runningControlPlane(strconv.Itoa(i)), unobserved)
		}
	}
	for flap := range 100 {
		r.Clusters = failedProbes(flap % 2)
		now = now.Add(5 * time.Second)
		for i := range 1000 {
			g.Expect(waitInOutageQueue(t, r, runningControlPlane(strconv.Itoa(i)), now)).To(BeNumerically("<=", 50*time.Second))
		}
	}
	now = now.Add(time.Hour)
	g.Expect(waitInOutageQueue(t, r, runningControlPlane("1"), now)).To(BeZero())
	g.Expect(waitInOutageQueue(t, r, runningControlPlane("3"), now)).To(Equal(40*time.Millisecond), "the place of the last outage is gone")
}

// The manager of the tests has four workers.
func TestAnOutageOccupiesNoWorkerOfOtherClusters(t *testing.T) {
	var hanging atomic.Int32
	timeout := make(chan struct{})
	defer close(timeout)
	var worlds []*world
	for range 5 {
		w := newWorld(t)
		w.joinedServer()
		w.awaitCondition(controlplanev1.InitializedCondition, metav1.ConditionTrue)
		worlds = append(worlds, w)
	}
	for _, w := range worlds {
		outages.Store(w.namespace, func() {
			hanging.Add(1)
			<-timeout
		})
		defer outages.Delete(w.namespace)
		w.poke("the probes fail")
	}
	NewWithT(t).Eventually(hanging.Load).WithTimeout(patience).Should(BeEquivalentTo(5))
	newWorld(t).joinedServer()
}

func TestOnlyOneControllerReconcilesAControlPlane(t *testing.T) {
	r, request := &Reconciler{}, ctrl.Request{NamespacedName: client.ObjectKey{Name: "a"}}
	g, runs := NewWithT(t), 0
	second := r.alone(func(context.Context, ctrl.Request) (ctrl.Result, error) {
		runs++
		return ctrl.Result{}, nil
	})
	g.Expect(r.alone(second)(t.Context(), request)).To(HaveField("RequeueAfter", takenRetry))
	g.Expect(runs).To(BeZero())
	g.Expect(second(t.Context(), request)).To(BeZero())
	g.Expect(runs).To(Equal(1))
}

func TestFirstObservationAfterAnOutageIsQueued(t *testing.T) {
	g, now, s := NewWithT(t), time.Now(), runningControlPlane("a")
	r := &Reconciler{Clusters: failedProbes(5), outageQueues: outageQueues{ends: [2]time.Time{newsQueue: now.Add(time.Minute)}}}
	r.rememberOutage(s, unobserved)
	r.Clusters = failedProbes(0)
	g.Expect(waitInOutageQueue(t, r, s, now)).To(Equal(time.Minute))
	now = now.Add(time.Minute)
	g.Expect(waitInOutageQueue(t, r, s, now)).To(BeZero())
	r.rememberOutage(s, unobserved)
	g.Expect(waitInOutageQueue(t, r, s, now)).To(BeZero(), "a failed observation is no outage while probes succeed")
}

func TestAShortOutageDoesNotLastUntilTheNextInterval(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	w.expectQuiet()
	r := unmanagedReconciler()
	r.Client = client.NewDryRunClient(r.Client) // the running reconciler would answer each write
	observer := &cutOff{Observer: r.Observer}
	r.Observer = observer
	for _, step := range []struct {
		name           string
		fails          bool
		probes         failedProbes
		retries, wakes bool
	}{
		{name: "only a probe fails", probes: 1},
		{name: "one connection has ended", fails: true, retries: true},
		{name: "the API server answers only probes", fails: true},
		{name: "probes fail too", fails: true, probes: 2, wakes: true},
		{name: "a probe succeeds during the observation", fails: true, retries: true},
		{name: "the cluster is back"},
		{name: "the next outage", fails: true, probes: 1, retries: true, wakes: true},
	} {
		observer.fails, r.Clusters = step.fails, step.probes
		r.outageQueues.ends = [2]time.Time{}
		r.watches.woken = make(chan event.GenericEvent, 1)
		result, err := r.Reconcile(w.ctx, ctrl.Request{NamespacedName: client.ObjectKey{Namespace: w.namespace, Name: "demo-cp"}})
		w.g.Expect(err).NotTo(HaveOccurred(), step.name)
		w.g.Expect(result.RequeueAfter == secondTry).To(Equal(step.retries), "%s: again after %s", step.name, result.RequeueAfter)
		r.WorkloadRecovered(w.ctx, client.ObjectKey{Namespace: w.namespace, Name: "demo"})
		w.g.Expect(len(r.watches.woken) > 0).To(Equal(step.wakes), step.name)
	}
}

// cutOff is an Observer that can lose the workload cluster.
type cutOff struct {
	Observer
	fails bool
}

func (c *cutOff) Observe(ctx context.Context, s *scope.Scope) (model.Observation, error) {
	if c.fails {
		return seen.observer.Observe(ctx, s)
	}
	return c.Observer.Observe(ctx, s)
}

func TestUrgentWorkIsNotQueued(t *testing.T) {
	deleted := ptr.To(metav1.Now())
	for name, change := range map[string]func(*scope.Scope){
		"the first server starts":      func(s *scope.Scope) { s.ControlPlane.Annotations, s.Machines = nil, nil },
		"the spec has changed":         func(s *scope.Scope) { s.ControlPlane.Generation++ },
		"a restore is requested":       func(s *scope.Scope) { s.Operation = &record.Operation{} },
		"the control plane is deleted": func(s *scope.Scope) { s.ControlPlane.DeletionTimestamp = deleted },
		"the Cluster is deleted":       func(s *scope.Scope) { s.Cluster.DeletionTimestamp = deleted },
		"a Machine is deleted":         func(s *scope.Scope) { s.Machines["m"].DeletionTimestamp = deleted },
		"a Machine needs remediation": func(s *scope.Scope) {
			s.Machines["m"].Status.Conditions = []metav1.Condition{
				{Type: clusterv1.MachineHealthCheckSucceededCondition, Status: metav1.ConditionFalse},
				{Type: clusterv1.MachineOwnerRemediatedCondition, Status: metav1.ConditionFalse},
			}
		},
	} {
		r, s := &Reconciler{Clusters: failedProbes(1), outageQueues: outageQueues{ends: [2]time.Time{newsQueue: deleted.Add(time.Hour)}}}, runningControlPlane("a")
		r.watches.outageWoken = make(chan event.GenericEvent)
		change(s)
		NewWithT(t).Expect(r.controllerOf(s)).To(Equal(controllerName), name)
		NewWithT(t).Expect(waitInOutageQueue(t, r, s, deleted.Time)).To(BeZero(), name)
	}
}

// waitInOutageQueue triggers a reconcile and returns the time until the control plane is observed.
func waitInOutageQueue(t *testing.T, r *Reconciler, s *scope.Scope, now time.Time) time.Duration {
	t.Helper()
	after := r.untilObservation(s, now)
	if after == 0 {
		return 0
	}
	queuedUntil := r.memory.of(client.ObjectKeyFromObject(s.ControlPlane)).places[r.outageQueueOf(s)].Sub(now)
	NewWithT(t).Expect(after).To(Equal(min(queuedUntil, unreachableInterval)))
	return queuedUntil
}
