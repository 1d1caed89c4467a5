package snapshot

import (
	"context"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/snapshot/disk"
	"github.com/drover-project/drover/internal/snapshot/storage"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/buckettest"
	"github.com/drover-project/drover/test/support/builder"
)

const token = "token"

var (
	// api talks to the API server without a cache.
	api client.Client
	// fixtures contains the fixture of each namespace.
	fixtures sync.Map
)

func TestMain(m *testing.M) {
	log.SetLogger(logr.Discard())
	os.Exit(apiserver.Main(m, apiserver.Options{Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI}, Arguments: apiserver.StrictOwners}, apiserver.WithControlPlaneManager(prepare)))
}

func prepare(_ context.Context, mgr ctrl.Manager, admin client.Client) error {
	api = admin
	r := &Reconciler{
		Lifecycle: operation.Lifecycle{Client: mgr.GetClient(), Live: surroundings{mgr.GetAPIReader()}},
		Storage:   storage.Storage{Reader: mgr.GetAPIReader(), OpenDisk: openDisk}, Members: surroundings{}, RetryAfter: time.Second,
	}
	r.source = func(ctx context.Context, cp *controlplanev1.RKE2ControlPlane) (source, error) {
		from, err := r.member(ctx, cp)
		write := from.write
		if fixtureOf(cp.Namespace).damage.Load() {
			from.write = func(w io.Writer) error {
				var data strings.Builder
				if err := write(&data); err != nil {
					return err
				}
				_, err := io.WriteString(w, data.String()[:data.Len()-1]+string([]byte{^data.String()[data.Len()-1]}))
				return err
			}
		}
		return from, err
	}
	return r.SetupWithManager(mgr)
}

// surroundings connects the controllers to the fixture of each namespace.
type surroundings struct{ client.Reader }

func fixtureOf(namespace string) *fixture {
	f, _ := fixtures.Load(namespace)
	return f.(*fixture)
}

func (s surroundings) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	if cluster, ok := obj.(*clusterv1.Cluster); ok {
		f := fixtureOf(key.Namespace)
		// The controller of the list may take the hook. No other controller passes before the hook has ended.
		f.hookRuns.Lock()
		if hook := f.beforeWrites.Swap(nil); hook != nil {
			(*hook)()
		}
		f.hookRuns.Unlock()
		defer func() { f.sawPause.CompareAndSwap(false, ptr.Deref(cluster.Spec.Paused, false)) }()
	}
	return s.Reader.Get(ctx, key, obj, opts...)
}

func (surroundings) Voters(ctx context.Context, s *scope.Scope) (connect.Survivors, error) {
	if voters := fixtureOf(s.Cluster.Namespace).voters.Load(); voters != nil {
		return (*voters)(ctx)
	}
	return connect.Survivors{}, fmt.Errorf("no connection")
}

func openDisk(_ context.Context, cp *controlplanev1.RKE2ControlPlane) (*disk.Disk, error) {
	if h := fixtureOf(cp.Namespace).host.Load(); h != nil {
		return &disk.Disk{Machine: "m0", Node: "n0", Supervisor: h}, nil
	}
	return nil, fmt.Errorf("no connection")
}

// fixture is a namespace with a bucket, and the manifests of Cluster prod.
type fixture struct {
	Gomega
	t         *testing.T
	namespace string
	s3        *buckettest.Service
	bucket    *bucket.Bucket
	settings  bucket.Settings

	cluster            *clusterv1.Cluster
	cp                 *controlplanev1.RKE2ControlPlane
	token, credentials *corev1.Secret

	voters           atomic.Pointer[func(context.Context) (connect.Survivors, error)]
	host             atomic.Pointer[host]
	damage, sawPause atomic.Bool
	// beforeWrites is called once, when a controller has read the bucket and checks for a pause.
	beforeWrites atomic.Pointer[func()]
	hookRuns     sync.Mutex
}

func manifests(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{Gomega: NewWithT(t), t: t, namespace: apiserver.Namespace(t, api)}
	f.SetDefaultEventuallyTimeout(90 * time.Second)
	f.SetDefaultEventuallyPollingInterval(100 * time.Millisecond)
	fixtures.Store(f.namespace, f)
	var settings bucket.Settings
	f.s3, settings = buckettest.Start(t)
	f.settings = settings
	var err error
	f.bucket, err = bucket.New(settings)
	f.Expect(err).NotTo(HaveOccurred())

	f.credentials = &corev1.Secret{ObjectMeta: f.named("s3"), Data: map[string][]byte{
		"aws_access_key_id": []byte(settings.AccessKey), "aws_secret_access_key": []byte(settings.SecretKey), "ca.pem": settings.EndpointCA,
	}}
	f.token = &corev1.Secret{ObjectMeta: f.named("prod-token"), Data: map[string][]byte{secrets.ValueKey: []byte(token)}}
	f.token.Labels = map[string]string{clusterv1.ClusterNameLabel: "prod"}
	f.cluster = builder.Cluster(f.namespace, "prod", "prod-cp")
	f.cp = builder.UnownedControlPlane(f.cluster, "LabMachineTemplate", "t")
	f.cp.Spec.Replicas = ptr.To[int32](1)
	reference := &corev1.ObjectReference{Name: "s3"}
	f.cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{
		Endpoint: settings.Endpoint, Bucket: settings.Bucket, Folder: settings.Folder, S3CredentialSecret: reference, EndpointCASecret: reference,
	}
	// Without its Cluster, nothing of the namespace is tried again.
	t.Cleanup(func() { _ = api.Delete(context.WithoutCancel(t.Context()), f.cluster) })
	return f
}

// running applies the manifests, and waits for the first listing.
func running(t *testing.T) *fixture {
	t.Helper()
	f := manifests(t)
	f.create(f.credentials, f.token, f.cluster, f.cp)
	f.adopt()
	f.Eventually(f.recency).Should(HaveField("Reason", controlplanev1.SnapshotNotDueReason))
	return f
}

func (f *fixture) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: f.namespace, Name: name}
}

func (f *fixture) create(objects ...client.Object) {
	f.t.Helper()
	for _, o := range objects {
		f.Expect(api.Create(f.t.Context(), o)).To(Succeed())
	}
}

func (f *fixture) delete(objects ...client.Object) {
	f.t.Helper()
	for _, o := range objects {
		f.Expect(api.Delete(f.t.Context(), o)).To(Succeed())
	}
}

func (f *fixture) patch(o client.Object, change func()) {
	f.t.Helper()
	before := o.DeepCopyObject().(client.Object)
	change()
	f.Expect(api.Patch(f.t.Context(), o, client.MergeFrom(before))).To(Succeed())
}

// adopt sets the owner of the control plane, as Cluster API does. The generation stays.
func (f *fixture) adopt() {
	f.t.Helper()
	f.patch(f.cp, func() {
		f.cp.OwnerReferences = []metav1.OwnerReference{{APIVersion: clusterv1.GroupVersion.String(), Kind: "Cluster", Name: "prod", UID: f.cluster.UID}}
	})
}

// list causes a listing, in place of the interval.
func (f *fixture) list() {
	f.t.Helper()
	f.patch(f.cluster, func() { metav1.SetMetaDataLabel(&f.cluster.ObjectMeta, "changed", f.cluster.ResourceVersion) })
}

// listed returns after a complete listing. The second listing begins when the first has ended.
func (f *fixture) listed() {
	f.t.Helper()
	for range 3 {
		f.beforeWrites.Store(ptr.To(func() {}))
		f.list()
		f.Eventually(f.beforeWrites.Load).Should(BeNil())
	}
}

// put stores a file as RKE2 does, and returns its name.
func (f *fixture) put(base string, age time.Duration, token string) string {
	f.t.Helper()
	name := base + "-n0-" + strconv.FormatInt(time.Now().Add(-age).Unix(), 10)
	f.putAs(name, token)
	return name
}

func (f *fixture) putAs(name, token string) {
	f.t.Helper()
	metadata := map[string]string{bucket.NodeName: "n0"}
	if token != "" {
		metadata[bucket.TokenHash] = secrets.TokenHash(token)
	}
	f.Expect(f.bucket.Put(f.t.Context(), name, strings.NewReader("data"), 4, metadata)).To(Succeed())
}

// snapshot returns the manifest of an RKE2Snapshot whose file is deleted with it.
func (f *fixture) snapshot(name, file string) *controlplanev1.RKE2Snapshot {
	return &controlplanev1.RKE2Snapshot{ObjectMeta: f.named(name), Spec: controlplanev1.RKE2SnapshotSpec{ClusterName: "prod", File: file, DeletionPolicy: controlplanev1.SnapshotDelete}}
}

// await reads a snapshot until it has a reason.
func (f *fixture) await(s *controlplanev1.RKE2Snapshot, reason string) {
	f.t.Helper()
	f.Eventually(func() (*metav1.Condition, error) {
		err := api.Get(f.t.Context(), client.ObjectKeyFromObject(s), s)
		return conditions.Get(s, controlplanev1.SnapshotAvailableCondition), err
	}).Should(HaveField("Reason", reason))
}

func (f *fixture) snapshots() []controlplanev1.RKE2Snapshot {
	found := &controlplanev1.RKE2SnapshotList{}
	f.Expect(api.List(f.t.Context(), found, client.InNamespace(f.namespace))).To(Succeed())
	return found.Items
}

func (f *fixture) files() (out []string) {
	for _, s := range f.snapshots() {
		out = append(out, s.Spec.File)
	}
	return out
}

func (f *fixture) current() *controlplanev1.RKE2ControlPlane {
	cp := &controlplanev1.RKE2ControlPlane{}
	f.Expect(api.Get(f.t.Context(), client.ObjectKeyFromObject(f.cp), cp)).To(Succeed())
	return cp
}

func (f *fixture) recency() metav1.Condition {
	return ptr.Deref(conditions.Get(f.current(), recent), metav1.Condition{})
}

// kept returns the kept token with the hash of a token, and its cluster.
func (f *fixture) kept(token string) func() ([]string, error) {
	return func() ([]string, error) {
		kept, cluster, err := secrets.LookupKeptToken(f.t.Context(), api, f.namespace, secrets.TokenHash(token))
		return []string{kept, cluster}, err
	}
}
