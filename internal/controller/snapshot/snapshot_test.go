package snapshot

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/pbkdf2"
	"crypto/sha1" //nolint:gosec // RKE2's format
	"encoding/base64"
	"encoding/json"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/backup/bucket"
	"github.com/drover-project/drover/internal/backup/buckettest"
	"github.com/drover-project/drover/internal/backup/file"
	"github.com/drover-project/drover/internal/backup/storage"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload/clustertest"
)

// token is the token of clustertest's cluster.
const token = "token"

type fixture struct {
	*clustertest.World
	Gomega
	t      *testing.T
	s3     *buckettest.Service
	bucket *bucket.Bucket
	r      *Reconciler
}

// setUp returns a control plane with one server, real etcd and a bucket.
func setUp(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{World: clustertest.New(t, 1), Gomega: NewWithT(t), t: t}
	var settings bucket.Settings
	f.s3, settings = buckettest.Start(t)
	f.AddServer(0)
	f.AddSecret("s3", map[string][]byte{"aws_access_key_id": []byte(settings.AccessKey), "aws_secret_access_key": []byte(settings.SecretKey), "ca.pem": settings.EndpointCA})
	cp := f.Scope().ControlPlane
	reference := &corev1.ObjectReference{Name: "s3"}
	cp.Labels = map[string]string{clusterv1.ClusterNameLabel: "c"}
	cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{
		Endpoint: settings.Endpoint, Bucket: settings.Bucket, Folder: settings.Folder, S3CredentialSecret: reference, EndpointCASecret: reference,
	}
	f.Expect(f.Management.Update(t.Context(), cp)).To(Succeed())
	var err error
	f.bucket, err = bucket.New(settings)
	f.Expect(err).NotTo(HaveOccurred())
	f.r = &Reconciler{Client: f.Management, Live: f.Management, Storage: storage.Storage{Reader: f.Management}, Members: f.Connector(), ScratchDir: t.TempDir()}
	return f
}

func (f *fixture) put(name string) {
	f.t.Helper()
	f.Expect(f.bucket.Put(f.t.Context(), name, bytes.NewReader([]byte("data")), 4, map[string]string{bucket.TokenHash: file.TokenHash(token), bucket.NodeName: "n0"})).To(Succeed())
}

// reconcile runs the controller once, and returns the RKE2Snapshot.
func (f *fixture) reconcile(name string) *controlplanev1.RKE2Snapshot {
	f.t.Helper()
	key := client.ObjectKey{Namespace: clustertest.Namespace, Name: name}
	_, err := f.r.Reconcile(f.t.Context(), ctrl.Request{NamespacedName: key})
	f.Expect(err).NotTo(HaveOccurred())
	s := &controlplanev1.RKE2Snapshot{}
	f.Expect(client.IgnoreNotFound(f.Management.Get(f.t.Context(), key, s))).To(Succeed())
	return s
}

// identity returns RKE2's bootstrap data of a cluster (package file).
func identity(t *testing.T) string {
	t.Helper()
	files := map[string]map[string][]byte{}
	for _, name := range []string{"ServerCA", "ClientCA", "ETCDServerCA", "ETCDPeerCA"} {
		files[name], files[name+"Key"] = map[string][]byte{"Content": []byte("x")}, map[string][]byte{"Content": []byte("x")}
	}
	plain, err := json.Marshal(files)
	g := NewWithT(t)
	g.Expect(err).NotTo(HaveOccurred())
	key, err := pbkdf2.Key(sha1.New, token, []byte("salt"), 4096, 32)
	g.Expect(err).NotTo(HaveOccurred())
	block, err := aes.NewCipher(key)
	g.Expect(err).NotTo(HaveOccurred())
	gcm, err := cipher.NewGCM(block)
	g.Expect(err).NotTo(HaveOccurred())
	nonce := make([]byte, gcm.NonceSize())
	return "salt:" + base64.StdEncoding.EncodeToString(gcm.Seal(nonce, nonce, plain, nil))
}

func TestSnapshotOnDemand(t *testing.T) {
	f := setUp(t)
	_, err := pb.NewKVClient(f.Etcd.Conn(f.Etcd.Members[0])).Put(t.Context(), &pb.PutRequest{Key: []byte("/bootstrap/" + file.TokenHash(token)), Value: []byte(identity(t))})
	f.Expect(err).NotTo(HaveOccurred())
	f.Create(f.Management, &controlplanev1.RKE2Snapshot{
		ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "before", UID: "snapshot"},
		Spec:       controlplanev1.RKE2SnapshotSpec{ClusterName: "c", DeletionPolicy: controlplanev1.SnapshotDelete},
	})
	s := f.reconcile("before")
	f.Expect(conditions.IsTrue(s, controlplanev1.SnapshotAvailableCondition)).To(BeTrue(), conditions.GetMessage(s, controlplanev1.SnapshotAvailableCondition))
	f.Expect(s.Status).To(And(HaveField("File", HavePrefix("before-n0-")), HaveField("NodeName", "n0"), HaveField("TokenHash", file.TokenHash(token))))
	f.Expect(s.Status.TakenAt.Time).To(BeTemporally("~", time.Now(), time.Minute))
	kept, _, err := secrets.LookupKeptToken(t.Context(), f.Management, clustertest.Namespace, s.Status.TokenHash)
	f.Expect(kept, err).To(Equal(token))

	t.Log("after a crash before the status was written, the file is found again")
	s.Status = controlplanev1.RKE2SnapshotStatus{}
	f.Expect(f.Management.Status().Update(t.Context(), s)).To(Succeed())
	f.Expect(f.reconcile("before").Status.File).NotTo(BeEmpty())
	f.Expect(f.s3.Keys()).To(HaveLen(1))

	t.Log("after a move to another management cluster, no other snapshot is taken")
	s = f.reconcile("before")
	moved := &controlplanev1.RKE2Snapshot{ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: "before", UID: "moved", CreationTimestamp: metav1.NewTime(time.Now().Add(time.Hour))}, Spec: s.Spec}
	s.Finalizers = nil
	f.Expect(f.Management.Update(t.Context(), s)).To(Succeed())
	f.Expect(f.Management.Delete(t.Context(), s)).To(Succeed())
	f.Create(f.Management, moved)
	s = f.reconcile("before")
	f.Expect(s.Status.File).To(Equal(moved.Spec.File))
	f.Expect(f.s3.Keys()).To(HaveLen(1))

	t.Log("a file that is gone is reported")
	taken := f.s3.Keys()[0]
	f.Expect(f.bucket.Delete(t.Context(), strings.TrimPrefix(taken, "prod/"))).To(Succeed())
	_, err = f.r.List(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(f.ControlPlane)})
	f.Expect(err).NotTo(HaveOccurred())
	s = f.reconcile("before")
	f.Expect(conditions.GetReason(s, controlplanev1.SnapshotAvailableCondition)).To(Equal(controlplanev1.SnapshotFileMissingReason))
	f.put(s.Status.File)

	t.Log("the file is deleted with the object")
	f.Expect(f.Management.Delete(t.Context(), s)).To(Succeed())
	f.reconcile("before")
	f.Expect(f.s3.Keys()).To(BeEmpty())
}

// A snapshot does not take the file of another snapshot or of another cluster for its
// own, although all names begin alike.
func TestFileOfAnotherSnapshot(t *testing.T) {
	cp := &controlplanev1.RKE2ControlPlane{}
	object := func(name, token string) bucket.Object {
		return bucket.Object{Name: name, Metadata: map[string]string{bucket.NodeName: "cp-a.example.com", bucket.TokenHash: file.TokenHash(token)}}
	}
	g := NewWithT(t)
	g.Expect(isOf(object("prod-cp-a.example.com-1765950000", token), "prod", token)).To(BeTrue())
	g.Expect(isOf(object("prod-2-cp-a.example.com-1765950000", token), "prod", token)).To(BeFalse())
	g.Expect(isOf(object("prod-cp-a.example.com-1765950000", "another"), "prod", token)).To(BeFalse())

	g.Expect(baseName("before-1.37", cp)).To(Equal("before-1.37"))
	g.Expect(baseName("etcd-snapshot-mine", cp)).To(Equal("keep-etcd-snapshot-mine"), "RKE2 would delete the file")
	cp.Spec.ServerConfig.Etcd.BackupConfig.SnapshotName = "prod"
	g.Expect(baseName("prod-before-v1.37.1", cp)).To(Equal("keep-prod-before-v1.37.1"))
}

// Only the newest snapshots from before rollouts are kept. A snapshot that is not
// complete and those of users stay.
func TestFormerRolloutsAreDeleted(t *testing.T) {
	f := setUp(t)
	for i, name := range []string{"oldest", "third", "second", "newest", "current", "mine"} {
		s := &controlplanev1.RKE2Snapshot{
			ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: name, Labels: map[string]string{controlplanev1.RolloutSnapshotLabel: ""}},
			Spec:       controlplanev1.RKE2SnapshotSpec{ClusterName: "c"},
		}
		if name == "mine" {
			s.Labels = nil
		}
		f.Create(f.Management, s)
		if name != "current" {
			s.Status.TakenAt = metav1.NewTime(time.Unix(1765950000+int64(i%5), 0))
			f.Expect(f.Management.Status().Update(t.Context(), s)).To(Succeed())
		}
	}
	_, err := f.r.List(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(f.ControlPlane)})
	f.Expect(err).NotTo(HaveOccurred())
	found := &controlplanev1.RKE2SnapshotList{}
	f.Expect(f.Management.List(t.Context(), found)).To(Succeed())
	f.Expect(found.Items).To(ConsistOf(HaveField("Name", "third"), HaveField("Name", "second"), HaveField("Name", "newest"), HaveField("Name", "current"), HaveField("Name", "mine")))
}

// Scheduled snapshots get an object, which goes with the file. Other objects stay.
func TestScheduledSnapshotsAreListed(t *testing.T) {
	f := setUp(t)
	for _, name := range []string{"etcd-snapshot-n0-1765950000.zip", "etcd-snapshot-n0-1765960000.zip", "restore-back-0123456789abcdef", "restore-n0-1765950000", "notes.txt"} {
		f.put(name)
	}
	list := func() []controlplanev1.RKE2Snapshot {
		_, err := f.r.List(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(f.ControlPlane)})
		f.Expect(err).NotTo(HaveOccurred())
		found := &controlplanev1.RKE2SnapshotList{}
		f.Expect(f.Management.List(t.Context(), found)).To(Succeed())
		return found.Items
	}
	f.Expect(list()).To(HaveLen(2))
	listed := list()
	f.Expect(listed).To(HaveLen(2))
	s := f.reconcile(listed[0].Name)
	f.Expect(s.Status.SizeBytes).To(Equal(int64(4)))
	f.Expect(s.Status.TakenAt.Unix()).To(BeNumerically(">=", 1765950000))

	f.Create(f.Management, &controlplanev1.RKE2Snapshot{
		ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "mine"},
		Spec:       controlplanev1.RKE2SnapshotSpec{ClusterName: "c", File: "gone-n0-1765950000"},
	})
	f.Expect(f.bucket.Delete(t.Context(), "etcd-snapshot-n0-1765950000.zip")).To(Succeed())
	f.Expect(list()).To(HaveLen(2))
	f.Expect(conditions.GetReason(f.reconcile("mine"), controlplanev1.SnapshotAvailableCondition)).To(Equal(controlplanev1.SnapshotFileMissingReason))
}
