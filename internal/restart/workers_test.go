package restart_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/test/support/clustertest"
)

// site is a world with the workers w0 and w1, whose certificates expire in ten days. The Node of the world is that of w0.
type site struct{ *world }

func newSite(t *testing.T) site {
	t.Helper()
	w := site{newWorld(t)}
	server := w.machine()
	for _, name := range []string{"w1", "w0"} {
		w.node = w.addNode()
		w.pod("kube-proxy", func(p *corev1.Pod) { p.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "1"} })
		w.nodeIsReady(corev1.ConditionTrue)
		m := &clusterv1.Machine{Spec: server.Spec, ObjectMeta: metav1.ObjectMeta{
			Namespace: clustertest.Namespace, Name: name, UID: types.UID(name), CreationTimestamp: metav1.NewTime(w.now.AddDate(0, -11, 0)),
			Labels:      map[string]string{clusterv1.ClusterNameLabel: w.Cluster.Name},
			Annotations: map[string]string{controlplanev1.WorkerCertificatesExpiryAnnotation: w.now.AddDate(0, 0, 10).Format(time.RFC3339)},
		}}
		m.Spec.Bootstrap.ConfigRef.Name = name
		w.Create(w.Management, &bootstrapv1.RKE2Config{ObjectMeta: metav1.ObjectMeta{Namespace: m.Namespace, Name: name}})
		w.Create(w.Management, m)
		m.Status.NodeRef.Name = w.node
		w.g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
	}
	return w
}

func (w site) nodeIsReady(status corev1.ConditionStatus) {
	node := w.getNode()
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: status}}
	w.g.Expect(api.Status().Update(w.t.Context(), node)).To(Succeed())
}

func (w site) worker(name string) *clusterv1.Machine {
	m := &clusterv1.Machine{}
	w.g.Expect(w.Management.Get(w.t.Context(), client.ObjectKey{Namespace: clustertest.Namespace, Name: name}, m)).To(Succeed())
	return m
}

func (w site) leaveOut(name string) {
	m := w.worker(name)
	m.Annotations[controlplanev1.SkipRestartAnnotation] = "true"
	w.g.Expect(w.Management.Update(w.t.Context(), m)).To(Succeed())
}

// requestReboot returns the request.
func (w site) requestReboot() string {
	at := w.now.Add(-time.Hour)
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Rollout.RebootAfter = metav1.NewTime(at) })
	return at.UTC().Format(time.RFC3339)
}

func (w site) observe() model.WorkerRestarts {
	w.t.Helper()
	out, err := w.changer.ObserveWorkers(w.t.Context(), w.Scope())
	w.g.Expect(err).NotTo(HaveOccurred())
	return out
}

func (w site) begin(name string, p model.RestartPurpose) error {
	return w.changer.PrepareWorker(w.t.Context(), w.Scope(), name, p)
}

// passes continues the restarts until they wait for a host, and returns the record of w0.
func (w site) passes() restart.ChangeRecord {
	w.t.Helper()
	for range 4 {
		w.g.Expect(w.changer.DriveWorkers(w.t.Context(), w.Scope())).To(Succeed())
	}
	r, _ := restart.RecordOf(w.worker("w0"))
	return r
}

// switches brings w0 to StepSwitch.
func (w site) switches(p model.RestartPurpose) {
	w.t.Helper()
	w.g.Expect(w.begin("w0", p)).To(Succeed())
	w.report("Succeeded")
	w.g.Expect(w.passes()).To(And(HaveField("Step", model.StepSwitch), HaveField("State", model.ChangeRunning)))
	w.g.Expect(w.worker("w0").Annotations).To(HaveKey(clusterv1.MachineSkipRemediationAnnotation))
}

func (w site) expectEnded() {
	w.t.Helper()
	w.g.Expect(w.passes()).To(BeZero())
	w.g.Expect(w.worker("w0").Annotations).NotTo(HaveKey(clusterv1.MachineSkipRemediationAnnotation))
	w.expectNoMarks()
}

func TestWorkersRebootOneAtATime(t *testing.T) {
	w := newSite(t)
	w.g.Expect(w.observe()).To(BeZero())
	w.g.Expect(w.begin("w0", model.ForReboot)).To(MatchError(restart.ErrWorkerChanged), "no request")
	request := w.requestReboot()
	w.g.Expect(w.observe()).To(Equal(model.WorkerRestarts{Reboots: model.WorkerQueue{Left: 2, Next: "w0"}}))
	w.g.Expect(w.passes()).To(BeZero(), "only the planner begins a worker")

	w.switches(model.ForReboot)
	w.g.Expect(w.getNode().Spec.Unschedulable).To(BeTrue())
	w.g.Expect(w.begin("w1", model.ForReboot)).To(MatchError(restart.ErrWorkerChanged))
	w.g.Expect(w.observe()).To(Equal(model.WorkerRestarts{
		Reboots: model.WorkerQueue{Left: 2}, Current: model.WorkerWait{Machine: "w0", Cause: model.CauseWork, Message: "the host reboots"},
	}))

	w.report("Succeeded")
	w.expectEnded()
	w.g.Expect(w.worker("w0").Annotations).To(And(
		HaveKeyWithValue(controlplanev1.RebootedAfterAnnotation, request), Not(HaveKey(controlplanev1.WorkerCertificatesExpiryAnnotation))))
	w.g.Expect(w.observe()).To(Equal(model.WorkerRestarts{Reboots: model.WorkerQueue{Left: 1, Next: "w1"}}))
	w.g.Expect(w.created).To(Equal(map[string]int{"prepare": 1, "switch": 1}))
}

func TestWorkerThatHasBootedIsNotDrained(t *testing.T) {
	w := newSite(t)
	request, pod := w.requestReboot(), w.pod("shop")
	w.g.Expect(w.begin("w0", model.ForReboot)).To(Succeed())
	w.report("Needless")
	w.expectEnded()
	w.g.Expect(w.worker("w0").Annotations).To(HaveKeyWithValue(controlplanev1.RebootedAfterAnnotation, request))
	w.g.Expect(w.terminates(pod)).To(BeFalse())
	w.g.Expect(w.created).To(Equal(map[string]int{"prepare": 1}))
}

func TestWorkerThatCannotBeginComesLast(t *testing.T) {
	for want, fault := range map[string]func(site){
		"is cordoned":  func(w site) { w.editNode(func(n *corev1.Node) { n.Spec.Unschedulable = true }) },
		"is not Ready": func(w site) { w.nodeIsReady(corev1.ConditionUnknown) },
	} {
		w := newSite(t)
		w.requestReboot()
		fault(w)
		w.g.Expect(w.observe().Reboots).To(Equal(model.WorkerQueue{Left: 2, Next: "w1"}))
		w.leaveOut("w1")
		w.g.Expect(w.observe().Reboots).To(And(HaveField("Left", 1), HaveField("Next", ""),
			HaveField("Blocked.Machine", "w0"), HaveField("Blocked.Cause", model.CauseUnhealthy), HaveField("Blocked.Message", ContainSubstring(want))))
		w.g.Expect([]error{w.begin("w0", model.ForReboot), w.begin("w1", model.ForReboot)}).To(HaveEach(MatchError(restart.ErrWorkerChanged)))
	}
}

func TestWithdrawnRebootEndsTheDrain(t *testing.T) {
	for _, withdraw := range []func(site){
		func(w site) { w.leaveOut("w0") },
		func(w site) {
			w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Rollout.RebootAfter = metav1.Time{} })
		},
	} {
		w := newSite(t)
		w.requestReboot()
		w.pod("shop")
		w.g.Expect(w.begin("w0", model.ForReboot)).To(Succeed())
		w.report("Succeeded")
		w.g.Expect(w.passes().Step).To(Equal(model.StepDrain))
		w.g.Expect(w.observe().Current.Cause).To(Equal(model.CauseDrain))
		withdraw(w)
		w.expectEnded()
		w.g.Expect(w.worker("w0").Annotations).NotTo(HaveKey(controlplanev1.RebootedAfterAnnotation))
		w.g.Expect(w.created).NotTo(HaveKey("switch"))
	}
}

func TestMarkOfALostRebootGoesAfterTheRotation(t *testing.T) {
	w := newSite(t)
	w.requestReboot()
	w.pod("shop")
	w.g.Expect(w.begin("w0", model.ForReboot)).To(Succeed())
	w.report("Succeeded")
	w.g.Expect(w.passes().Step).To(Equal(model.StepDrain))
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Rollout.RebootAfter = metav1.Time{} })
	m := w.worker("w0")
	delete(m.Annotations, controlplanev1.ChangeAnnotation)
	m.Annotations[controlplanev1.RotationAnnotation] = "token"
	w.g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
	w.passes()
	w.g.Expect(restart.SkipsRemediation(w.worker("w0"))).To(BeTrue())

	delete(m.Annotations, controlplanev1.RotationAnnotation)
	w.g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
	w.expectEnded()
}

func TestWorkerThatDoesNotReturnStopsTheOthers(t *testing.T) {
	w := newSite(t)
	w.requestReboot()
	w.switches(model.ForReboot)
	w.nodeIsReady(corev1.ConditionUnknown)
	w.now = w.now.Add(24 * time.Hour)
	w.g.Expect(w.passes().Step).To(Equal(model.StepSwitch))
	w.g.Expect(w.observe()).To(And(HaveField("Current.Cause", model.CauseOverdue), HaveField("Reboots.Next", "")))
	w.g.Expect(w.worker("w0").Annotations).To(HaveKey(clusterv1.MachineSkipRemediationAnnotation))
}

func TestRenewalOfAWorkerKeepsItsPods(t *testing.T) {
	w := newSite(t)
	pod := w.pod("shop")
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) {
		spec.Rollout.InPlace.Mode, spec.Rollout.Before.CertificatesExpiryDays = controlplanev1.InPlacePrefer, ptr.To[int32](30)
	})
	w.editNode(func(n *corev1.Node) { n.Spec.Unschedulable = true })
	w.g.Expect(w.observe()).To(Equal(model.WorkerRestarts{Renewals: model.WorkerQueue{Left: 2, Next: "w1"}}))
	w.editNode(func(n *corev1.Node) { n.Spec.Unschedulable = false })
	w.switches(model.ForRenewal)
	w.g.Expect(w.getNode().Spec.Unschedulable || w.terminates(pod)).To(BeFalse())
	w.g.Expect(w.begin("w1", model.ForRenewal)).To(MatchError(restart.ErrWorkerChanged))
	w.report("Succeeded")
	w.expectEnded()
	w.g.Expect(w.worker("w0").Annotations).To(And(
		HaveKeyWithValue(controlplanev1.CertificatesRenewedAtAnnotation, w.now.UTC().Format(time.RFC3339)),
		Not(HaveKey(controlplanev1.WorkerCertificatesExpiryAnnotation)), Not(HaveKey(controlplanev1.RebootedAfterAnnotation))))
	w.g.Expect(w.observe().Renewals).To(Equal(model.WorkerQueue{Left: 1, Next: "w1"}))
}

func TestRestoredCordonIsRemovedUnlessTheWorkerRestarts(t *testing.T) {
	w := newSite(t)
	w.requestReboot()
	w.switches(model.ForReboot)
	cluster, err := w.changer.Clusters.Connect(t.Context(), w.Scope().ClusterKey())
	w.g.Expect(err).NotTo(HaveOccurred())
	w.g.Expect(restart.ReleaseWorkers(t.Context(), cluster, []clusterv1.Machine{*w.worker("w0")})).To(Succeed())
	w.g.Expect(w.getNode().Spec.Unschedulable).To(BeTrue())

	m := w.worker("w0")
	delete(m.Annotations, controlplanev1.ChangeAnnotation)
	w.g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
	w.g.Expect(restart.ReleaseWorkers(t.Context(), cluster, []clusterv1.Machine{*w.worker("w0")})).To(Succeed())
	w.g.Expect(w.getNode().Spec.Unschedulable).To(BeFalse())
}
