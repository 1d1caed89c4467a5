package restart_test

import (
	"context"
	"fmt"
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
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

func (w *world) expectNoMarks() {
	w.t.Helper()
	w.g.Expect(w.machine().Annotations).NotTo(Or(HaveKey(clusterv1.UpdateInProgressAnnotation), HaveKey(clusterv1.MachineSkipRemediationAnnotation)))
	w.g.Expect(w.tasks()).To(BeEmpty())
	w.g.Expect(w.getNode().Spec.Unschedulable).To(BeFalse())
}

func (w *world) stateSecret() *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "m0-in-place"}}
}

// The spec may change while the host restarts. The Machine must describe what the host has.
func TestMachineGetsTheStateThatWasApplied(t *testing.T) {
	w := newWorld(t)
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) {
		spec.Files = []bootstrapv1.File{{Path: "/etc/motd", Content: "new"}}
		spec.ServerConfig.TLSSan = []string{"new.example.com"}
	})
	w.announce(patch)
	w.g.Expect(w.record().NeedsDrain).To(BeFalse())
	w.g.Expect(w.machine().Annotations).To(And(HaveKey(clusterv1.UpdateInProgressAnnotation), HaveKey(clusterv1.MachineSkipRemediationAnnotation)))
	w.g.Expect(w.restart()).To(Succeed())
	applied := w.subject().ControlPlane
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Version, spec.Files = "v1.36.3+rke2r3", nil })
	w.g.Expect(w.follow().State).To(Equal(model.ChangeRunning))
	w.g.Expect(w.machine().Spec.Version).To(Equal(clustertest.Version))

	w.report("Succeeded")
	w.g.Expect(w.follow().State).To(Equal(model.ChangeSucceeded))
	w.g.Expect(w.end(model.Applied)).To(Succeed())

	s := w.subject()
	w.g.Expect(desired.Differences(applied, s.Machine, s.Config, nil, w.now)).To(BeEmpty())
	w.g.Expect(s.Machine.Annotations).To(And(HaveKey(controlplanev1.ChangedAtAnnotation), Not(HaveKey(controlplanev1.ChangeAnnotation))))
	w.g.Expect(s.Machine.Annotations).To(HaveKeyWithValue(controlplanev1.SequenceAnnotation, "1"))
	secret := w.stateSecret()
	w.g.Expect(w.Management.Get(t.Context(), client.ObjectKeyFromObject(secret), secret)).To(Succeed(), "the manager may not delete Secrets")
	w.g.Expect(secret.Data).To(BeEmpty())
	w.expectNoMarks()
}

func TestSecondChangeUsesTheSameSecret(t *testing.T) {
	w := newWorld(t)
	for _, version := range []string{patch, "v1.36.3+rke2r3"} {
		w.announce(version)
		w.g.Expect(w.restart()).To(Succeed())
		w.report("Succeeded")
		w.follow()
		w.g.Expect(w.end(model.Applied)).To(Succeed())
		w.g.Expect(w.machine().Spec.Version).To(Equal(version))
	}
}

func TestDeletedStateIsNeverGuessed(t *testing.T) {
	w := newWorld(t)
	w.announce(patch)
	w.g.Expect(w.restart()).To(Succeed())
	w.g.Expect(w.Management.Delete(t.Context(), w.stateSecret())).To(Succeed())
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Version = "v1.36.3+rke2r3" })
	w.g.Expect(w.end(model.Applied)).To(MatchError(ContainSubstring("Secret m0-in-place was deleted")))

	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Version = patch })
	w.g.Expect(w.end(model.Applied)).To(Succeed())
	w.g.Expect(w.machine().Spec.Version).To(Equal(patch))
}

func TestRevertedChangeIsRemembered(t *testing.T) {
	w := newWorld(t)
	w.announce(patch)
	w.g.Expect(w.restart()).To(Succeed())
	w.report("Reverted\nunknown flag")
	w.follow()
	w.g.Expect(w.end(model.Reverted)).To(Succeed())

	r, cp := w.record(), w.subject().ControlPlane
	w.g.Expect([]any{r.Step, r.State, r.Message}).To(Equal([]any{model.StepEnded, model.ChangeReverted, "unknown flag"}))
	w.g.Expect(w.machine().Spec.Version).To(Equal(clustertest.Version))
	w.expectNoMarks()
	_, to := w.states()
	w.g.Expect(r.LeadsTo(to, cp)).To(BeTrue())
	cp.Spec.Rollout.InPlace.HealthTimeoutSeconds = ptr.To[int32](900)
	w.g.Expect(r.LeadsTo(to, cp)).To(BeFalse())
}

// Only Switch may restart a host, because only then the reasons for the restart are fresh.
func TestLostOrLateSwitchIsOnlyRead(t *testing.T) {
	for name, lose := range map[string]func(*world){
		"deleted":        func(w *world) { w.remove(&w.tasks()[0]) },
		"without result": func(w *world) { w.report("") },
		"never started": func(w *world) {
			w.follow()
			w.now = w.now.Add(time.Minute)
			w.follow()
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.announce(patch)
			w.g.Expect(w.restart()).To(Succeed())
			lose(w)
			w.g.Expect(w.follow().State).To(Equal(model.ChangeRunning))
			w.g.Expect(w.restart()).NotTo(Succeed())
			w.follow()
			w.g.Expect(w.created).To(Equal(map[string]int{"prepare": 1, "switch": 1, "read": 1}))
			w.report("Canceled")
			w.g.Expect(w.follow().State).To(Equal(model.ChangeCanceled))
		})
	}
}

func TestPrepareIsBlocked(t *testing.T) {
	for want, cause := range map[string]func(*world){
		"disk is full":       func(w *world) { w.report("Blocked\nthe disk is full") },
		"task was deleted":   func(w *world) { w.remove(&w.tasks()[0]) },
		"missing-secret":     func(w *world) { w.desire(referToMissingSecret); w.g.Expect(w.prepare()).To(Succeed()) },
		"violates PodSecuri": func(w *world) { w.forbidPrivilegedPods(); w.g.Expect(w.prepare()).To(Succeed()) },
	} {
		t.Run(want, func(t *testing.T) {
			w := newWorld(t)
			w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Version = patch })
			w.g.Expect(w.prepare()).To(Succeed())
			cause(w)
			r := w.follow()
			w.g.Expect(r.State).To(Equal(model.ChangeBlocked))
			w.g.Expect(r.Message).To(ContainSubstring(want))
			w.g.Expect(w.end(model.Dropped)).To(Succeed())
			w.expectNoMarks()
		})
	}
}

func referToMissingSecret(spec *controlplanev1.RKE2ControlPlaneSpec) {
	spec.ServerConfig.AuditPolicySecret = &corev1.ObjectReference{Name: "missing-secret"}
}

func (w *world) forbidPrivilegedPods() (end func()) {
	label := func(level string) {
		namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: metav1.NamespaceSystem}}
		text := fmt.Sprintf(`{"metadata":{"labels":{"pod-security.kubernetes.io/enforce":%q}}}`, level)
		w.g.Expect(api.Patch(context.WithoutCancel(w.t.Context()), namespace, client.RawPatch(types.MergePatchType, []byte(text)))).To(Succeed())
		// Admission reads namespaces from a cache.
		probe := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: "probe"},
			Spec:       corev1.PodSpec{HostPID: true, Containers: []corev1.Container{{Name: "c", Image: "i"}}},
		}
		w.g.Eventually(func() bool {
			return api.Create(context.WithoutCancel(w.t.Context()), probe.DeepCopy(), client.DryRunAll) == nil
		}).WithTimeout(3 * time.Minute).Should(Equal(level == "privileged"))
	}
	label("baseline")
	end = func() { label("privileged") }
	w.t.Cleanup(end)
	return end
}

func TestRefusedSwitchIsCanceled(t *testing.T) {
	w := newWorld(t)
	w.announce(patch)
	w.forbidPrivilegedPods()
	w.g.Expect(w.restart()).To(Succeed())
	w.g.Expect(w.record().State).To(Equal(model.ChangeCanceled))
}

// Otherwise the rollout would drain and cancel for ever, and never need an operator.
func TestRepeatedCancellationBlocks(t *testing.T) {
	w := newWorld(t)
	for _, want := range []model.ChangeState{model.ChangeRunning, model.ChangeBlocked, model.ChangeBlocked} {
		w.announce(patch)
		w.g.Expect(w.restart()).To(Succeed())
		w.report("Canceled\nfailed to save a local snapshot")
		w.follow()
		w.g.Expect(w.end(model.Dropped)).To(Succeed())
		w.g.Expect(w.prepare()).To(Succeed())
		w.g.Expect(w.record().State).To(Equal(want))
	}
	w.g.Expect(w.record().Message).To(HaveSuffix("repeatedly: failed to save a local snapshot"))
}

func TestChangeWithoutEffectRestartsNothing(t *testing.T) {
	w := newWorld(t)
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.GzipUserData = ptr.To(true) })
	w.announce(clustertest.Version)
	w.g.Expect(w.restart()).To(Succeed())
	w.g.Expect(w.follow().State).To(Equal(model.ChangeSucceeded))
	w.g.Expect(w.created).To(BeEmpty())
}

func TestMarksOfUsersStay(t *testing.T) {
	w := newWorld(t)
	w.addNode()
	w.editMachine(func(m *clusterv1.Machine) { m.Annotations[clusterv1.MachineSkipRemediationAnnotation] = "" })
	w.editNode(func(n *corev1.Node) {
		n.Spec.Unschedulable, n.Labels = true, map[string]string{corev1.LabelNodeExcludeBalancers: "true"}
	})
	w.drain()
	w.follow()
	w.g.Expect(w.changer.AllowRemediation(t.Context(), w.subject())).To(Succeed())
	w.g.Expect(w.end(model.Dropped)).To(Succeed())

	w.g.Expect(w.machine().Annotations).To(HaveKey(clusterv1.MachineSkipRemediationAnnotation))
	w.g.Expect(w.getNode().Spec.Unschedulable).To(BeTrue())
	w.g.Expect(w.getNode().Labels).To(HaveKey(corev1.LabelNodeExcludeBalancers))
}

// After a crash at any write, the steps lead to the same end, and no ID restarts the host twice.
func TestCrashAfterEachWrite(t *testing.T) {
	for n, crashed := 1, true; crashed; n++ {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			w := newWorld(t)
			w.addNode()
			w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Version = minor })
			writes := 0
			w.After = func(string, client.Object) error {
				writes++
				if writes == n {
					return errCrash
				}
				return nil
			}
			for i := 0; w.machine().Spec.Version != minor; i++ {
				w.g.Expect(i).To(BeNumerically("<", 30), "the change does not end: %+v", w.record())
				w.g.Expect(w.step()).To(Or(Succeed(), MatchError(errCrash)))
			}
			crashed = writes >= n
			w.g.Expect(w.created["switch"]).To(Equal(1))
			w.expectNoMarks()
		})
	}
}

// step does what the host and the planner would do next.
func (w *world) step() error {
	r := w.record()
	if r.Step == model.StepSwitch && w.created["switch"] == 0 {
		w.report("Canceled")
	} else {
		w.report("Succeeded")
	}
	if err := w.changer.Follow(w.t.Context(), w.subject()); err != nil {
		return err
	}
	switch r = w.record(); {
	case r.ID == "":
		return w.prepare()
	case r.State == model.ChangeRunning:
		return nil
	case r.State != model.ChangeSucceeded:
		return w.end(model.Dropped)
	case r.Step == model.StepPrepare:
		return w.changer.Announce(w.t.Context(), w.subject())
	case r.Step == model.StepAnnounce:
		return w.changer.Drain(w.t.Context(), w.subject())
	case r.Step == model.StepDrain:
		return w.restart()
	default:
		return w.end(model.Applied)
	}
}
