package controlplane

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/act"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/clustertest"
)

// The Actor needs three reads without a cache to find a change.
func TestAChangeInTheCacheIsRefusedWithoutTheActor(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	w.AddServer(0)
	s := w.Scope()
	w.AddServer(1)
	world := &sequence{}
	r := &Reconciler{Client: w.Management, Actor: world}
	decided := run{decision: model.Decision{Action: model.DeleteMachine{Machine: "m0"}}}
	g.Expect(r.do(t.Context(), s, decided, false)).To(Equal(act.Refused{Reason: "Machine m1 has changed since the decision"}))
	g.Expect(world.done).To(BeEmpty())

	g.Expect(r.do(t.Context(), s, decided, true)).To(Succeed())
	g.Expect(world.done).To(HaveLen(1), "a cache that is behind must not stop all actions")
}

// refusing carries out only the last of some attempts.
type refusing struct {
	sequence
	of, attempts int
}

func (r *refusing) Do(context.Context, *scope.Scope, model.Observation, model.Action) error {
	r.attempts++
	if r.attempts%r.of != 0 {
		return act.Refused{Reason: "test"}
	}
	return nil
}

// The deletion of each server changes a Machine, and the next deletion is refused once.
func TestOnlyConsecutiveRefusalsEndARun(t *testing.T) {
	for of, want := range map[int]int{2: maxActions, 100: maxRefusals + 1} {
		w := clustertest.New(t, 0)
		world := &refusing{sequence: sequence{snapshots: []model.Observation{{ControlPlane: model.ControlPlane{Deleting: true}}}}, of: of}
		(&Reconciler{Client: w.Management, Observer: world, Actor: world}).run(t.Context(), w.Scope())
		NewWithT(t).Expect(world.attempts).To(Equal(want))
	}
}

// arrivals is a work queue that notes when requests arrive.
type arrivals struct {
	queue
	times chan time.Time
}

func (a arrivals) Add(reconcile.Request) { a.times <- time.Now() }

// delayOf returns the time after which an event triggers a reconcile, or never.
func delayOf(t *testing.T, send func(queue)) (delay time.Duration) {
	synctest.Test(t, func(*testing.T) {
		q, sent := arrivals{times: make(chan time.Time, 1)}, time.Now()
		send(q)
		select {
		case at := <-q.times:
			delay = at.Sub(sent)
		case <-time.After(never):
			delay = never
		}
	})
	return delay
}

const never = 24 * time.Hour

func TestOnlyUrgentChangesOfMachinesAreObservedAtOnce(t *testing.T) {
	condition := func(kind, reason string) func(*clusterv1.Machine) {
		return func(m *clusterv1.Machine) {
			m.Status.Conditions = append(m.Status.Conditions, metav1.Condition{Type: kind, Status: metav1.ConditionFalse, Reason: reason})
		}
	}
	const deleting = clusterv1.MachineDeletingCondition
	w := clustertest.New(t, 0)
	before := w.AddServer(0)
	r := &Reconciler{Client: w.Management, EventDelay: time.Second}
	for name, c := range map[string]struct {
		change func(*clusterv1.Machine)
		want   time.Duration
	}{
		"the health of the Node": {change: condition(clusterv1.MachineNodeReadyCondition, "Test"), want: time.Second},
		"a condition of Drover":  {change: condition(report.OwnedMachineConditions()[0], "Test"), want: never},
		"the drain":              {change: condition(deleting, clusterv1.MachineDeletingDrainingNodeReason), want: time.Second},
		"the first hook":         {change: condition(deleting, clusterv1.MachineDeletingWaitingForPreDrainHookReason)},
		"the second hook":        {change: condition(deleting, clusterv1.MachineDeletingWaitingForPreTerminateHookReason)},
		"the hooks are lost":     {change: func(m *clusterv1.Machine) { m.Annotations = nil }},
		"the owner is lost":      {change: func(m *clusterv1.Machine) { m.OwnerReferences = nil }},
		"a replacement": {change: func(m *clusterv1.Machine) {
			condition(clusterv1.MachineHealthCheckSucceededCondition, "Test")(m)
			condition(clusterv1.MachineOwnerRemediatedCondition, "Test")(m)
		}},
	} {
		g, after := NewWithT(t), before.DeepCopy()
		c.change(after)
		update := event.UpdateEvent{ObjectOld: before, ObjectNew: after}
		g.Expect(delayOf(t, func(q queue) { r.machineEvents().Update(t.Context(), update, q) })).To(Equal(c.want), name)
	}
}

func TestProgressOfClusterAPIIsObservedLater(t *testing.T) {
	w := clustertest.New(t, 0)
	running := w.AddServer(0)
	changed := func(m *clusterv1.Machine, change func(*clusterv1.Machine)) *clusterv1.Machine {
		m = m.DeepCopy()
		change(m)
		return m
	}
	reports := func(m *clusterv1.Machine) {
		m.Status.Conditions = append(m.Status.Conditions, metav1.Condition{Type: "Test"})
	}
	joining := changed(running, func(m *clusterv1.Machine) { m.Status.NodeRef.Name = "" })
	leaving := changed(running, func(m *clusterv1.Machine) { m.DeletionTimestamp = new(metav1.Now()) })
	r := &Reconciler{Client: w.Management, EventDelay: time.Second, DetailInterval: time.Minute}
	for name, c := range map[string]struct {
		before, after *clusterv1.Machine
		want          time.Duration
	}{
		"the host is provisioned":    {joining, changed(joining, reports), time.Minute},
		"the Node is found":          {joining, running, time.Second},
		"the health of a server":     {running, changed(running, reports), time.Second},
		"the Machine is deleted":     {running, leaving, time.Second},
		"the drain goes on":          {leaving, changed(leaving, reports), time.Minute},
		"a hook of another is gone":  {leaving, changed(leaving, func(m *clusterv1.Machine) { m.Annotations = nil }), time.Second},
		"a leaving server is joined": {changed(leaving, func(m *clusterv1.Machine) { m.Status.NodeRef.Name = "" }), leaving, time.Second},
	} {
		update := event.UpdateEvent{ObjectOld: c.before, ObjectNew: c.after}
		got := delayOf(t, func(q queue) { r.machineEvents().Update(t.Context(), update, q) })
		NewWithT(t).Expect(got).To(Equal(c.want), name)
	}
}

func TestAnObservedChangeTriggersNoReconcile(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	m := w.AddServer(0)
	r := &Reconciler{Client: w.Management, EventDelay: time.Second}
	created := func(m *clusterv1.Machine) time.Duration {
		return delayOf(t, func(q queue) { r.machineEvents().Create(t.Context(), event.CreateEvent{Object: m}, q) })
	}
	g.Expect(created(m)).To(Equal(time.Second))

	world := &sequence{snapshots: []model.Observation{{}}}
	r.Observer, r.Actor = world, world
	r.run(t.Context(), w.Scope())
	g.Expect(created(m)).To(Equal(never))

	later := w.Scope().Machines[m.Name]
	later.Labels["changed"] = "true"
	g.Expect(w.Management.Update(t.Context(), later)).To(Succeed())
	g.Expect(created(later)).To(Equal(time.Second))

	gone := m.DeepCopy()
	gone.Name, gone.UID = "gone", "gone"
	g.Expect(created(gone)).To(Equal(never), "the deletion has an event of its own")
}

// names is a work queue that notes the names of the requests.
type names struct {
	queue
	added []string
}

func (n *names) Add(request reconcile.Request) { n.added = append(n.added, request.Name) }

// AddAfter is for what can wait, and is not counted.
func (*names) AddAfter(reconcile.Request, time.Duration) {}

func TestAWorkerThatStopsOrResumesReportingIsObservedAtOnce(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	r := &Reconciler{Client: w.Management}
	worker := func(reason string) *clusterv1.Machine {
		m := &clusterv1.Machine{ObjectMeta: builder.Meta(w.Cluster, "worker")}
		m.Status.NodeRef.Name = "worker"
		m.Status.Conditions = []metav1.Condition{{Type: clusterv1.MachineNodeReadyCondition, Reason: reason}}
		return m
	}
	told := func(before, after string) []string {
		q := &names{}
		r.machineEvents().Update(t.Context(), event.UpdateEvent{ObjectOld: worker(before), ObjectNew: worker(after)}, q)
		return q.added
	}
	const ready, silent = clusterv1.MachineNodeReadyReason, clusterv1.MachineNodeReadyUnknownReason
	g.Expect(told(ready, silent)).To(ConsistOf(w.ControlPlane.Name))
	g.Expect(told(silent, ready)).To(ConsistOf(w.ControlPlane.Name))
	g.Expect(told(ready, clusterv1.MachineNodeNotReadyReason)).To(BeEmpty(), "the worker still reaches a server")
}

func TestACertificateIsReadWhenANewServerHasStarted(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	r := &Reconciler{Client: w.Management}
	server := func(healthy metav1.ConditionStatus, expiry metav1.Time) *clusterv1.Machine {
		m := &clusterv1.Machine{ObjectMeta: builder.Meta(w.Cluster, "server")}
		m.Labels[clusterv1.MachineControlPlaneLabel] = ""
		m.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(w.ControlPlane, scope.ControlPlaneKind.WithVersion("v1beta2"))}
		m.Status.CertificatesExpiryDate = expiry
		m.Status.Conditions = []metav1.Condition{{Type: controlplanev1.MachineAPIServerPodHealthyCondition, Status: healthy}}
		return m
	}
	told := func(before, after metav1.ConditionStatus, expiry metav1.Time) []string {
		q := &names{}
		r.machineEventsForUpkeep().Update(t.Context(), event.UpdateEvent{ObjectOld: server(before, expiry), ObjectNew: server(after, expiry)}, q)
		return q.added
	}
	g.Expect(told(metav1.ConditionUnknown, metav1.ConditionTrue, metav1.Time{})).To(ConsistOf(w.ControlPlane.Name))
	g.Expect(told(metav1.ConditionTrue, metav1.ConditionTrue, metav1.Time{})).To(BeEmpty(), "nothing has changed")
	g.Expect(told(metav1.ConditionUnknown, metav1.ConditionTrue, metav1.Unix(4e9, 0))).To(BeEmpty(), "the date is known")
}

// A second event would cause a second observation.
func TestTheEndOfAMachineIsReportedOnce(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	r := &Reconciler{Client: w.Management}
	for _, events := range []handler.Funcs{r.machineEvents(), r.machineEventsForUpkeep()} {
		told := func(owners []metav1.OwnerReference) []string {
			q, m := &names{}, &clusterv1.Machine{ObjectMeta: builder.Meta(w.Cluster, "gone")}
			m.Labels[clusterv1.MachineControlPlaneLabel] = ""
			m.OwnerReferences = owners
			events.Delete(t.Context(), event.DeleteEvent{Object: m}, q)
			return q.added
		}
		owners := []metav1.OwnerReference{*metav1.NewControllerRef(w.ControlPlane, scope.ControlPlaneKind.WithVersion("v1beta2"))}
		g.Expect(told(owners)).To(ConsistOf(w.ControlPlane.Name), "a server")
		owners[0].Name = "previous"
		g.Expect(told(owners)).To(ConsistOf(w.ControlPlane.Name, "previous"), "a server of another control plane")
		g.Expect(told(nil)).To(ConsistOf(w.ControlPlane.Name), "a server without an owner")
	}
}

func TestWorkersThatEndTogetherAreObservedOnce(t *testing.T) {
	w := clustertest.New(t, 0)
	r := &Reconciler{Client: w.Management, EventDelay: time.Second}
	synctest.Test(t, func(t *testing.T) {
		g := NewWithT(t)
		q := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
		defer q.ShutDown()
		for _, name := range []string{"a", "b", "c"} {
			r.machineEvents().Delete(t.Context(), event.DeleteEvent{Object: &clusterv1.Machine{ObjectMeta: builder.Meta(w.Cluster, name)}}, q)
			time.Sleep(r.EventDelay / 4)
		}
		g.Expect(q.Len()).To(BeZero())
		time.Sleep(r.EventDelay / 2)
		g.Expect(q.Len()).To(Equal(1))
	})
}

func TestAShortDeletionIsReportedOnce(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	m := w.AddServer(0)
	applied := 0
	r := &Reconciler{DetailInterval: time.Hour, Client: interceptor.NewClient(w.Management, interceptor.Funcs{
		SubResourceApply: func(context.Context, client.Client, string, runtime.ApplyConfiguration, ...client.SubResourceApplyOption) error {
			applied++
			return apierrors.NewNotFound(schema.GroupResource{}, m.Name) // the fake client returns no version to wait for
		},
	})}
	publish := func(replicas int32, machines map[string][]metav1.Condition) time.Duration {
		later, err := r.publish(t.Context(), w.Scope(), report.Report{Status: controlplanev1.RKE2ControlPlaneStatus{Replicas: &replicas}, MachineConditions: machines})
		g.Expect(err).NotTo(HaveOccurred())
		return later
	}
	publish(4, nil)
	g.Expect(w.Management.Delete(t.Context(), w.ControlPlane)).To(Succeed())
	g.Expect(w.Management.Delete(t.Context(), m)).To(Succeed())
	left := map[string][]metav1.Condition{"m0": {{Type: controlplanev1.MachineEtcdMemberHealthyCondition, Status: metav1.ConditionUnknown, Reason: "Test"}}}
	g.Expect(publish(3, left)).To(BeZero())
	g.Expect(publish(2, left)).To(BeNumerically(">", 0))
	g.Expect(w.Scope().ControlPlane.Status.Replicas).To(Equal(ptr.To[int32](3)))
	g.Expect(applied).To(BeZero())

	r.memory.update(client.ObjectKeyFromObject(w.ControlPlane), func(m *reported) { m.deletion = m.deletion.Add(-deletionDetails * time.Hour) })
	g.Expect(publish(2, left)).To(BeZero())
	g.Expect(w.Scope().ControlPlane.Status.Replicas).To(Equal(ptr.To[int32](2)))
	g.Expect(applied).To(Equal(1), "a deletion that lasts is reported completely")
}

// The record of a deletion must not reach a later Machine with the same name.
func TestAPatchOfTheSameObjectFailsForAnother(t *testing.T) {
	w := newWorld(t)
	read := userSecret(w.namespace, "reused")
	w.create(read)
	labeled := func(value string) error {
		updated := read.DeepCopy()
		updated.Labels = map[string]string{"by": value}
		return api.Patch(t.Context(), updated, optimistic.SameObject(read))
	}
	w.g.Expect(labeled("first")).To(Succeed())
	w.g.Expect(labeled("second")).To(Succeed(), "a newer version is no conflict")
	w.g.Expect(api.Delete(t.Context(), read)).To(Succeed())
	w.create(userSecret(w.namespace, "reused"))
	w.g.Expect(labeled("third")).To(MatchError(apierrors.IsInvalid, "a change of the UID"))
}
