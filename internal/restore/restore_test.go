package restore_test

import (
	"encoding/json"
	"fmt"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/test/support/etcdtest"
)

const (
	isPending, inProgress = controlplanev1.RestorePendingReason, controlplanev1.RestoreInProgressReason
	completed, refused    = controlplanev1.RestoreCompletedReason, controlplanev1.RestoreRefusedReason
)

var onlySnapshots = ConsistOf("prod/"+nightly, "prod/"+older)

// The record of a canceled restore says nothing about the next restore of that name.
func TestSameNameAfterACancel(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.request("back", nightly)
	w.await("back", isPending, "all changes since 2025-12-17T05:40:00Z would be lost", `set spec.acceptLossSince to "2025-12-17T05:40:00Z"`)

	t.Log("the manager does not notice the deletion")
	w.pause(true)
	w.delete(&controlplanev1.RKE2Restore{}, "back")
	w.request("back", "missing-n0-1765950000.zip", confirmation)
	w.pause(false)
	r := w.await("back", isPending, "does not exist")
	w.Expect(conditions.IsFalse(r, controlplanev1.SnapshotVerifiedCondition)).To(BeTrue())
	w.Expect(r.Status.Snapshot).To(BeZero())
	w.Expect(w.s3.Keys()).To(onlySnapshots)

	w.delete(&controlplanev1.RKE2Restore{}, "back")
	w.request("back", older)
	w.await("back", isPending, "all changes since 2025-12-16T15:46:40Z would be lost")
	w.delete(&controlplanev1.RKE2Restore{}, "back")
	w.Eventually(w.s3.Keys).Should(onlySnapshots, "a cancel deletes the copy")
	w.untouched()
}

// Whatever is deleted and created again, a completed restore deletes no server.
func TestCompletedIsFinal(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.request("back", nightly, confirmation)
	server := w.complete("back")
	w.Expect(w.s3.Keys()).To(onlySnapshots, "the copy is deleted")
	record := &corev1.Secret{}
	w.Expect(api.Get(t.Context(), w.key("back-restore"), record)).To(Succeed())
	w.Expect(record.Data).NotTo(HaveKey("identity"))

	again := func(lose func(), from, reason string) {
		t.Helper()
		w.delete(&controlplanev1.RKE2Restore{}, "back")
		lose()
		w.request("back", from, confirmation)
		w.await("back", reason)
		w.Expect(w.machines()).To(ConsistOf(HaveField("Name", server)))
		w.Expect(w.s3.Keys()).To(onlySnapshots)
	}
	loseRecord := func() { w.delete(&corev1.Secret{}, "back-restore") }
	loseAnnotations := func() {
		w.patch(&controlplanev1.RKE2ControlPlane{}, "cp", fmt.Sprintf(`{"metadata":{"annotations":{%q:null,%q:null}}}`, controlplanev1.RestoreAnnotation, controlplanev1.EndedOperationsAnnotation))
	}
	mark := func(value string) {
		w.patch(&clusterv1.Machine{}, server, fmt.Sprintf(`{"metadata":{"annotations":{%q:%s}}}`, controlplanev1.RestoreAnnotation, value))
	}
	mark("null") // as after a rollout
	again(func() {}, nightly, completed)
	again(loseRecord, nightly, completed)
	again(loseAnnotations, nightly, completed)
	again(func() {}, older, refused)
	again(loseRecord, older, refused)
	mark(`"back"`)
	again(loseAnnotations, nightly, refused) // only the Machine remembers
}

// A restore that the first release has started goes on with its record.
func TestRestoreOfTheFirstFormat(t *testing.T) {
	t.Parallel()
	const copied = "restore-back-0123456789abcdef"
	w := newWorld(t, func(w *world, cp *controlplanev1.RKE2ControlPlane) {
		cp.Annotations[controlplanev1.RestoreAnnotation] = "back"
		w.Expect(w.bucket.PutFile(t.Context(), copied, snapshot, nil)).To(Succeed())
		ca := etcdtest.NewCA(t, t.TempDir())
		w.serverCA = ca.Certificate
		identity, err := json.Marshal(map[string]any{"token": token, "authorities": map[string]any{"ca": map[string][]byte{"Cert": ca.Certificate, "Key": ca.Key}}})
		w.Expect(err).NotTo(HaveOccurred())
		w.setSecret("back-restore", map[string][]byte{
			"record": []byte(`{"copy":"` + copied + `","takenAt":"2025-12-17T05:40:00Z","sizeBytes":700000,"revision":900,"version":"v1.36.3+rke2r1"}`), "identity": identity,
		})
		w.request("back", nightly, confirmation)
	})
	w.complete("back")
	w.Expect(secrets.LookupCA(t.Context(), api, w.key("c"), secrets.ServerCA)).To(HaveField("Cert", w.serverCA))
	w.Expect(w.await("back", completed).Status.Snapshot.Revision).To(BeEquivalentTo(900))
	w.Expect(w.s3.Keys()).To(onlySnapshots)
}

// A second restore waits for one that has not started, and supersedes one that has.
func TestSupersede(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.request("a", nightly)
	w.request("b", older)
	w.await("b", isPending, "Waiting for RKE2Restore a of the same Cluster")
	w.patch(&controlplanev1.RKE2Restore{}, "a", `{"spec":{"acceptLossSince":"2025-12-17T05:40:00Z"}}`)
	w.await("a", inProgress, "RKE2Restore b, which supersedes")
	w.delete(&controlplanev1.RKE2Restore{}, "b")
	stuck := w.awaitServer("a")

	w.delete(&controlplanev1.RKE2Restore{}, "a")
	w.request("c", older)
	w.await("c", isPending, "would be lost")
	w.Expect(w.machines()).To(ConsistOf(HaveField("Name", stuck.Name)))
	w.patch(&controlplanev1.RKE2Restore{}, "c", `{"spec":{"acceptLossSince":"2025-12-16T15:46:40Z"}}`)
	server := w.complete("c")
	w.Eventually(w.s3.Keys).Should(onlySnapshots)

	w.request("a", nightly, confirmation)
	w.await("a", controlplanev1.RestoreSupersededReason)
	w.Expect(w.machines()).To(ConsistOf(HaveField("Name", server)))
}

// A started restore survives the loss of its object, its source and the annotations of the
// control plane.
func TestStartIsForgotten(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.patch(&clusterv1.Machine{}, "former", `{"metadata":{"finalizers":["example.com/host"]}}`)
	w.request("back", nightly, confirmation)
	w.await("back", inProgress, "being deleted")
	w.pause(true)
	w.delete(&controlplanev1.RKE2Restore{}, "back")
	w.patch(&controlplanev1.RKE2ControlPlane{}, "cp", fmt.Sprintf(`{"metadata":{"annotations":{%q:null}}}`, controlplanev1.RestoreAnnotation))
	w.Expect(w.bucket.Delete(t.Context(), nightly)).To(Succeed())
	w.request("back", nightly)
	w.pause(false)
	w.await("back", inProgress)
	w.patch(&clusterv1.Machine{}, "former", `{"metadata":{"finalizers":null}}`)
	w.complete("back")
}

// Without the CA, the data of another cluster would not be recognized.
func TestCAIsInvalid(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(w *world, _ *controlplanev1.RKE2ControlPlane) {
		w.setCA(secrets.ServerCA, []byte("x"), []byte("x"))
	})
	w.request("back", nightly, confirmation)
	w.await("back", isPending, "The data are not verified", "c-ca")
}

// A dry run waits for a Cluster that is still being provisioned.
func TestEarlyDryRun(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	provisioned := func(value string) {
		w.Expect(api.Status().Patch(t.Context(), w.cluster, client.RawPatch("application/merge-patch+json", []byte(`{"status":{"initialization":{"infrastructureProvisioned":`+value+`}}}`)))).To(Succeed())
	}
	provisioned("false")
	w.request("drill", nightly, dryRun)
	w.await("drill", isPending, "infrastructure")
	provisioned("true")
	w.await("drill", controlplanev1.RestoreDrillPassedReason)
}

// A confirmed dry run changes nothing, and does not hold up the control plane.
func TestDryRun(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.request("back", nightly, dryRun, confirmation)
	r := w.await("back", controlplanev1.RestoreDrillPassedReason)
	w.Expect(conditions.IsTrue(r, controlplanev1.RestoreCompletedCondition)).To(BeTrue())
	w.Expect(r.Status.Snapshot).To(And(HaveField("Version", "v1.36.3+rke2r1"), HaveField("OtherCluster", "")))
	w.Eventually(w.s3.Keys).Should(onlySnapshots)
	w.Expect(api.Get(t.Context(), w.key("back-restore"), &corev1.Secret{})).NotTo(Succeed())
	w.untouched()
	r.Spec.VerifyOnly = false
	w.Expect(api.Update(t.Context(), r)).To(MatchError(ContainSubstring("verifyOnly can't change")))
}

// The data of a neighbour need a confirmation of their own, and the own token stays available.
func TestDataOfAnotherCluster(t *testing.T) {
	t.Parallel()
	for name, own := range map[string]string{"its token is kept in the namespace": "another", "it has the same token": token} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, func(w *world, _ *controlplanev1.RKE2ControlPlane) {
				w.setSecret("c-token", map[string][]byte{secrets.ValueKey: []byte(own)})
				if own == token {
					ca := etcdtest.NewCA(t, t.TempDir())
					w.setCA(secrets.ServerCA, ca.Certificate, ca.Key)
				}
				w.Expect(secrets.KeepToken(t.Context(), api, api, w.key("neighbour"), secrets.TokenHash(token), token)).To(Succeed())
			})
			w.request("back", nightly, confirmation, func(s *controlplanev1.RKE2RestoreSpec) { s.AcceptOtherCluster = "true" })
			w.Expect(w.await("back", isPending, "another cluster").Status.Snapshot.OtherCluster).To(Equal(w.facts.ClusterID))
			w.untouched()
			w.Expect(secrets.LookupToken(t.Context(), api, w.key("c"))).To(Equal(own))

			w.patch(&controlplanev1.RKE2Restore{}, "back", `{"spec":{"acceptOtherCluster":"`+w.facts.ClusterID+`"}}`)
			w.awaitServer("back")
			w.Expect(secrets.LookupToken(t.Context(), api, w.key("c"))).To(Equal(token))
			w.Expect(secrets.LookupCA(t.Context(), api, w.key("c"), secrets.ServerCA)).To(HaveField("Cert", w.serverCA))
			kept, _, err := secrets.LookupKeptToken(t.Context(), api, w.namespace, secrets.TokenHash(own))
			w.Expect(kept, err).To(Equal(own))
		})
	}
}

// The version changes with the start, and not before.
func TestRestoreVersion(t *testing.T) {
	t.Parallel()
	const upgraded = "v1.37.1+rke2r1"
	w := newWorld(t, func(_ *world, cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Version = upgraded })
	w.request("back", nightly)
	w.await("back", isPending, "the data have version v1.36.3+rke2r1", "spec.restoreVersion")
	w.patch(&controlplanev1.RKE2Restore{}, "back", `{"spec":{"restoreVersion":true}}`)
	w.Eventually(func() string {
		return conditions.GetMessage(w.await("back", isPending), controlplanev1.RestoreCompletedCondition)
	}).Should(ContainSubstring("would be lost; set spec.acceptLossSince"))
	w.Expect(w.controlPlane().Spec.Version).To(Equal(upgraded))
	w.patch(&controlplanev1.RKE2Restore{}, "back", `{"spec":{"acceptLossSince":"2025-12-17T05:40:00Z"}}`)
	w.Expect(w.awaitServer("back").Spec.Version).To(Equal("v1.36.3+rke2r1"))
	w.Expect(w.controlPlane().Spec.Version).To(Equal("v1.36.3+rke2r1"))
}

// No server is deleted without the copy, and a lost copy is made again.
func TestCopyIsLost(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.request("back", nightly)
	w.await("back", isPending, "would be lost")
	w.pause(true)
	copied := w.s3.Keys()[2]
	w.Expect(w.bucket.Delete(t.Context(), copied[len("prod/"):])).To(Succeed())
	w.patch(&controlplanev1.RKE2Restore{}, "back", `{"spec":{"acceptLossSince":"2025-12-17T05:40:00Z"}}`)
	w.pause(false)
	w.awaitServer("back")
	w.Expect(w.s3.Keys()).To(ContainElement(copied))
}
