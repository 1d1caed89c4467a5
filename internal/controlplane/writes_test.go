package controlplane

import (
	"context"
	"fmt"
	"sync"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/upkeep"
	"github.com/drover-project/drover/internal/model"
)

// requests contains all requests that could write, even without a change, and all reads without the cache.
type requests struct {
	mu  sync.Mutex
	all []string
}

func (r *requests) add(verb string, obj any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all = append(r.all, fmt.Sprintf("%s %T", verb, obj))
}

// writer is a client whose writes are recorded.
type writer struct {
	client.Client
	*requests
}

func (w *writer) Create(ctx context.Context, obj client.Object, opts ...client.CreateOption) error {
	w.add("create", obj)
	return w.Client.Create(ctx, obj, opts...)
}

func (w *writer) Update(ctx context.Context, obj client.Object, opts ...client.UpdateOption) error {
	w.add("update", obj)
	return w.Client.Update(ctx, obj, opts...)
}

func (w *writer) Patch(ctx context.Context, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
	w.add("patch", obj)
	return w.Client.Patch(ctx, obj, patch, opts...)
}

func (w *writer) Apply(ctx context.Context, obj runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
	w.add("apply", obj)
	return w.Client.Apply(ctx, obj, opts...)
}

func (w *writer) Delete(ctx context.Context, obj client.Object, opts ...client.DeleteOption) error {
	w.add("delete", obj)
	return w.Client.Delete(ctx, obj, opts...)
}

func (w *writer) Status() client.SubResourceWriter {
	return &statusWriter{SubResourceWriter: w.Client.Status(), requests: w.requests}
}

type statusWriter struct {
	client.SubResourceWriter
	*requests
}

func (w *statusWriter) Patch(ctx context.Context, obj client.Object, patch client.Patch, opts ...client.SubResourcePatchOption) error {
	w.add("patch status", obj)
	return w.SubResourceWriter.Patch(ctx, obj, patch, opts...)
}

func (w *statusWriter) Update(ctx context.Context, obj client.Object, opts ...client.SubResourceUpdateOption) error {
	w.add("update status", obj)
	return w.SubResourceWriter.Update(ctx, obj, opts...)
}

func (w *statusWriter) Apply(ctx context.Context, obj runtime.ApplyConfiguration, opts ...client.SubResourceApplyOption) error {
	w.add("apply status", obj)
	return w.SubResourceWriter.Apply(ctx, obj, opts...)
}

// liveReader is a reader without a cache whose reads are recorded.
type liveReader struct {
	client.Reader
	*requests
}

func (l *liveReader) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	l.add("get", obj)
	return l.Reader.Get(ctx, key, obj, opts...)
}

func (l *liveReader) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	l.add("list", list)
	return l.Reader.List(ctx, list, opts...)
}

// requestsAtRest reconciles five times and returns the requests.
func (w *world) requestsAtRest() []string {
	w.Helper()
	all := &requests{}
	c, l := &writer{Client: underTest.Client, requests: all}, &liveReader{Reader: underTest.Live, requests: all}
	keeper := underTest.Keeper.(*upkeep.Upkeep)
	r := unmanagedReconciler()
	r.Client, r.Live = c, l
	r.Keeper = &upkeep.Upkeep{Client: c, Live: l, Nodes: keeper.Nodes, Now: keeper.Now}
	for range 5 {
		w.reconcileWith(r)
	}
	return all.all
}

// All settings that are updated in place reach an existing Machine, and the server stays. Afterwards no request could
// write. Entries of other clients stay and cause no request.
func TestPropagationInPlaceEndsInSilence(t *testing.T) {
	w := newWorld(t)
	w.create(w.template())
	w.controlPlane()
	w.awaitMachines(1)
	w.expectQuiet()
	w.g.Expect(w.requestsAtRest()).To(BeEmpty())

	taint := clusterv1.MachineTaint{Key: "example.com/a", Value: "b", Effect: corev1.TaintEffectNoSchedule, Propagation: clusterv1.MachineTaintPropagationAlways}
	gate := clusterv1.MachineReadinessGate{ConditionType: "example.com/Backed"}
	w.update(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.MachineTemplate.ObjectMeta = clusterv1.ObjectMeta{Labels: map[string]string{"a": "b"}, Annotations: map[string]string{"c": "d"}}
		cp.Spec.MachineTemplate.Spec.ReadinessGates = []clusterv1.MachineReadinessGate{gate}
		cp.Spec.MachineTemplate.Spec.Taints = []clusterv1.MachineTaint{taint}
		cp.Spec.MachineTemplate.Spec.Deletion.NodeVolumeDetachTimeoutSeconds = ptr.To[int32](7)
	})
	w.awaitMachine(func(g Gomega, m *clusterv1.Machine) {
		g.Expect(m.Labels).To(HaveKeyWithValue("a", "b"))
		g.Expect(m.Annotations).To(HaveKeyWithValue("c", "d"))
		g.Expect(m.Spec.ReadinessGates).To(And(ContainElement(gate), ContainElement(HaveField("ConditionType", controlplanev1.MachineEtcdMemberHealthyCondition))))
		g.Expect(m.Spec.Taints).To(ConsistOf(taint))
		g.Expect(m.Spec.Deletion.NodeVolumeDetachTimeoutSeconds).To(HaveValue(BeEquivalentTo(7)))
	})

	// A webhook and kubectl also change the Machine.
	foreign := clusterv1.MachineReadinessGate{ConditionType: "example.com/Scanned"}
	m := w.machines()[0]
	before := m.DeepCopy()
	m.Labels["foreign"], m.Annotations["foreign"] = "label", "annotation"
	m.Spec.ReadinessGates = append(m.Spec.ReadinessGates, foreign)
	m.Spec.MinReadySeconds = ptr.To[int32](30)
	w.g.Expect(api.Patch(w.ctx, &m, client.MergeFrom(before), client.FieldOwner("somebody"))).To(Succeed())
	w.expectQuiet()
	w.g.Expect(w.requestsAtRest()).To(BeEmpty())
	w.g.Expect(w.machines()[0].Spec.ReadinessGates).To(ContainElement(foreign))
	w.g.Expect(w.get().Status.Rollout).To(BeNil(), "nothing of this replaces a server")

	w.update(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.MachineTemplate.Spec.ReadinessGates, cp.Spec.MachineTemplate.Spec.Taints = nil, nil
	})
	w.awaitMachine(func(g Gomega, m *clusterv1.Machine) {
		g.Expect(m.Spec.Taints).To(BeEmpty())
		g.Expect(m.Spec.ReadinessGates).To(And(Not(ContainElement(gate)), ContainElement(foreign)))
		g.Expect(m.Spec.MinReadySeconds).To(HaveValue(BeEquivalentTo(30)))
	})
	w.expectQuiet()
	w.g.Expect(w.requestsAtRest()).To(BeEmpty())
	w.g.Expect(w.machines()).To(HaveLen(1))
}

// reconcileWith reconciles once in both controllers.
func (w *world) reconcileWith(r *Reconciler) {
	w.Helper()
	request := ctrl.Request{NamespacedName: client.ObjectKey{Namespace: w.namespace, Name: "demo-cp"}}
	for _, reconcile := range []reconcile.Func{r.ReconcileUpkeep, r.Reconcile} {
		_, err := reconcile(w.ctx, request)
		w.g.Expect(err).NotTo(HaveOccurred())
	}
}

// awaitMachine waits until the only Machine passes the check.
func (w *world) awaitMachine(check func(Gomega, *clusterv1.Machine)) {
	w.Helper()
	w.g.Eventually(func(g Gomega) {
		machines := w.machines()
		g.Expect(machines).To(HaveLen(1))
		check(g, &machines[0])
	}).WithTimeout(patience).Should(Succeed())
}

// A held rollout is shown in the status and does not begin. After the removal of the annotation, the rollout begins.
func TestHeldRolloutIsPreviewed(t *testing.T) {
	w := newWorld(t)
	w.create(w.template())
	seen.show(w.namespace, joined)
	w.controlPlane(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Replicas = ptr.To[int32](1) })
	machine := w.awaitMachines(1)[0]
	w.update(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Annotations[controlplanev1.HoldRolloutAnnotation] = "wait for Monday"
		cp.Spec.Files = append(cp.Spec.Files, bootstrapv1.File{Path: "/etc/motd", Content: "hello"})
	})
	w.g.Eventually(func() *controlplanev1.RolloutStatus { return w.get().Status.Rollout }).WithTimeout(patience).Should(HaveValue(And(
		HaveField("Pending", ConsistOf(controlplanev1.PendingReplacement{Machine: machine.Name, Reasons: []string{"RKE2 configuration changed: files"}})),
		HaveField("Held", ConsistOf("rollouts are held: wait for Monday")))))
	w.awaitCondition(controlplanev1.RollingOutCondition, "True", "wait for Monday", "hold_rollout")
	w.expectQuiet()
	w.g.Expect(w.get().Status.Waits).To(ConsistOf(And(
		HaveField("Message", "rollouts are held: wait for Monday"), HaveField("NeedsOperator", true), HaveField("Blockers", HaveLen(1)),
		HaveField("Runbook", model.RunbookHold))))
	w.g.Expect(w.get().Status.Verdict.Runbook).To(Equal(model.RunbookHold))
	w.g.Expect(w.requestsAtRest()).To(BeEmpty())
	w.g.Expect(w.machines()).To(HaveLen(1))

	w.update(func(cp *controlplanev1.RKE2ControlPlane) {
		delete(cp.Annotations, controlplanev1.HoldRolloutAnnotation)
	})
	w.awaitMachines(2)
}
