package snapshot

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/filename"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/test/support/apiserver"
)

// Ordinary manifests have neither a label nor an owner, and arrive in any order.
func TestSnapshotsAreListedAndTheTokenIsKept(t *testing.T) {
	for name, apply := range map[string]func(f *fixture){
		"late owner": func(f *fixture) {
			f.create(f.credentials, f.token, f.cluster, f.cp)
			f.adopt()
		},
		"late Cluster": func(f *fixture) {
			f.cp.Labels = map[string]string{clusterv1.ClusterNameLabel: "prod"}
			f.create(f.credentials, f.token, f.cp, f.cluster)
		},
		"late token without a label": func(f *fixture) {
			f.create(f.credentials, f.cluster, f.cp)
			f.adopt()
			f.initialized(time.Hour)
			f.Eventually(f.recency).Should(HaveField("Message", ContainSubstring("prod-token")))
			f.token.Labels = nil
			f.create(f.token)
		},
		"late credentials": func(f *fixture) {
			f.create(f.token, f.cluster, f.cp)
			f.adopt()
			f.Eventually(f.recency).Should(HaveField("Message", ContainSubstring("s3CredentialSecret")))
			f.create(f.credentials)
		},
		"late bucket": func(f *fixture) {
			s3 := f.cp.Spec.ServerConfig.Etcd.BackupConfig.S3
			f.cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = nil
			f.create(f.credentials, f.token, f.cluster, f.cp)
			f.adopt()
			f.patch(f.cp, func() { f.cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = s3 })
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := manifests(t)
			name := f.put("etcd-snapshot", time.Hour, token)
			apply(f)
			f.Eventually(f.snapshots).Should(ConsistOf(HaveField("Status", And(HaveField("File", name), HaveField("SizeBytes", int64(4))))))
			f.Expect(f.kept(token)()).To(Equal([]string{token, "prod"}))
		})
	}
}

func TestTokenIsKeptFromTheStart(t *testing.T) {
	f := manifests(t)
	f.s3.SetDown(true)
	f.create(f.credentials, f.token, f.cluster, f.cp)
	f.adopt()
	f.Eventually(f.kept(token)).Should(Equal([]string{token, "prod"}), "without a snapshot, and with an unreachable bucket")
	f.expectIndependent(token)

	t.Log("a changed token is kept at once, beside the previous one")
	f.s3.SetDown(false)
	f.Eventually(f.recency).Should(HaveField("Status", metav1.ConditionTrue))
	f.listed()
	previous := f.put("etcd-snapshot", time.Hour, token)
	f.patch(f.token, func() { f.token.Data[secrets.ValueKey] = []byte("next") })
	f.Eventually(f.kept("next")).Should(Equal([]string{"next", "prod"}))
	f.Expect(f.kept(token)()).To(Equal([]string{token, "prod"}))
	f.Eventually(f.files).Should(ConsistOf(previous))
}

// expectIndependent checks that no deletion takes a kept token along, and that a move does.
func (f *fixture) expectIndependent(token string) {
	f.t.Helper()
	f.Eventually(func() (*corev1.Secret, error) {
		secret := &corev1.Secret{}
		return secret, api.Get(f.t.Context(), client.ObjectKey{Namespace: f.namespace, Name: secrets.KeptToken(secrets.TokenHash(token))}, secret)
	}).Should(And(HaveField("OwnerReferences", BeEmpty()), HaveField("Labels", HaveKey("clusterctl.cluster.x-k8s.io/move"))))
}

// storeKept creates a Secret as earlier releases did, or without a cluster as a user does.
func (f *fixture) storeKept(token, cluster string) {
	f.t.Helper()
	secret := &corev1.Secret{ObjectMeta: f.named(secrets.KeptToken(secrets.TokenHash(token))), Type: secrets.Type, Data: map[string][]byte{secrets.ValueKey: []byte(token)}}
	if cluster != "" {
		secret.Labels = map[string]string{clusterv1.ClusterNameLabel: cluster}
		secret.OwnerReferences = []metav1.OwnerReference{{APIVersion: controlplanev1.GroupVersion.String(), Kind: "RKE2Snapshot", Name: "old", UID: "old"}}
	}
	f.create(secret)
}

// allowOwnerChanges gives the namespace the behavior of an API server without OwnerReferencesPermissionEnforcement.
func (f *fixture) allowOwnerChanges() {
	f.create(&rbacv1.Role{ObjectMeta: f.named("owners"), Rules: []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"delete"}}}},
		&rbacv1.RoleBinding{
			ObjectMeta: f.named("owners"), RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: "owners"},
			Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: apiserver.ControlPlaneUser}},
		})
}

// The manager may not remove the owner that an earlier release has set.
func TestKeptTokenWithAnOwnerStopsNoListing(t *testing.T) {
	f := manifests(t)
	f.storeKept(token, "prod")
	current := f.put("etcd-snapshot", time.Hour, token)
	f.create(f.credentials, f.token, f.cluster, f.cp)
	f.adopt()
	f.Eventually(f.files).Should(ConsistOf(current))
}

func TestOnlyFilesOfTheClusterAreListed(t *testing.T) {
	f := manifests(t)
	f.allowOwnerChanges()
	f.storeKept(token, "origin")
	f.storeKept("former", "prod")
	f.storeKept("neighbor", "staging")
	current, previous, copied := f.put("etcd-snapshot", 3*time.Hour, token), f.put("etcd-snapshot", 4*time.Hour, "former"), f.put("copied", 5*time.Hour, "")
	f.storeKept("by hand", "")
	byHand := f.put("etcd-snapshot", 6*time.Hour, "by hand")
	foreign := f.put("etcd-snapshot", time.Hour, "neighbor")
	f.put("etcd-snapshot", 2*time.Hour, "unknown")
	f.put("restore", 0, token)
	f.putAs("restore-back-0123456789abcdef", token)
	f.putAs("notes.txt", token)
	stale := &controlplanev1.RKE2Snapshot{ObjectMeta: f.named("prod-old"), Spec: controlplanev1.RKE2SnapshotSpec{ClusterName: "prod", File: foreign}}
	stale.Labels = map[string]string{controlplanev1.ScheduledSnapshotLabel: ""}
	f.create(stale, f.credentials, f.token, f.cluster, f.cp)
	f.adopt()
	f.Eventually(f.files).Should(ConsistOf(current, previous, copied, byHand))
	f.Eventually(f.current).Should(HaveField("Status.NewestSnapshot", Equal(&controlplanev1.NewestSnapshotStatus{File: current, TakenAt: metav1.NewTime(filename.TakenAt(current).Local())})))
	f.Expect(f.kept(token)()).To(Equal([]string{token, "origin"}), "the first cluster stays in the label")
	f.expectIndependent(token)
	f.expectIndependent("former")

	t.Log("the object of a scheduled snapshot goes with the file, and that of a user stays")
	mine := f.snapshot("mine", "gone-n0-1765950000")
	f.create(mine)
	f.await(mine, controlplanev1.SnapshotFileMissingReason)
	f.Expect(f.bucket.Delete(t.Context(), previous)).To(Succeed())
	f.listed()
	f.Expect(f.files()).To(ConsistOf(current, copied, byHand, mine.Spec.File))
}

// A move pauses the Cluster while the bucket is read.
func TestPauseDuringAListing(t *testing.T) {
	f := running(t)
	f.listed()
	cluster := f.cluster.DeepCopy()
	f.beforeWrites.Store(ptr.To(func() { f.patch(cluster, func() { cluster.Spec.Paused = ptr.To(true) }) }))
	name := f.put("etcd-snapshot", time.Hour, token)
	f.list()
	f.Eventually(f.sawPause.Load).Should(BeTrue())

	before := make(chan []string, 1)
	f.beforeWrites.Store(ptr.To(func() { before <- f.files() }))
	f.patch(cluster, func() { cluster.Spec.Paused = nil })
	f.Eventually(f.files).Should(ConsistOf(name))
	f.Eventually(before).Should(Receive(BeEmpty()), "the first listing has created nothing")
}
