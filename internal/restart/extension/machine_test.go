package extension_test

import (
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

const require = controlplanev1.InPlaceRequire

func (w *world) recorded(machine string) string {
	secret := &corev1.Secret{}
	w.exists(machine+"-host-state", secret)
	return string(secret.Data["record"])
}

func (w *world) skipsRemediation() bool {
	_, skips := w.machine().Annotations[clusterv1.MachineSkipRemediationAnnotation]
	return skips
}

func TestPatchUpgradeAndThenFiles(t *testing.T) {
	w := newWorld(t, require)
	w.says("has not requested an update")
	w.rollOut(first, patched)
	w.restarts()
	w.Expect(w.skipsRemediation()).To(BeTrue())
	w.Expect(w.node().Spec.Unschedulable).To(BeFalse())
	before := w.machine().ResourceVersion
	w.says("RKE2 restarts")
	w.Expect(w.machine().ResourceVersion).To(Equal(before))
	w.hostReports("switch", "Succeeded")
	w.says("reports version " + oldRelease)
	w.succeeds(patchRelease)
	w.hasEvent("InPlaceApplied", patchRelease)
	w.Expect(w.recorded("worker")).To(ContainSubstring(patchRelease))

	w.rollOut(patched, revision{"both", patchRelease, withFile.config})
	w.restarts()
	w.Expect(w.recorded("worker")).NotTo(ContainSubstring("/etc/motd"))
	w.succeeds(patchRelease)
	w.Expect(w.recorded("worker")).To(ContainSubstring("/etc/motd"))
}

// draining begins a minor upgrade whose drain waits for the returned pod.
func (w *world) draining() *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: w.meta("app"), Spec: corev1.PodSpec{NodeName: w.namespace, Containers: []corev1.Container{{Name: "a", Image: "a"}}}}
	w.create(pod)
	w.says("the host prepares the change")
	w.hostReports("prepare", "Succeeded")
	w.says("the Node is drained: pod " + w.namespace + "/app")
	w.Expect(w.node().Spec.Unschedulable).To(BeTrue())
	w.Expect(w.tasks()).To(BeEmpty())
	return pod
}

func TestMinorUpgradeWaitsForServersAndDrains(t *testing.T) {
	w := newWorld(t, require)
	edit(w, "server", func(m *clusterv1.Machine) { m.Spec.Version = patchRelease })
	w.rollOut(first, minor)
	w.says("upgrade the control plane first")
	w.hasNoMarks()
	edit(w, "server", func(m *clusterv1.Machine) { m.Spec.Version = "v1.36.1+rke2r1" })
	w.must(api.Delete(w.Context(), w.draining(), client.GracePeriodSeconds(0)))
	w.says("RKE2 restarts")
	w.succeeds(minorRelease)
}

func TestHoldsEndTheDrain(t *testing.T) {
	for message, hold := range map[string]func(*world){
		"is not Ready":                   func(w *world) { w.kubeletReports(oldRelease, corev1.ConditionUnknown) },
		"reports version v1.35.9+rke2r1": func(w *world) { w.kubeletReports("v1.35.9+rke2r1", corev1.ConditionTrue) },
		`invalid value "prefer"`:         func(w *world) { w.setMode("prefer") },
		"done":                           func(w *world) { w.desire(first) },
		"MachineDeployment md is paused": func(w *world) {
			edit(w, "md", func(md *clusterv1.MachineDeployment) { md.Spec.Paused = ptr.To(true) })
		},
	} {
		t.Run(message, func(t *testing.T) {
			w := newWorld(t, require)
			w.rollOut(first, minor)
			w.draining()
			hold(w)
			w.says(message)
			w.hasNoMarks()
		})
	}
}

func TestAWorkerFollowsTheWindows(t *testing.T) {
	const waits = "the worker waits for the next maintenance window, which opens on "
	w := newWorld(t, require)
	// Other tests move the clock by hours, not by days.
	closed := []controlplanev1.MaintenanceWindow{{Days: []controlplanev1.Weekday{controlplanev1.Weekday(time.Now().UTC().AddDate(0, 0, 5).Weekday().String())}, Start: "12:00", Length: "1m"}}
	follow := func(follows bool) {
		edit(w, "demo", func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Spec.Rollout.Windows, cp.Spec.Rollout.InPlace.WorkersFollowWindows = closed, follows
		})
	}
	follow(false)
	w.rollOut(first, minor)
	w.draining()

	follow(true)
	w.says("the host prepares the change")
	w.hostReports("prepare", "Succeeded")
	w.says(waits)
	w.Expect(w.node().Spec.Unschedulable).To(BeFalse())
	w.Expect(w.skipsRemediation()).To(BeFalse())

	follow(false)
	w.says("the Node is drained")
}

func TestRemovedRecordLeavesNoMarks(t *testing.T) {
	w := newWorld(t, require)
	w.rollOut(first, minor)
	w.draining()
	edit(w, "worker", func(m *clusterv1.Machine) { delete(m.Annotations, controlplanev1.ChangeAnnotation) })
	w.desire(first)
	w.says("done")
	w.hasNoMarks()
}

func TestPausedClusterGetsNoWrite(t *testing.T) {
	w := newWorld(t, require)
	w.rollOut(first, patched)
	w.restarts()
	w.hostReports("switch", "Succeeded")
	edit(w, "demo", func(c *clusterv1.Cluster) { c.Spec.Paused = ptr.To(true) })
	before := w.machine().ResourceVersion
	w.says("Cluster demo is paused")
	w.Expect(w.machine().ResourceVersion).To(Equal(before))
}

func TestBlockedAndCanceledAreTriedAgain(t *testing.T) {
	w := newWorld(t, require)
	w.rollOut(first, patched)
	w.says("the host prepares the change")
	w.hostReports("prepare", "Blocked\nthe disk is full")
	w.says("the disk is full")
	w.Expect(w.skipsRemediation()).To(BeFalse())
	skip(2 * time.Minute)
	w.restarts()
	w.hostReports("switch", "Canceled\nconfig.yaml has changed")
	w.says("config.yaml has changed")
	skip(2 * time.Minute)
	w.restarts()
	w.succeeds(patchRelease)
}

func (w *world) reverts() {
	w.Helper()
	w.restarts()
	w.hostReports("switch", "Reverted\nunknown flag")
	w.says("the host has reverted the change: unknown flag")
}

func TestSettingBackEndsARevertedRollout(t *testing.T) {
	w := newWorld(t, require)
	w.rollOut(first, patched)
	w.reverts()
	w.hasEvent("InPlaceReverted", "unknown flag")
	skip(30 * time.Minute)
	w.says("the host has reverted the change")
	w.Expect(w.tasks()).To(BeEmpty())
	w.Expect(w.skipsRemediation()).To(BeFalse())

	w.desire(first)
	w.says("done")
	w.rollOut(patched, first)
	w.says("done")
	w.hasNoMarks()
	w.Expect(w.recorded("worker")).To(And(ContainSubstring(oldRelease), Not(ContainSubstring("behind"))))
}

// The sets differ in a field that needs a replacement, but the host has never received that field.
func TestSettingBackCountsTheStateOfTheHost(t *testing.T) {
	w := newWorld(t, require)
	w.Eventually(w.recorded, patience).WithArguments("worker").ShouldNot(BeEmpty())
	w.desire(withCommand)
	w.move(withCommand)
	w.says("the mode is Require, and spec.preRKE2Commands needs a replacement")
	w.desire(first)
	w.Expect(w.ask(w.request(withCommand, first))).To(Equal("yes"))
	w.says("done")
	w.rollOut(withCommand, first)
	w.says("done")
}

func TestSettingBackWaitsForTheRestart(t *testing.T) {
	w := newWorld(t, require)
	w.rollOut(first, patched)
	w.restarts()
	w.desire(first)
	w.says("RKE2 restarts")
	w.succeeds(patchRelease)
	w.rollOut(patched, first)
	w.restarts()
	w.succeeds(oldRelease)
}

func TestEndedUpdateResumes(t *testing.T) {
	for name, end := range map[string]func(*world){
		"desired again": func(w *world) {
			w.desire(first)
			w.says("done")
			w.desire(patched)
		},
		"marks removed": func(w *world) { w.unmark() },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, require)
			w.rollOut(first, patched)
			w.says("the host prepares the change")
			end(w)
			w.Eventually(w.machine, patience).Should(HaveField("Annotations", HaveKey(clusterv1.UpdateInProgressAnnotation)))
			w.move(patched)
			w.restarts()
			w.succeeds(patchRelease)
		})
	}
}

func TestRemediationIsAllowedAgain(t *testing.T) {
	w := newWorld(t, require)
	w.rollOut(first, patched)
	w.restarts()
	task := w.tasks()[0]
	task.Status.Phase = corev1.PodRunning
	w.must(api.Status().Update(w.Context(), &task))
	skip(15 * time.Minute)
	w.says("RKE2 restarts")
	w.Expect(w.skipsRemediation()).To(BeTrue())
	skip(45 * time.Minute)
	w.says("RKE2 restarts")
	w.Expect(w.skipsRemediation()).To(BeFalse())

	w = newWorld(t, require)
	w.rollOut(first, patched)
	w.restarts()
	w.hostReports("switch", "Failed\nno kubelet")
	w.says("has not reverted the change: no kubelet")
	w.Expect(w.skipsRemediation()).To(BeFalse())
	w.desire(first)
	w.says("done")
	w.rollOut(patched, first)
	w.says("the state of the host is unknown")
}

func TestRepairedWorkerEndsItsFailure(t *testing.T) {
	w := newWorld(t, require)
	w.rollOut(first, patched)
	w.restarts()
	w.hostReports("switch", "Failed\nno kube-proxy")
	w.kubeletReports(patchRelease, corev1.ConditionTrue)
	w.says("has not reverted the change: no kube-proxy")
	skip(time.Minute)
	w.says("has not reverted the change: no kube-proxy")
	w.hostReports("read", "Succeeded")
	w.says("done")
	w.Expect(w.recorded("worker")).To(ContainSubstring(patchRelease))
}

func TestRestartOfAnotherSetEndsFirst(t *testing.T) {
	w := newWorld(t, require)
	w.addWorker("other")
	w.rollOut(first, patched)
	edit(w, "other", func(m *clusterv1.Machine) {
		m.Annotations[clusterv1.UpdateInProgressAnnotation] = ""
		m.Annotations[controlplanev1.ChangeAnnotation] = `{"id": "a", "step": "Switch", "state": "Running"}`
	})
	w.says("the restart of Machine other has not ended")
	w.hasNoMarks()
	// Within one set, maxUnavailable decides.
	edit(w, "other", func(m *clusterv1.Machine) { m.OwnerReferences = ownedBySet(patched.name) })
	w.restarts()
}

func TestSpecEditedDuringTheRestart(t *testing.T) {
	w := newWorld(t, require)
	w.rollOut(first, patched)
	w.restarts()
	edit(w, "worker", func(c *bootstrapv1.RKE2Config) { c.Spec = withFile.config })
	w.hostReports("switch", "Succeeded")
	w.kubeletReports(patchRelease, corev1.ConditionTrue)
	w.says("the host prepares the change")
	w.Expect(w.recorded("worker")).To(And(ContainSubstring(patchRelease), Not(ContainSubstring("/etc/motd"))))
}

// Cluster API moves a Machine on a cached answer.
func TestUnknownStateIsNotGuessed(t *testing.T) {
	w := newWorld(t, "")
	w.desire(patched)
	w.move(patched)
	w.setMode("Require")
	w.Expect(w.ask(w.request(patched, minor))).To(Equal("yes"))
	w.says("the state of the host is unknown")
	w.desire(first)
	w.says("done")
	w.rollOut(patched, first)
	w.says("the state of the host is unknown")
	w.hasNoMarks()
	w.setMode("Prefer")
	w.says("the Machine is replaced: the state of the host is unknown")
	w.Expect(w.exists("worker", &clusterv1.Machine{})).To(BeFalse())
}

func TestNeverReplacesAMovedMachine(t *testing.T) {
	w := newWorld(t, require)
	w.rollOut(first, patched)
	w.says("the host prepares the change")
	w.setMode("Never")
	w.says("the Machine is replaced: the mode is Never")
	w.Expect(w.exists("worker", &clusterv1.Machine{})).To(BeFalse())
	w.Expect(w.tasks()).To(BeEmpty())
}

func TestAPausedMachineSetLosesNoWorker(t *testing.T) {
	w := newWorld(t, require)
	w.rollOut(first, patched)
	m := get[clusterv1.Machine](w, "worker")
	set := &clusterv1.MachineSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: metav1.GetControllerOf(m).Name, Annotations: map[string]string{clusterv1.PausedAnnotation: ""}},
		Spec: clusterv1.MachineSetSpec{
			ClusterName: m.Spec.ClusterName, Selector: metav1.LabelSelector{MatchLabels: m.Labels}, Template: clusterv1.MachineTemplateSpec{Spec: m.Spec},
		},
	}
	w.create(set)
	w.setMode("Never")
	w.says("MachineSet " + set.Name + " is paused")
	w.Expect(w.exists("worker", &clusterv1.Machine{})).To(BeTrue())
	edit(w, set.Name, func(s *clusterv1.MachineSet) { s.Annotations = nil })
	w.says("the Machine is replaced: the mode is Never")
}

func TestNewWorkersAreRecordedWithoutAHook(t *testing.T) {
	w := newWorld(t, "")
	w.setMode("Prefer")
	w.Eventually(w.recorded, patience).WithArguments("worker").Should(ContainSubstring(oldRelease))
	w.addWorker("later")
	w.Eventually(w.recorded, patience).WithArguments("later").Should(ContainSubstring(oldRelease))
	w.Expect(get[corev1.Secret](w, "later-host-state").OwnerReferences).To(ConsistOf(HaveField("UID", get[clusterv1.Machine](w, "later").UID)))
}

func TestRecordOfAnotherMachineDoesNotCount(t *testing.T) {
	w := newWorld(t, require)
	w.rollOut(first, patched)
	edit(w, "worker-host-state", func(s *corev1.Secret) { s.OwnerReferences[0].UID = "earlier" })
	w.says("the state of the host is unknown")
}

// A manager has crashed after the uncordon of a hold, and a pod has come back.
func TestRecordedDrainIsCheckedAgain(t *testing.T) {
	w := newWorld(t, require)
	w.rollOut(first, minor)
	w.draining()
	edit(w, "worker", func(m *clusterv1.Machine) {
		m.Annotations[controlplanev1.ChangeAnnotation] = strings.Replace(m.Annotations[controlplanev1.ChangeAnnotation], `"Running"`, `"Succeeded"`, 1)
	})
	edit(w, w.namespace, func(n *corev1.Node) { n.Spec.Unschedulable = false })
	w.says("the Node is drained: pod")
	w.Expect(w.node().Spec.Unschedulable).To(BeTrue())
	w.Expect(w.tasks()).To(BeEmpty())
}
