package restart_test

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/nodetask"
	"github.com/drover-project/drover/test/support/clustertest"
)

func (w *world) editNodeStatus(change func(*corev1.NodeStatus)) {
	node := w.getNode()
	change(&node.Status)
	w.g.Expect(api.Status().Update(w.t.Context(), node)).To(Succeed())
}

// allowPods sets max-pods. The Node has one static pod.
func (w *world) allowPods(n int64) {
	w.editNodeStatus(func(s *corev1.NodeStatus) {
		s.Allocatable = corev1.ResourceList{corev1.ResourcePods: *resource.NewQuantity(n, resource.DecimalSI), corev1.ResourceCPU: resource.MustParse("1")}
	})
}

// admitWith creates objects that change the admission of pods, and returns the function that deletes them.
func (w *world) admitWith(shows func(*corev1.Pod) bool, objects ...client.Object) (end func()) {
	ctx := context.WithoutCancel(w.t.Context())
	await := func(want bool) { // admission reads from caches
		w.g.Eventually(func() bool {
			probe := &corev1.Pod{
				ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: "probe"},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "i"}}},
			}
			return api.Create(ctx, probe, client.DryRunAll) == nil && shows(probe) == want
		}).WithTimeout(3 * time.Minute).WithPolling(100 * time.Millisecond).Should(BeTrue())
	}
	end = func() {
		for _, o := range objects {
			w.g.Expect(client.IgnoreNotFound(api.Delete(ctx, o))).To(Succeed())
		}
		await(false)
	}
	w.t.Cleanup(end)
	for _, o := range objects {
		w.Create(api, o)
	}
	await(true)
	return end
}

// mutate lets a policy apply a JSON patch, written in CEL, to all new pods.
func (w *world) mutate(patch string, shows func(*corev1.Pod) bool) (end func()) {
	rule := admissionv1.RuleWithOperations{
		Operations: []admissionv1.OperationType{admissionv1.Create},
		Rule:       admissionv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"pods"}},
	}
	meta := metav1.ObjectMeta{Name: w.node}
	return w.admitWith(shows, &admissionv1.MutatingAdmissionPolicy{ObjectMeta: meta, Spec: admissionv1.MutatingAdmissionPolicySpec{
		MatchConstraints:   &admissionv1.MatchResources{ResourceRules: []admissionv1.NamedRuleWithOperations{{RuleWithOperations: rule}}},
		Mutations:          []admissionv1.Mutation{{PatchType: admissionv1.PatchTypeJSONPatch, JSONPatch: &admissionv1.JSONPatch{Expression: patch}}},
		ReinvocationPolicy: admissionv1.NeverReinvocationPolicy,
	}}, &admissionv1.MutatingAdmissionPolicyBinding{ObjectMeta: meta, Spec: admissionv1.MutatingAdmissionPolicyBindingSpec{PolicyName: w.node}})
}

func (w *world) forbidRoot() (end func()) {
	return w.mutate(`[JSONPatch{op: "add", path: "/spec/securityContext/runAsNonRoot", value: true}]`,
		func(p *corev1.Pod) bool { return p.Spec.SecurityContext.RunAsNonRoot != nil })
}

func (w *world) preparePatch() {
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Version = patch })
	w.g.Expect(w.prepare()).To(Succeed())
}

// pass follows the change every 5 seconds, while the host gives a result to each pod that runs.
func (w *world) pass(d time.Duration, result string) restart.ChangeRecord {
	for end := w.now.Add(d); w.now.Before(end); w.now = w.now.Add(5 * time.Second) {
		w.report(result)
		w.follow()
	}
	return w.record()
}

func (w *world) expectRunning(pod *corev1.Pod) {
	w.t.Helper()
	w.g.Expect(w.terminates(pod)).To(BeFalse())
	w.g.Expect(pod.Status.Phase).To(Equal(corev1.PodRunning), pod.Status.Message)
}

func TestNoPodIsCreatedThatHasNoRoom(t *testing.T) {
	pressure := func(kind corev1.NodeConditionType) func(*world) func() {
		return func(w *world) func() {
			w.editNodeStatus(func(s *corev1.NodeStatus) {
				s.Conditions = []corev1.NodeCondition{{Type: kind, Status: corev1.ConditionTrue}}
			})
			return func() {
				w.editNodeStatus(func(s *corev1.NodeStatus) { s.Conditions[0].Type = corev1.NodeMemoryPressure })
			}
		}
	}
	for want, cause := range map[string]func(*world) (end func()){
		"is full: the kubelet allows 2 pods": func(w *world) func() { w.allowPods(2); return func() { w.allowPods(3) } },
		"has DiskPressure":                   pressure(corev1.NodeDiskPressure),
		"has PIDPressure":                    pressure(corev1.NodePIDPressure),
		"request 300m of cpu": func(w *world) func() {
			w.allowPods(9)
			return w.admitWith(func(p *corev1.Pod) bool { return len(p.Spec.Containers[0].Resources.Requests) > 0 }, &corev1.LimitRange{
				ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: w.node},
				Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{{
					Type: corev1.LimitTypeContainer, DefaultRequest: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("300m")},
				}}},
			})
		},
		"the priority class system-node-critical": func(w *world) func() {
			return w.mutate(`[JSONPatch{op: "add", path: "/spec/priorityClassName", value: "system-node-critical"}, JSONPatch{op: "add", path: "/spec/priority", value: 2000001000}]`,
				func(p *corev1.Pod) bool { return p.Spec.PriorityClassName != "" })
		},
	} {
		t.Run(want, func(t *testing.T) {
			w := newWorld(t)
			user := w.pod("shop", func(p *corev1.Pod) {
				p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("800m")}
			})
			end := cause(w)
			w.preparePatch()
			r := w.pass(10*time.Second, "Succeeded")
			w.expectRunning(user)
			w.g.Expect(r).To(And(HaveField("State", model.ChangeBlocked), HaveField("Message", ContainSubstring(want))))
			w.g.Expect(w.created).To(BeEmpty())
			_, err := nodetask.Try(t.Context(), api, w.node)
			w.g.Expect(err).To(MatchError(r.Message))

			end()
			w.announce(patch)
			w.g.Expect(w.restart()).To(Succeed())
			w.g.Expect(w.pass(5*time.Second, "Succeeded").State).To(Equal(model.ChangeSucceeded))
			w.expectRunning(user)
		})
	}
}

// A pod of a user may take the last room after Drover has counted.
func TestKubeletRejectsThePodAlsoWithAHighDefaultPriority(t *testing.T) {
	w := newWorld(t)
	w.allowPods(2)
	w.admitWith(func(p *corev1.Pod) bool { return p.Spec.PriorityClassName != "" },
		&schedulingv1.PriorityClass{ObjectMeta: metav1.ObjectMeta{Name: w.node}, Value: 1_000_000_000, GlobalDefault: true})
	w.g.Expect(nodetask.Try(t.Context(), api, w.node)).To(BeZero())
	w.preparePatch()
	user := w.pod("shop")
	r := w.pass(5*time.Second, "Succeeded")
	w.expectRunning(user)
	w.g.Expect(r).To(And(HaveField("State", model.ChangeBlocked), HaveField("Message", ContainSubstring("is full"))))
	w.g.Expect(w.tasks()).To(BeEmpty())
}

func TestPreparationThatDoesNotStartGetsANewPod(t *testing.T) {
	w := newWorld(t)
	end := w.forbidRoot()
	w.g.Expect(nodetask.Try(t.Context(), api, w.node)).To(Equal(nodetask.Trial{Fatal: []string{"securityContext.runAsNonRoot"}}))
	w.preparePatch()
	first, secret := w.pass(5*time.Second, "Succeeded"), &corev1.Secret{}
	w.g.Expect(first.Refusal).To(And(ContainSubstring("CreateContainerConfigError"), HaveSuffix("(admission has changed securityContext.runAsNonRoot)")))
	w.g.Expect(api.Get(t.Context(), client.ObjectKeyFromObject(&w.tasks()[0]), secret)).To(Succeed())
	archive, written := secret.DeepCopy().Data, w.machine().ResourceVersion

	w.pass(100*time.Second, "Succeeded")
	w.g.Expect(w.created["prepare"]).To(Equal(2))
	w.g.Expect(w.machine().ResourceVersion).To(Equal(written), "the same cause is written again")
	w.g.Expect(api.Get(t.Context(), client.ObjectKeyFromObject(secret), secret)).To(Succeed())
	w.g.Expect(secret.Data).To(Equal(archive))

	end()
	w.g.Expect(w.pass(100*time.Second, "Succeeded")).To(And(HaveField("ID", first.ID), HaveField("State", model.ChangeSucceeded), HaveField("Refusal", "")))
}

func TestEventNamesWhyAContainerIsNotCreated(t *testing.T) {
	for reason, want := range map[string]int{"FailedMount": 2, "Pulling": 1} {
		w := newWorld(t)
		w.preparePatch()
		pod, kind := w.tasks()[0], map[string]string{"FailedMount": corev1.EventTypeWarning, "Pulling": corev1.EventTypeNormal}[reason]
		w.Create(api, &corev1.Event{
			ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name}, Type: kind, Reason: reason,
			InvolvedObject: corev1.ObjectReference{Kind: "Pod", Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID},
		})
		w.g.Expect(w.follow().Refusal).To(BeEmpty())
		w.now = w.now.Add(2 * time.Minute)
		w.g.Expect(w.follow().Refusal).To(Equal(map[string]string{"FailedMount": "the task's pod on Node " + w.node + " does not start: FailedMount"}[reason]))
		w.g.Expect(w.created["prepare"]).To(Equal(want))
	}
}

func TestRestartThatHasBegunWaitsForItsPod(t *testing.T) {
	for want, cause := range map[string]func(*world) (end func()){
		"is full":            func(w *world) func() { w.allowPods(1); return func() { w.allowPods(2) } },
		"runAsNonRoot":       (*world).forbidRoot,
		"violates PodSecuri": (*world).forbidPrivilegedPods,
	} {
		t.Run(want, func(t *testing.T) {
			w := newWorld(t)
			w.announce(patch)
			w.g.Expect(w.restart()).To(Succeed())
			w.report("") // as after a reboot
			end := cause(w)
			w.g.Expect(w.pass(10*time.Second, "Succeeded").Refusal).To(BeEmpty(), "the cause may pass")
			r := w.pass(3*time.Minute, "Succeeded")
			w.g.Expect(r).To(And(HaveField("State", model.ChangeRunning), HaveField("Refusal", ContainSubstring(want))))
			w.g.Expect(w.created["read"]).To(BeNumerically("<", 6))
			end()
			w.g.Expect(w.pass(90*time.Second, "Succeeded")).To(And(HaveField("State", model.ChangeSucceeded), HaveField("Refusal", "")))
		})
	}
}

func TestPodsWithoutAResultAreNotCreatedInALoop(t *testing.T) {
	w := newWorld(t)
	w.announce(patch)
	w.g.Expect(w.restart()).To(Succeed())
	w.g.Expect(w.pass(time.Minute, "").Refusal).To(ContainSubstring("without a result"))
	w.g.Expect(w.created["read"]).To(Equal(2))
	w.g.Expect(w.tasks()).To(HaveLen(1), "pods that have ended count for a quota")
}

func TestRefusedCheckOfAFailureIsNamed(t *testing.T) {
	w := newWorld(t)
	w.fail(minor)
	w.follow()
	w.allowPods(1)
	w.now = w.now.Add(time.Minute)
	w.g.Expect(w.follow()).To(And(HaveField("State", model.ChangeFailed), HaveField("Message", "no scheduler"), HaveField("Refusal", ContainSubstring("is full"))))
	w.allowPods(2)
	w.g.Expect(w.pass(70*time.Second, "Succeeded").State).To(Equal(model.ChangeSucceeded))
}

// announceRestore brings a restore on the host to StepAnnounce, and returns the call of the Switch.
func (w *world) announceRestore() func() error {
	w.operation = &record.Operation{Kind: record.Restores, Name: "back", Record: &record.Record{Kind: record.Restores, Phase: record.Started}}
	w.operation.Request.Object = &controlplanev1.RKE2Restore{}
	w.operation.Record.HostPath, w.operation.Record.Identity.Token = "/copy", "token"
	w.g.Expect(w.operation.Record.Save(w.t.Context(), w.Management, w.Cluster, "back")).NotTo(BeNil())
	s := w.Scope()
	s.Operation = w.operation
	from, to := w.subject().StatesFor(restart.Request(s, model.ForRestore), clustertest.Version)
	w.g.Expect(w.changer.Prepare(w.t.Context(), w.subject(), from, to)).To(Succeed())
	w.g.Expect(w.pass(5*time.Second, "Succeeded")).To(HaveField("State", model.ChangeSucceeded), w.record().Message)
	w.g.Expect(w.changer.Announce(w.t.Context(), w.subject())).To(Succeed())
	return func() error { return w.changer.Switch(w.t.Context(), w.subject(), to) }
}

// crashBeforeTask ends the manager between the record of a Switch and its task.
func (w *world) crashBeforeTask(begin func() error) {
	after := w.After
	w.After = func(string, client.Object) error {
		if w.record().Step == model.StepSwitch {
			return errCrash
		}
		return nil
	}
	w.g.Expect(begin()).To(MatchError(errCrash))
	w.g.Expect(w.tasks()).To(BeEmpty())
	w.After = after
	w.changer = &restart.Changer{Client: w.Management, Live: w.Management, Clusters: w.changer.Clusters, Now: w.changer.Now}
}

func TestTaskOfARestoreIsSentAgain(t *testing.T) {
	for name, lose := range map[string]func(*world, func() error){
		"after a crash": (*world).crashBeforeTask,
		"after a refusal": func(w *world, begin func() error) {
			w.allowPods(1)
			w.g.Expect(begin()).To(Succeed())
			w.g.Expect(w.pass(time.Minute, "Canceled")).To(And(HaveField("State", model.ChangeRunning), HaveField("Refusal", ContainSubstring("is full"))))
			w.allowPods(2)
			w.now = w.now.Add(time.Minute)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			lose(w, w.announceRestore())
			w.follow()
			w.g.Expect(w.created).To(Equal(map[string]int{"prepare": 1, "switch": 1}))
			w.g.Expect(w.tasks()[0].Spec.Containers[0].Args[2:]).To(Equal([]string{"switch", w.record().ID, "repeated"}))
			w.g.Expect(w.pass(5*time.Second, "Succeeded").State).To(Equal(model.ChangeSucceeded))
		})
	}
}

func TestRestoreThatMayNotGoOnIsOnlyRead(t *testing.T) {
	for name, change := range map[string]func(*world){
		"superseded":      func(w *world) { w.operation.Name = "other" },
		"canceled":        func(w *world) { w.operation.Request.Object = nil },
		"without record":  func(w *world) { w.operation = nil },
		"another Machine": func(w *world) { w.AddServer(1) },
		"deleted":         func(w *world) { w.g.Expect(w.Management.Delete(w.t.Context(), w.machine())).To(Succeed()) },
		"another server": func(w *world) {
			w.Create(api, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "by-hand", Labels: map[string]string{workload.EtcdRoleLabel: "true"}}})
			w.t.Cleanup(func() {
				_ = api.Delete(context.Background(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "by-hand"}})
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.crashBeforeTask(w.announceRestore())
			change(w)
			w.follow()
			w.g.Expect(w.created).To(Equal(map[string]int{"prepare": 1, "read": 1}))
		})
	}
}

func TestARestoreThatIsDeletedBeforeItsSwitchReplacesNoData(t *testing.T) {
	w := newWorld(t)
	begin := w.announceRestore()
	w.operation.Request.Object = nil
	w.g.Expect(begin()).To(Succeed())
	w.follow()
	w.g.Expect(w.created).To(Equal(map[string]int{"prepare": 1, "read": 1}))
	w.g.Expect(w.pass(5*time.Second, "Canceled").State).To(Equal(model.ChangeCanceled))
}

func TestARestoreKeepsARevertedChange(t *testing.T) {
	w := newWorld(t)
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Version = patch })
	w.staged()
	w.switchTo("Reverted")
	w.g.Expect(w.end(model.Reverted)).To(Succeed())
	reverted := w.record()
	w.g.Expect(w.announceRestore()()).To(Succeed())
	w.g.Expect(w.pass(5*time.Second, "Succeeded").State).To(Equal(model.ChangeSucceeded))
	w.g.Expect(w.end(model.Applied)).To(Succeed())
	w.g.Expect(w.record()).To(Equal(reverted))
}
