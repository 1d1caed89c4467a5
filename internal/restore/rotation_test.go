package restore_test

// A cluster has one current operation, a restore or a rotation, so one manager tests both.

import (
	"fmt"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/kstatus"
)

const (
	// workersDone, on the control plane, ends the restart of the made-up worker.
	workersDone = "test/workers-done"

	certificates, keys = controlplanev1.RotateCertificates, controlplanev1.RotateEncryptionKeys
)

// makeUpRotation replaces what a rotation reads from the workload cluster. Secrets are not encrypted, no server needs a
// restart, and one worker restarts until the test ends that.
func makeUpRotation(s *scope.Scope, seen *model.Observation) {
	r := seen.Rotation
	if r == nil {
		return
	}
	for i := range seen.Machines {
		seen.Machines[i].Due = nil
	}
	switch op := s.Operation; {
	case r.What == model.EncryptionKeys:
		r.Refusal = "Secrets are not encrypted"
	case r.Step == model.RotationPending && !op.Lost && !annotations.HasPaused(op.Request.Object):
		r.Possible, r.Calls = model.Known(true, seen.Now), []model.Call{model.NoCall}
	case s.ControlPlane.Annotations[workersDone] == "":
		r.Workers = model.Known(model.RotatingWorkers{Left: 1, Node: "w", Busy: true}, seen.Now)
	default:
		r.Workers = model.Fact[model.RotatingWorkers]{Known: true, Reason: "Node v is left out", At: seen.Now}
	}
}

func annotation(key string, value any) string {
	if value == nil {
		return fmt.Sprintf(`{"metadata":{"annotations":{%q:null}}}`, key)
	}
	return fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, key, value)
}

// healthyWorld is a world whose server runs.
func healthyWorld(t *testing.T) *world {
	w := newWorld(t)
	w.patch(&clusterv1.Machine{}, "former", annotation(runsAnnotation, "yes"))
	return w
}

// rotate creates an RKE2Rotation. No controller takes snapshots, so a rotation with a snapshot does not start.
func (w *world) rotate(name string, what controlplanev1.RotationSubject, withSnapshot bool) {
	w.t.Helper()
	w.create(&controlplanev1.RKE2Rotation{
		ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: controlplanev1.RKE2RotationSpec{ClusterName: "c", What: what, SkipSnapshot: !withSnapshot},
	})
}

// awaitRotation waits until the condition Completed has a reason, and a message with all the parts.
func (w *world) awaitRotation(name, reason string, parts ...string) *controlplanev1.RKE2Rotation {
	w.t.Helper()
	var object *controlplanev1.RKE2Rotation
	w.Eventually(func(g Gomega) {
		object = &controlplanev1.RKE2Rotation{}
		g.Expect(api.Get(w.t.Context(), w.key(name), object)).To(Succeed())
		message := conditions.GetMessage(object, controlplanev1.RotationCompletedCondition)
		g.Expect(conditions.GetReason(object, controlplanev1.RotationCompletedCondition)).To(Equal(reason), message)
		for _, part := range parts {
			g.Expect(message).To(ContainSubstring(part))
		}
	}).Should(Succeed())
	w.t.Logf("%s: %s: %s", name, reason, conditions.GetMessage(object, controlplanev1.RotationCompletedCondition))
	return object
}

func (w *world) rotationRecord(name string) func() (*record.Record, error) {
	return func() (*record.Record, error) { return record.Rotations.Lookup(w.t.Context(), api, w.key(name)) }
}

func (w *world) startRotation(name string) {
	w.t.Helper()
	w.rotate(name, certificates, false)
	w.awaitRotation(name, inProgress, "RKE2 restarts on the worker w")
}

func TestRotationFromRequestToEnd(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(&controlplanev1.RKE2Rotation{ObjectMeta: metav1.ObjectMeta{Name: "typo"}, Spec: controlplanev1.RKE2RotationSpec{ClusterName: "d", What: keys}})
	w.awaitRotation("typo", controlplanev1.WaitingForClusterReason, "Waiting for Cluster d")
	w.rotate("off", keys, true)
	w.Expect(kstatus.Of(t, w.awaitRotation("off", refused, "Secrets are not encrypted"))).To(Equal("Failed"))
	w.rotate("a", certificates, true)
	r := w.awaitRotation("a", isPending, "Nothing is rotated yet: rotation a has not started: Machine former")
	w.Expect(r.Status.Step).To(Equal("Pending"))
	w.Expect(r.OwnerReferences).To(ConsistOf(HaveField("UID", w.cluster.UID)), "a move takes the object along")
	w.rotate("b", certificates, true)
	w.awaitRotation("b", isPending, "Waiting for RKE2Rotation a", "or delete RKE2Rotation a")

	w.patch(&clusterv1.Machine{}, "former", annotation(runsAnnotation, "yes"))
	r = w.awaitRotation("a", isPending, "does not start before snapshot before-a-", "being taken")
	w.Expect(kstatus.Of(t, r)).To(Equal("InProgress"))
	taken := &controlplanev1.RKE2Snapshot{}
	w.Expect(api.Get(t.Context(), w.key(r.Status.Snapshot), taken)).To(Succeed())
	w.Expect(taken.Labels).NotTo(HaveKey(controlplanev1.RolloutSnapshotLabel), "no rollout deletes the snapshot")
	conditions.Set(taken, metav1.Condition{Type: controlplanev1.SnapshotAvailableCondition, Status: metav1.ConditionTrue, Reason: "Available"})
	w.Expect(api.Status().Update(t.Context(), taken)).To(Succeed())
	r = w.awaitRotation("a", inProgress, "RKE2 restarts on the worker w")
	w.Expect(r.Status).To(And(HaveField("Step", "Workers"), HaveField("Round", int32(1)), HaveField("Rounds", int32(1)), HaveField("Snapshot", taken.Name)))

	w.pause(true)
	w.awaitRotation("a", inProgress, "Cluster c is paused")
	w.patch(&controlplanev1.RKE2ControlPlane{}, "cp", annotation(workersDone, "yes"))
	w.pause(false)
	r = w.awaitRotation("a", completed, "Node v is left out")
	w.Expect(kstatus.Of(t, r)).To(Equal("Current"))
	w.Expect(r.Status).To(And(HaveField("Step", ""), HaveField("Snapshot", taken.Name)))

	t.Log("a canceled rotation frees its name")
	first := w.awaitRotation("b", isPending, "does not start before snapshot before-b-").Status.Snapshot
	w.patch(&controlplanev1.RKE2Rotation{}, "b", annotation(clusterv1.PausedAnnotation, ""))
	w.Eventually(func() any { return w.controlPlane().Status.Waits }).Should(ContainElement(HaveField("Message", ContainSubstring("RKE2Rotation b is paused"))))
	w.delete(&controlplanev1.RKE2Rotation{}, "b")
	w.Eventually(w.rotationRecord("b")).Should(HaveField("Phase", record.Canceled))
	w.rotate("b", certificates, true)
	w.Expect(w.awaitRotation("b", isPending, "does not start before snapshot").Status.Snapshot).NotTo(Equal(first))
	w.patch(&controlplanev1.RKE2Rotation{}, "b", `{"spec":{"skipSnapshot":true}}`)
	w.Expect(w.awaitRotation("b", completed).Status.Snapshot).To(BeEmpty())
}

// Whatever is deleted and created again, a rotation runs once, and to its end.
func TestRotationIsNeitherRepeatedNorStranded(t *testing.T) {
	t.Parallel()
	w := healthyWorld(t)
	w.startRotation("a")
	again := func(what controlplanev1.RotationSubject, reason string, parts ...string) *controlplanev1.RKE2Rotation {
		t.Helper()
		w.delete(&controlplanev1.RKE2Rotation{}, "a")
		w.rotate("a", what, true) // a second run would wait for its snapshot
		return w.awaitRotation("a", reason, parts...)
	}
	again(keys, refused, "a rotation with another spec.what has used this name")
	again(certificates, inProgress, "worker w")
	w.patch(&controlplanev1.RKE2ControlPlane{}, "cp", annotation(controlplanev1.RotationAnnotation, nil))
	w.Eventually(w.controlPlane).Should(HaveField("Annotations", HaveKeyWithValue(controlplanev1.RotationAnnotation, "a")))

	t.Log("the record is lost, and comes back from a backup")
	backup := &corev1.Secret{}
	w.Expect(api.Get(t.Context(), w.key("a-rotation"), backup)).To(Succeed())
	w.delete(&corev1.Secret{}, "a-rotation")
	w.Expect(kstatus.Of(t, again(certificates, inProgress, "Secret a-rotation) is missing", "from a backup"))).To(Equal("Failed"))
	w.delete(&controlplanev1.RKE2Rotation{}, "a")
	w.rotate("b", certificates, true)
	w.awaitRotation("b", isPending, "Secret a-rotation) is missing")
	backup.ResourceVersion = ""
	w.create(backup)
	w.awaitRotation("b", isPending, "Waiting for RKE2Rotation a")
	w.delete(&controlplanev1.RKE2Rotation{}, "b")

	t.Log("the rotation ends without its object")
	w.patch(&controlplanev1.RKE2ControlPlane{}, "cp", annotation(workersDone, "yes"))
	w.Eventually(w.rotationRecord("a")).Should(HaveField("Phase", record.Completed))
	w.delete(&corev1.Secret{}, "a-rotation")
	w.rotate("a", certificates, true)
	w.awaitRotation("a", completed)
	w.pause(true)
	w.delete(&controlplanev1.RKE2Rotation{}, "a")
	w.patch(&controlplanev1.RKE2ControlPlane{}, "cp", annotation(controlplanev1.EndedOperationsAnnotation, nil))
	w.rotate("a", certificates, true)
	w.awaitRotation("a", controlplanev1.WaitingForClusterReason, "Cluster c is paused")
	w.pause(false)
	w.awaitRotation("a", completed)
}

func TestRestoreComesBeforeAnUnstartedRotation(t *testing.T) {
	t.Parallel()
	w := healthyWorld(t)
	w.rotate("same", certificates, true)
	first := w.awaitRotation("same", isPending, "does not start before snapshot").Status.Snapshot
	w.request("same", nightly)
	w.await("same", isPending, "would be lost")
	w.Eventually(w.rotationRecord("same")).Should(HaveField("Phase", record.Canceled))
	w.Expect(w.awaitRotation("same", isPending, "Waiting for RKE2Restore same").Status.Step).To(Equal("Pending"))
	w.delete(&controlplanev1.RKE2Restore{}, "same")
	w.Expect(w.awaitRotation("same", isPending, "does not start before snapshot").Status.Snapshot).NotTo(Equal(first))
}

func TestRestoreSupersedesARotation(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]client.Object{"complete": nil, "without its object": &controlplanev1.RKE2Rotation{}, "without its record": &corev1.Secret{}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := healthyWorld(t)
			w.startRotation("same")
			w.patch(&clusterv1.Machine{}, "former", annotation(controlplanev1.RotatedAnnotation, "x-1"))
			switch lose.(type) {
			case *corev1.Secret:
				w.delete(lose, "same-rotation")
			case *controlplanev1.RKE2Rotation:
				w.delete(lose, "same")
			default:
				w.request("missing", "missing-n0-1765950000.zip")
				w.await("missing", isPending, "does not exist")
				w.awaitRotation("same", inProgress, "worker w")
				w.request("asks", nightly)
				w.awaitRotation("same", inProgress, "RKE2Restore asks, which supersedes this rotation")
				w.delete(&controlplanev1.RKE2Restore{}, "missing")
				w.delete(&controlplanev1.RKE2Restore{}, "asks")
				w.awaitRotation("same", inProgress, "worker w")
			}
			w.request("same", nightly, confirmation)
			w.complete("same")
			w.Eventually(w.rotationRecord("same")).Should(HaveField("Phase", record.Superseded))
			w.Expect(w.controlPlane().Annotations[controlplanev1.EndedOperationsAnnotation]).To(
				ContainSubstring(`{"kind":"RKE2Rotation","name":"same","source":"Certificates","phase":"Superseded"}`))
			if _, deleted := lose.(*controlplanev1.RKE2Rotation); deleted {
				w.rotate("same", certificates, false)
			}
			w.Expect(kstatus.Of(t, w.awaitRotation("same", "Superseded"))).To(Equal("Failed"))
		})
	}
}
