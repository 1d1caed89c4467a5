package restore_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/filename"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/snapshot/file"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/buckettest"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/clustertest"
	"github.com/drover-project/drover/test/support/kstatus"
)

const (
	// snapshot is a snapshot of RKE2, and token opens it (package file).
	snapshot = "../snapshot/file/testdata/rke2.zip"
	token    = "dd1348667b6482783b31c4e0bd2af4c6"
	// nightly and older are names of the snapshot in the bucket.
	nightly, older = "nightly-n0-1765950000.zip", "nightly-n0-1765900000.zip"
	patience       = 3 * time.Minute
)

// world is a namespace with the cluster of the snapshot, one server, and a bucket.
type world struct {
	Gomega
	t          *testing.T
	namespace  string
	cluster    *clusterv1.Cluster
	s3         *buckettest.Service
	bucket     *bucket.Bucket
	facts      file.Facts
	serverCA   []byte
	selfHosted atomic.Bool
	// isNew is true for a Cluster that never had a server.
	isNew bool
}

func newWorld(t *testing.T, changes ...func(*world, *controlplanev1.RKE2ControlPlane)) *world {
	t.Helper()
	w := &world{Gomega: NewWithT(t), t: t, namespace: apiserver.Namespace(t, api)}
	w.SetDefaultEventuallyTimeout(patience)
	w.SetDefaultEventuallyPollingInterval(100 * time.Millisecond)
	w.cluster = builder.Cluster(w.namespace, "c", "cp")
	w.cluster.Spec.Paused = new(true)
	w.cluster.Spec.ControlPlaneEndpoint = clusterv1.APIEndpoint{Host: "127.0.0.1", Port: 1}
	w.create(w.cluster)
	w.cluster.Status.Initialization.InfrastructureProvisioned = new(true)
	w.Expect(api.Status().Update(t.Context(), w.cluster)).To(Succeed())
	cp := builder.UnownedControlPlane(w.cluster, "LabMachineTemplate", "t")
	cp.OwnerReferences = builder.ControlledBy(w.cluster)
	cp.Annotations = map[string]string{controlplanev1.InitializedAnnotation: "true", controlplanev1.FirstServerByAnnotation: controlplanev1.FirstServerByDrover}
	cp.Spec.Replicas = new(int32(1))
	cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = w.fillBucket()
	for _, change := range changes {
		change(w, cp)
	}
	worlds.Store(w.namespace, w)
	w.create(cp)
	w.create(clustertest.Template("t"))
	server, err := desired.NewServer(cp, w.cluster, clustertest.Template("t"), "former", "")
	w.Expect(err).NotTo(HaveOccurred())
	for _, object := range []client.Object{server.Infrastructure, server.Config, server.Machine} {
		if !w.isNew {
			w.create(object)
		}
	}
	w.pause(false)
	t.Cleanup(func() { // a restore that goes on would dial a closed bucket
		_ = api.Patch(context.Background(), w.cluster, client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"paused":true}}`)))
	})
	return w
}

// fillBucket uploads the snapshot, and gives the cluster the identity of the snapshot.
func (w *world) fillBucket() *controlplanev1.EtcdS3 {
	var settings bucket.Settings
	var err error
	w.s3, settings = buckettest.Start(w.t)
	w.bucket, err = bucket.New(settings)
	w.Expect(err).NotTo(HaveOccurred())
	for _, name := range []string{nightly, older} {
		w.Expect(w.bucket.PutFile(w.t.Context(), name, snapshot, nil)).To(Succeed())
	}
	content, err := os.ReadFile(snapshot)
	w.Expect(err).NotTo(HaveOccurred())
	path, err := file.Receive(w.t.Context(), w.t.TempDir(), 0, func(out io.Writer) error { _, err := out.Write(content); return err })
	w.Expect(err).NotTo(HaveOccurred())
	w.facts, err = file.Inspect(w.t.Context(), path)
	w.Expect(err).NotTo(HaveOccurred())
	identity, err := w.facts.Open(token)
	w.Expect(err).NotTo(HaveOccurred())
	for purpose, pair := range identity.CAs {
		w.setCA(purpose, pair.Cert, pair.Key)
	}
	w.serverCA = identity.CAs[secrets.ServerCA].Cert
	w.setSecret("c-token", map[string][]byte{secrets.ValueKey: []byte(token)})
	w.setSecret(secrets.Names("c").AgentToken, map[string][]byte{secrets.ValueKey: []byte("agent")})
	w.setSecret("s3", map[string][]byte{"aws_access_key_id": []byte(settings.AccessKey), "aws_secret_access_key": []byte(settings.SecretKey), "ca.pem": settings.EndpointCA})
	reference := &corev1.ObjectReference{Name: "s3"}
	return &controlplanev1.EtcdS3{Endpoint: settings.Endpoint, Bucket: settings.Bucket, Folder: settings.Folder, S3CredentialSecret: reference, EndpointCASecret: reference}
}

func (w *world) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: w.namespace, Name: name}
}

func (w *world) create(object client.Object) {
	w.t.Helper()
	object.SetNamespace(w.namespace)
	w.Expect(api.Create(w.t.Context(), object)).To(Succeed())
}

func (w *world) delete(object client.Object, name string) {
	w.t.Helper()
	object.SetNamespace(w.namespace)
	object.SetName(name)
	w.Expect(api.Delete(w.t.Context(), object)).To(Succeed())
}

func (w *world) patch(object client.Object, name, patch string) {
	w.t.Helper()
	object.SetNamespace(w.namespace)
	object.SetName(name)
	w.Expect(api.Patch(w.t.Context(), object, client.RawPatch("application/merge-patch+json", []byte(patch)))).To(Succeed())
}

func (w *world) pause(paused bool) {
	w.t.Helper()
	w.patch(&clusterv1.Cluster{}, "c", map[bool]string{true: `{"spec":{"paused":true}}`, false: `{"spec":{"paused":false}}`}[paused])
}

func (w *world) setSecret(name string, data map[string][]byte) {
	w.t.Helper()
	owner := *metav1.NewControllerRef(w.cluster, clusterv1.GroupVersion.WithKind("Cluster"))
	w.Expect(retry.OnError(retry.DefaultRetry, apierrors.IsConflict, func() error {
		return secrets.Replace(w.t.Context(), api, api, w.key("c"), name, owner, data)
	})).To(Succeed())
}

func (w *world) setCA(purpose secrets.Purpose, cert, key []byte) {
	w.t.Helper()
	w.setSecret(secrets.CAName("c", purpose), map[string][]byte{secrets.CertKey: cert, secrets.PrivateKeyKey: key})
}

// request creates an RKE2Restore of a file, or of the newest member for an empty name.
func (w *world) request(name, from string, changes ...func(*controlplanev1.RKE2RestoreSpec)) {
	w.t.Helper()
	object := &controlplanev1.RKE2Restore{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: controlplanev1.RKE2RestoreSpec{ClusterName: "c"}}
	object.Spec.Source.File = from
	if from == "" {
		object.Spec.Source.NewestMember = &controlplanev1.NewestMember{}
	}
	for _, change := range changes {
		change(&object.Spec)
	}
	w.create(object)
}

func confirmation(s *controlplanev1.RKE2RestoreSpec) {
	s.AcceptLossSince = metav1.NewTime(filename.TakenAt(s.Source.File))
}

func dryRun(s *controlplanev1.RKE2RestoreSpec) { s.VerifyOnly = true }

// await waits until the condition Completed has a reason, and a message with all the parts.
func (w *world) await(name, reason string, parts ...string) *controlplanev1.RKE2Restore {
	w.t.Helper()
	object := &controlplanev1.RKE2Restore{}
	w.Eventually(func(g Gomega) {
		object = &controlplanev1.RKE2Restore{}
		g.Expect(api.Get(w.t.Context(), w.key(name), object)).To(Succeed())
		message := conditions.GetMessage(object, controlplanev1.RestoreCompletedCondition)
		g.Expect(conditions.GetReason(object, controlplanev1.RestoreCompletedCondition)).To(Equal(reason), message)
		for _, part := range parts {
			g.Expect(message).To(ContainSubstring(part))
		}
	}).Should(Succeed())
	verdict := "InProgress"
	switch {
	case conditions.IsTrue(object, controlplanev1.RestoreCompletedCondition):
		verdict = "Current"
	case reason == "Refused", reason == "Superseded", conditions.GetReason(object, controlplanev1.SnapshotVerifiedCondition) == "Damaged":
		verdict = "Failed"
	}
	if object.DeletionTimestamp.IsZero() {
		w.Expect(kstatus.Of(w.t, object)).To(Equal(verdict))
	}
	return object
}

func (w *world) controlPlane() *controlplanev1.RKE2ControlPlane {
	cp := &controlplanev1.RKE2ControlPlane{}
	w.Expect(api.Get(w.t.Context(), w.key("cp"), cp)).To(Succeed())
	return cp
}

func (w *world) machines() []clusterv1.Machine {
	list := &clusterv1.MachineList{}
	w.Expect(api.List(w.t.Context(), list, client.InNamespace(w.namespace))).To(Succeed())
	return list.Items
}

// untouched checks that no restore has started.
func (w *world) untouched() {
	w.t.Helper()
	w.Expect(w.machines()).To(ContainElement(HaveField("Name", "former")))
	w.Expect(w.controlPlane().Annotations).NotTo(HaveKey(controlplanev1.RestoreAnnotation))
}

// awaitServer waits until the only Machine is that of a restore.
func (w *world) awaitServer(restore string) clusterv1.Machine {
	w.t.Helper()
	var found []clusterv1.Machine
	w.Eventually(func() (restores []string) {
		found = w.machines()
		for _, m := range found {
			restores = append(restores, m.Annotations[controlplanev1.RestoreAnnotation])
		}
		return restores
	}).Should(ConsistOf(restore), func() string { return fmt.Sprint(w.controlPlane().Status.Waits) })
	return found[0]
}

// complete lets the server of a restore start, and returns its name.
func (w *world) complete(restore string) string {
	w.t.Helper()
	name := w.awaitServer(restore).Name
	w.patch(&clusterv1.Machine{}, name, `{"metadata":{"annotations":{"`+runsAnnotation+`":"yes"}}}`)
	w.await(restore, controlplanev1.RestoreCompletedReason)
	return name
}
