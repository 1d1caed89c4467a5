package restore_test

// Each test does what a message says, and expects that the restore goes on.

import (
	"bytes"
	"regexp"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/test/support/clustertest"
)

// problem is what stops a restore, by a part of its message. The remedy gets the whole message.
type problem struct {
	cause  func(*world)
	remedy func(w *world, message string)
}

func setSpec(spec string) func(*world) {
	return func(w *world) { w.patch(&controlplanev1.RKE2ControlPlane{}, "cp", `{"spec":`+spec+`}`) }
}

func etcdArgument(argument string) func(*world) {
	return setSpec(`{"serverConfig":{"etcd":{"customConfig":{"extraArgs":["` + argument + `"]}}}}`)
}

var problems = map[string]problem{
	"paused": {
		func(w *world) { w.patch(&clusterv1.Machine{}, "former", annotation(clusterv1.PausedAnnotation, "")) },
		func(w *world, _ string) {
			w.patch(&clusterv1.Machine{}, "former", annotation(clusterv1.PausedAnnotation, nil))
		},
	},
	"stranger": {
		func(w *world) {
			m := w.machines()[0]
			w.create(&clusterv1.Machine{Spec: m.Spec, ObjectMeta: metav1.ObjectMeta{Name: "stranger", Labels: m.Labels, OwnerReferences: []metav1.OwnerReference{
				{APIVersion: "example.com/v1", Kind: "Other", Name: "other", UID: "other", Controller: new(true)},
			}}})
		},
		func(w *world, _ string) { w.delete(&clusterv1.Machine{}, "stranger") },
	},
	"its own management cluster": {
		func(w *world) { w.selfHosted.Store(true) },
		func(w *world, _ string) { w.selfHosted.Store(false) },
	},
	"etcd's quota of 100000 bytes": {
		etcdArgument("quota-backend-bytes=100000"),
		func(w *world, message string) {
			etcdArgument(regexp.MustCompile(`quota-backend-bytes=\d+`).FindString(message))(w)
		},
	},
	"can't use data of version": {
		setSpec(`{"version":"v1.35.1+rke2r1"}`),
		func(w *world, _ string) {
			w.patch(&controlplanev1.RKE2Restore{}, "back", `{"spec":{"restoreVersion":true}}`)
		},
	},
	"absent": {
		setSpec(`{"files":[{"path":"/etc/x","contentFrom":{"secret":{"name":"absent","key":"x"}}}]}`),
		func(w *world, _ string) { w.setSecret("absent", map[string][]byte{"x": []byte("x")}) },
	},
	"LabMachineTemplate/u does not exist": {
		setSpec(`{"machineTemplate":{"spec":{"infrastructureRef":{"name":"u"}}}}`),
		func(w *world, _ string) { w.create(clustertest.Template("u")) },
	},
	"c-token-agent: the Secret is immutable": {
		func(w *world) { w.patch(&corev1.Secret{}, "c-token-agent", `{"immutable":true}`) },
		func(w *world, _ string) {
			w.delete(&corev1.Secret{}, "c-token-agent")
			w.setSecret("c-token-agent", map[string][]byte{secrets.ValueKey: []byte("agent")})
		},
	},
}

// Each problem stops a confirmed restore before the first deletion, and fails a dry run.
func TestProblems(t *testing.T) {
	t.Parallel()
	for part, o := range problems {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			o.cause(w)
			w.request("drill", nightly, dryRun)
			w.await("drill", refused, part)
			w.request("back", nightly, confirmation)
			r := w.await("back", isPending, "The data are verified", part)
			w.untouched()
			o.remedy(w, conditions.GetMessage(r, controlplanev1.RestoreCompletedCondition))
			w.awaitServer("back")
		})
	}
}

// Bad data are a condition, and delete nothing.
func TestUnusableData(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(w *world, _ *controlplanev1.RKE2ControlPlane) { w.setToken("another") })
	w.Expect(w.bucket.Put(t.Context(), "junk", bytes.NewReader(make([]byte, 8224)), 8224, nil)).To(Succeed())
	w.request("junk", "junk", dryRun)
	w.Expect(conditions.GetReason(w.await("junk", isPending, "not verified"), controlplanev1.SnapshotVerifiedCondition)).To(Equal(controlplanev1.SnapshotDamagedReason))

	kept := "rke2-token-" + secrets.TokenHash(token)
	w.request("back", nightly, confirmation)
	r := w.await("back", isPending, "create Secret "+kept+" with that token in the key value")
	w.Expect(conditions.GetMessage(r, controlplanev1.RestoreCompletedCondition)).NotTo(ContainSubstring(token))
	w.untouched()

	w.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: kept}, StringData: map[string]string{"value": token + "\n"}})
	w.awaitServer("back")
	w.Expect(w.token()).To(Equal(token))
}

// Without a server, no host can have the snapshot.
func TestClusterWithoutAServerWaitsForItsBucket(t *testing.T) {
	t.Parallel()
	var s3 *controlplanev1.EtcdS3
	w := newWorld(t, func(w *world, cp *controlplanev1.RKE2ControlPlane) {
		w.isNew = true
		s3, cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = cp.Spec.ServerConfig.Etcd.BackupConfig.S3, nil
	})
	w.request("back", nightly, confirmation)
	w.await("back", isPending, "set spec.serverConfig.etcd.backupConfig.s3")
	w.Expect(w.machines()).To(BeEmpty())
	w.Eventually(func() error {
		cp := w.controlPlane()
		cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = s3
		return api.Update(t.Context(), cp)
	}).Should(Succeed())
	w.awaitServer("back")
}

func TestTopologyGetsTheVersionOfTheData(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(_ *world, cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Version = "v1.37.1+rke2r1" })
	w.patch(&clusterv1.Cluster{}, "c", `{"spec":{"topology":{"classRef":{"name":"class"},"version":"v1.37.1+rke2r1"}}}`)
	w.request("back", nightly, confirmation, func(s *controlplanev1.RKE2RestoreSpec) { s.RestoreVersion = true })
	w.await("back", isPending, "set spec.topology.version of the Cluster to v1.36.3+rke2r1")
	w.untouched()
	w.patch(&clusterv1.Cluster{}, "c", `{"spec":{"topology":{"version":"v1.36.3+rke2r1"}}}`)
	w.Expect(w.awaitServer("back").Spec.Version).To(Equal("v1.36.3+rke2r1"))
}

func TestWaysOutOfAStartedRestore(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.request("back", nightly, confirmation)
	first := w.awaitServer("back").Name
	replaced := func(name string) {
		t.Helper()
		w.Eventually(w.machines).Should(ConsistOf(HaveField("Name", Not(Equal(name)))))
	}

	t.Log("delete a Machine that never starts")
	w.delete(&clusterv1.Machine{}, first)
	replaced(first)

	t.Log("if a host no longer exists, delete its infrastructure machine")
	second, host := w.awaitServer("back"), &unstructured.Unstructured{}
	host.SetAPIVersion(clustertest.InfraGroup + "/v1beta2")
	host.SetKind("LabMachine")
	w.delete(host, second.Spec.InfrastructureRef.Name)
	replaced(second.Name)

	t.Log("supersede a restore whose copy is lost")
	w.Expect(w.bucket.Delete(t.Context(), w.s3.Keys()[2][len("prod/"):])).To(Succeed())
	w.delete(&clusterv1.Machine{}, w.awaitServer("back").Name)
	w.await("back", inProgress, "is no longer in the bucket", "create another RKE2Restore")
	w.request("again", nightly, confirmation)
	w.complete("again")
}
