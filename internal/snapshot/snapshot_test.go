package snapshot

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/pbkdf2"
	"crypto/sha1" //nolint:gosec // RKE2's format
	"encoding/base64"
	"encoding/json"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/test/support/clustertest"
	"github.com/drover-project/drover/test/support/kstatus"
)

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

// A snapshot does not take the file of another snapshot or of another cluster for its
// own, although all names begin alike.
func TestFileOfAnotherSnapshot(t *testing.T) {
	cp := &controlplanev1.RKE2ControlPlane{}
	object := func(name, token string) bucket.Object {
		return bucket.Object{Name: name, Metadata: map[string]string{bucket.NodeName: "cp-a.example.com", bucket.TokenHash: secrets.TokenHash(token)}}
	}
	g := NewWithT(t)
	g.Expect(isOf(object("prod-cp-a.example.com-1765950000", token), "prod", token)).To(BeTrue())
	g.Expect(isOf(object("prod-2-cp-a.example.com-1765950000", token), "prod", token)).To(BeFalse())
	g.Expect(isOf(object("prod-cp-a.example.com-1765950000", "another"), "prod", token)).To(BeFalse())

	g.Expect(baseName("before-1.37", cp)).To(Equal("before-1.37"))
	g.Expect(baseName("etcd-snapshot-mine", cp)).To(Equal("keep-etcd-snapshot-mine"), "RKE2 would delete the file")
	cp.Spec.ServerConfig.Etcd.BackupConfig.SnapshotName = "prod"
	g.Expect(baseName("prod-before-v1.37.1", cp)).To(Equal("keep-prod-before-v1.37.1"))
	for _, c := range [][3]string{{"prod-", "prod", "keep-prod"}, {"prod-cp", "prod", "keep-prod"}, {"production", "prod", "prod"}, {"k", "k8s", "saved-k8s"}} {
		cp.Spec.ServerConfig.Etcd.BackupConfig.SnapshotName = c[0]
		g.Expect(baseName(c[1], cp)).To(Equal(c[2]), c[0])
	}
}

// startEtcd gives the cluster a real etcd member. meanwhile runs before each copy.
func (f *fixture) startEtcd(meanwhile func()) {
	f.t.Helper()
	w := clustertest.New(f.t, 1)
	w.AddServer(0)
	_, err := pb.NewKVClient(w.Etcd.Conn(w.Etcd.Members[0])).Put(f.t.Context(), &pb.PutRequest{Key: []byte("/bootstrap/" + secrets.TokenHash(token)), Value: []byte(identity(f.t))})
	f.Expect(err).NotTo(HaveOccurred())
	connector, cluster := w.Connector(), w.Scope()
	f.voters.Store(ptr.To(func(ctx context.Context) (connect.Survivors, error) {
		meanwhile()
		return connector.Voters(ctx, cluster)
	}))
}

func TestSnapshotOnDemand(t *testing.T) {
	f := running(t)
	f.startEtcd(func() {})

	t.Log("a damaged copy is not stored")
	f.damage.Store(true)
	s := f.snapshot("before", "")
	f.create(s)
	f.await(s, controlplanev1.SnapshotFileDamagedReason)
	expectVerdict(t, s, "InProgress")
	f.Expect(f.s3.Keys()).To(BeEmpty())

	f.damage.Store(false)
	f.list()
	f.await(s, controlplanev1.SnapshotAvailableReason)
	expectVerdict(t, s, "Current")
	f.Expect(s.Status).To(And(HaveField("File", HavePrefix("before-n0-")), HaveField("NodeName", "n0"), HaveField("TokenHash", secrets.TokenHash(token))))
	f.Expect(s.Status.TakenAt.Time).To(BeTemporally("~", time.Now(), time.Hour))
	f.listed()
	f.Expect(f.files()).To(ConsistOf(s.Status.File), "the listing adds no second object")
	f.Expect(f.s3.Keys()).To(ConsistOf("prod/" + s.Status.File))

	t.Log("a file that is gone is reported, and so is its return")
	f.Expect(f.bucket.Delete(t.Context(), s.Status.File)).To(Succeed())
	f.list()
	f.await(s, controlplanev1.SnapshotFileMissingReason)
	expectVerdict(t, s, "Failed")
	f.putAs(s.Status.File, token)
	f.list()
	f.await(s, controlplanev1.SnapshotAvailableReason)

	t.Log("the file is deleted with the object")
	f.delete(s)
	f.Eventually(f.snapshots).Should(BeEmpty())
	f.Expect(f.s3.Keys()).To(BeEmpty())
}

// The manager has crashed after the upload. etcd is unreachable, so no other file can be taken.
func TestUploadedFileIsFoundAgain(t *testing.T) {
	f := running(t)
	s := f.snapshot("before", "")
	f.create(s)
	f.await(s, controlplanev1.SnapshotPendingReason)
	name := f.put("before", 0, token)
	f.list()
	f.await(s, controlplanev1.SnapshotAvailableReason)
	f.Expect(f.files()).To(ConsistOf(name))
}

func TestDeletionWhileTheSnapshotIsTaken(t *testing.T) {
	f := running(t)
	f.startEtcd(func() {
		f.Expect(client.IgnoreNotFound(api.Delete(t.Context(), &controlplanev1.RKE2Snapshot{ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: "before"}}))).To(Succeed())
	})
	f.create(f.snapshot("before", ""))
	f.Eventually(f.snapshots).Should(BeEmpty())
	f.Expect(f.s3.Keys()).To(BeEmpty(), "no file without an object stays")
}

func expectVerdict(t *testing.T, s *controlplanev1.RKE2Snapshot, want string) {
	t.Helper()
	if got := kstatus.Of(t, s); got != want {
		t.Errorf("kstatus says %s, want %s: %+v", got, want, s.Status.Conditions)
	}
}
