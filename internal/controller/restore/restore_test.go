package restore

import (
	"os"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/act"
	"github.com/drover-project/drover/internal/backup/bucket"
	"github.com/drover-project/drover/internal/backup/buckettest"
	"github.com/drover-project/drover/internal/backup/file"
	"github.com/drover-project/drover/internal/backup/storage"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/observe"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/workload/clustertest"
)

// snapshot is a snapshot of RKE2, and token opens it (package file).
const (
	snapshot = "../../backup/file/testdata/rke2.zip"
	token    = "dd1348667b6482783b31c4e0bd2af4c6"
)

// fixture is a control plane with one server and a bucket with a snapshot.
type fixture struct {
	*clustertest.World
	Gomega
	t        *testing.T
	s3       *buckettest.Service
	restorer *Reconciler
	actor    *act.Actor
	observer *observe.Observer
}

func setUp(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{World: clustertest.New(t, 1), Gomega: NewWithT(t), t: t}
	var settings bucket.Settings
	f.s3, settings = buckettest.Start(t)
	f.AddServer(0)
	f.AddSecret("s3", map[string][]byte{"aws_access_key_id": []byte(settings.AccessKey), "aws_secret_access_key": []byte(settings.SecretKey), "ca.pem": settings.EndpointCA})
	f.setToken("another")
	cp := f.Scope().ControlPlane
	reference := &corev1.ObjectReference{Name: "s3"}
	cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{
		Endpoint: settings.Endpoint, Bucket: settings.Bucket, Folder: settings.Folder, S3CredentialSecret: reference, EndpointCASecret: reference,
	}
	cp.Annotations = map[string]string{controlplanev1.InitializedAnnotation: "true", controlplanev1.FirstServerByAnnotation: controlplanev1.FirstServerByDrover}
	f.Expect(f.Management.Update(t.Context(), cp)).To(Succeed())

	b, err := bucket.New(settings)
	f.Expect(err).NotTo(HaveOccurred())
	content, err := os.Open(snapshot)
	f.Expect(err).NotTo(HaveOccurred())
	defer func() { _ = content.Close() }()
	info, err := content.Stat()
	f.Expect(err).NotTo(HaveOccurred())
	f.Expect(b.Put(t.Context(), "nightly.zip", content, info.Size(), nil)).To(Succeed())

	buckets := storage.Storage{Reader: f.Management}
	f.restorer = &Reconciler{Client: f.Management, Live: f.Management, Storage: buckets, Members: f.Connector(), ScratchDir: t.TempDir()}
	f.actor = act.New(act.Options{Client: f.Management, Live: f.Management, Connector: f.Connector(), Recorder: events.NewFakeRecorder(100), Suffix: func() string { return "new" }})
	f.observer = observe.New(observe.Options{Client: f.Management, Live: f.Management, Connector: f.Connector(), Storage: &buckets})
	return f
}

func (f *fixture) setToken(value string) {
	f.t.Helper()
	f.replace(secrets.Names("c").Token, map[string][]byte{secrets.ValueKey: []byte(value)})
}

func (f *fixture) replace(name string, data map[string][]byte) {
	f.t.Helper()
	f.Expect(secrets.Replace(f.t.Context(), f.Management, f.Management, client.ObjectKeyFromObject(f.Cluster), name, metav1.OwnerReference{}, data)).To(Succeed())
}

func (f *fixture) request(source controlplanev1.RestoreSource) {
	f.t.Helper()
	f.Create(f.Management, &controlplanev1.RKE2Restore{
		ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "back"},
		Spec:       controlplanev1.RKE2RestoreSpec{ClusterName: "c", Source: source},
	})
}

// reconcile runs the controller once and returns the RKE2Restore.
func (f *fixture) reconcile() *controlplanev1.RKE2Restore {
	f.t.Helper()
	r := &controlplanev1.RKE2Restore{}
	key := client.ObjectKey{Namespace: clustertest.Namespace, Name: "back"}
	_, err := f.restorer.Reconcile(f.t.Context(), ctrl.Request{NamespacedName: key})
	f.Expect(err).NotTo(HaveOccurred())
	f.Expect(f.Management.Get(f.t.Context(), key, r)).To(Succeed())
	return r
}

// run lets the planner act until it waits, and returns the kinds of the actions and the
// last decision.
func (f *fixture) run() ([]string, model.Decision) {
	f.t.Helper()
	var kinds []string
	for range 20 {
		s := f.Scope()
		snap, err := f.observer.Observe(f.t.Context(), s)
		f.Expect(err).NotTo(HaveOccurred())
		d := plan.Decide(snap)
		if d.Action == nil {
			return kinds, d
		}
		f.Expect(f.actor.Do(f.t.Context(), s, snap, d.Action)).To(Succeed(), d.Action.Describe())
		if kinds = append(kinds, model.KindOf(d.Action)); kinds[len(kinds)-1] == "CompleteRestore" {
			return kinds, d
		}
	}
	f.t.Fatalf("no end: %v", kinds)
	return nil, model.Decision{}
}

func (f *fixture) machine(name string) *clusterv1.Machine {
	f.t.Helper()
	m := f.Scope().Machines[name]
	f.Expect(m).NotTo(BeNil())
	return m.DeepCopy()
}

// A wrong token is found before anything is deleted. With the right one, and the consent
// of the user, all servers are replaced by one with the data.
func TestRestoreOfAFile(t *testing.T) {
	f := setUp(t)
	f.Connected = false
	f.request(controlplanev1.RestoreSource{File: "nightly.zip"})
	r := f.reconcile()
	f.Expect(conditions.GetReason(r, controlplanev1.SnapshotVerifiedCondition)).To(Equal(controlplanev1.VerificationFailedReason))
	f.Expect(conditions.GetMessage(r, controlplanev1.SnapshotVerifiedCondition)).To(And(ContainSubstring(file.TokenHash(token)), Not(ContainSubstring(token))))
	done, d := f.run()
	f.Expect(done).To(BeEmpty())
	f.Expect(d.Waits[0]).To(And(HaveField("Rule", "verify_data_before_restore"), HaveField("NeedsOperator", true)))

	f.setToken(token)
	r = f.reconcile()
	f.Expect(conditions.IsTrue(r, controlplanev1.SnapshotVerifiedCondition)).To(BeTrue(), conditions.GetMessage(r, controlplanev1.SnapshotVerifiedCondition))
	f.Expect(r.Status.Snapshot.Version).To(Equal("v1.36.3+rke2r1"))
	f.Expect(f.s3.Keys()).To(ContainElement(HavePrefix("prod/restore-back-")))
	done, d = f.run()
	f.Expect(done).To(BeEmpty())
	f.Expect(d.Rule).To(Equal("accept_loss_before_restore"))

	r.Spec.AcceptLossSince = r.Status.Snapshot.TakenAt
	f.Expect(f.Management.Update(t.Context(), r)).To(Succeed())
	f.s3.SetDown(true)
	done, d = f.run()
	f.Expect(done).To(BeEmpty(), "without the bucket nothing is deleted")
	f.Expect(d.Rule).To(Equal("verify_data_before_restore"))
	f.s3.SetDown(false)
	done, d = f.run()
	f.Expect(done).To(Equal([]string{"StartRestore", "DeleteMachine", "ReleasePreTerminateHook"}))
	f.Expect(d.Rule).To(Equal("remove_former_servers_before_restore"))
	f.Expect(f.machine("m0").Annotations).To(HaveKey(clusterv1.ExcludeNodeDrainingAnnotation))

	t.Log("the host is deleted")
	gone := f.machine("m0")
	gone.Finalizers = nil
	f.Expect(f.Management.Update(t.Context(), gone)).To(Succeed())
	done, d = f.run()
	f.Expect(done).To(Equal([]string{"CreateMachine"}))
	f.Expect(d.Rule).To(Equal("start_restored_server"))
	f.Expect(f.machine("cp-new").Annotations).To(HaveKeyWithValue(controlplanev1.RestoreAnnotation, "back"))
	facts, err := file.Inspect(snapshot, token)
	f.Expect(err).NotTo(HaveOccurred())
	authority, err := secrets.LookupCA(t.Context(), f.Management, client.ObjectKeyFromObject(f.Cluster), secrets.ServerCA)
	f.Expect(err).NotTo(HaveOccurred())
	f.Expect(authority).To(Equal(facts.Identity.Authorities[secrets.ServerCA]), "the cluster has the authorities of the data")
	f.complete()
}

// complete lets the new server start, and checks the end of the restore.
func (f *fixture) complete() {
	f.t.Helper()
	f.t.Log("the new server responds, and the data contain the Node of a former server")
	f.Connected = true
	f.replace(secrets.CAName("c", secrets.EtcdCA), map[string][]byte{secrets.CertKey: f.Etcd.Authority.Certificate, secrets.PrivateKeyKey: f.Etcd.Authority.Key})
	started := f.machine("cp-new")
	started.Status.NodeRef.Name = "n0"
	f.Expect(f.Management.Status().Update(f.t.Context(), started)).To(Succeed())
	f.Create(f.Workload, clustertest.Node("n7"))
	done, _ := f.run()
	f.Expect(done).To(Equal([]string{"DeleteFormerNodes", "CompleteRestore"}))
	nodes := &corev1.NodeList{}
	f.Expect(f.Workload.List(f.t.Context(), nodes)).To(Succeed())
	f.Expect(nodes.Items).To(ConsistOf(HaveField("Name", "n0")))
	r := f.reconcile()
	f.Expect(conditions.IsTrue(r, controlplanev1.RestoreCompletedCondition)).To(BeTrue())
	f.Expect(f.s3.Keys()).To(Equal([]string{"prod/nightly.zip"}), "the prepared copy is deleted")

	f.t.Log("the same RKE2Restore, created again, restores nothing")
	f.Expect(f.Management.Delete(f.t.Context(), r)).To(Succeed())
	f.request(r.Spec.Source)
	f.Expect(f.Scope().Restore).To(BeNil())
	f.Expect(conditions.IsTrue(f.reconcile(), controlplanev1.RestoreCompletedCondition)).To(BeTrue())
}

// The time of an uploaded file is not the time of its data.
func TestTimeOfASnapshot(t *testing.T) {
	modified := time.Unix(1_800_000_000, 0)
	for name, want := range map[string]time.Time{
		"etcd-snapshot-cp-a-1765950000.zip": time.Unix(1_765_950_000, 0), "etcd-snapshot-cp-a-1765950000": time.Unix(1_765_950_000, 0),
		"before-1.37": modified, "copy-1765950000.db": modified,
	} {
		if got := takenAt(bucket.Object{Name: name, Modified: modified}); !got.Equal(want) {
			t.Errorf("%s: %s", name, got)
		}
	}
}

// The data of a member are restored only without quorum.
func TestRestoreOfAMemberWithQuorum(t *testing.T) {
	f := setUp(t)
	f.setToken(token)
	f.request(controlplanev1.RestoreSource{NewestMember: &controlplanev1.NewestMember{}})
	r := f.reconcile()
	f.Expect(conditions.GetMessage(r, controlplanev1.SnapshotVerifiedCondition)).To(ContainSubstring("the cluster has quorum and needs no restore"))
}

// A second RKE2Restore waits for the first.
func TestOneRestoreAtATime(t *testing.T) {
	f := setUp(t)
	f.Create(f.Management, &controlplanev1.RKE2Restore{
		ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "another"},
		Spec:       controlplanev1.RKE2RestoreSpec{ClusterName: "c", Source: controlplanev1.RestoreSource{File: "x"}},
	})
	f.request(controlplanev1.RestoreSource{File: "nightly.zip"})
	f.Expect(conditions.GetMessage(f.reconcile(), controlplanev1.RestoreCompletedCondition)).To(Equal("Waiting for RKE2Restore another of the same Cluster"))
	f.Expect(f.s3.Keys()).To(HaveLen(1), "nothing is verified meanwhile")
}

// Without a bucket the user learns at once what is missing.
func TestRestoreNeedsABucket(t *testing.T) {
	f := setUp(t)
	cp := f.Scope().ControlPlane
	cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = nil
	f.Expect(f.Management.Update(t.Context(), cp)).To(Succeed())
	f.request(controlplanev1.RestoreSource{File: "nightly.zip"})
	f.Expect(conditions.GetMessage(f.reconcile(), controlplanev1.SnapshotVerifiedCondition)).To(ContainSubstring("set spec.serverConfig.etcd.backupConfig.s3"))
}
