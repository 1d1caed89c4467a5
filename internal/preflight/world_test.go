package preflight_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/eventseries"
	"github.com/drover-project/drover/internal/management/written"
	"github.com/drover-project/drover/internal/preflight"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/builder"
)

const (
	patience = 3 * time.Minute

	skipKey   = "machineset.cluster.x-k8s.io/skip-preflight-checks"
	recordKey = "rke2.controlplane.cluster.x-k8s.io/skipped-preflight-checks"
	stable    = "ControlPlaneIsStable"

	oldRelease = "v1.35.7+rke2r1"
	newRelease = "v1.36.3+rke2r1"
)

var (
	// api has no cache. shipped has the permissions of the control-plane manager.
	api     client.Client
	shipped *rest.Config
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	options := apiserver.Options{Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI}}
	options.CRDs = append(options.CRDs, apiserver.InfrastructureKind("infrastructure.cluster.x-k8s.io", "v1", "TestMachineTemplate"))
	os.Exit(apiserver.Main(m, options, apiserver.WithControlPlaneManager(func(_ context.Context, mgr ctrl.Manager, admin client.Client) error {
		api, shipped = admin, mgr.GetConfig()
		return nil
	})))
}

// world is a namespace with the Cluster demo: the servers cp-a and cp-b, and the MachineSet pool, all up-to-date.
type world struct {
	*testing.T
	*WithT
	namespace string
	cluster   *clusterv1.Cluster
	cp        *controlplanev1.RKE2ControlPlane

	r    *preflight.Reconciler
	stop func()
	// requests counts the manager's requests in the namespace, other than watches.
	requests atomic.Int64
}

func newWorld(t *testing.T) *world {
	w := &world{T: t, WithT: NewWithT(t), namespace: apiserver.Namespace(t, api)}
	w.SetDefaultEventuallyTimeout(patience)
	w.cluster = builder.Cluster(w.namespace, "demo", "demo-cp")
	w.cluster.ObjectMeta = w.meta("demo")
	w.create(w.cluster)
	w.cp = builder.ControlPlane(w.cluster, "TestMachineTemplate", "small")
	w.cp.Annotations = map[string]string{controlplanev1.InitializedAnnotation: "true"}
	w.cp.Spec.Version = oldRelease
	w.cp.Spec.Replicas = ptr.To[int32](2)
	w.create(w.cp)
	w.join(w.addServer("cp-a", oldRelease), oldRelease)
	w.join(w.addServer("cp-b", oldRelease), oldRelease)
	w.create(&bootstrapv1.RKE2ConfigTemplate{ObjectMeta: w.meta("workers")})
	w.applySet("pool", oldRelease, nil)
	return w
}

// waiting returns a world whose manager runs, and has skipped the check for a new version.
func waiting(t *testing.T) *world {
	w := newWorld(t)
	w.start()
	w.setVersion(newRelease)
	w.awaitSkipped("pool", stable)
	return w
}

// start runs a manager with the shipped permissions and without a delay, unless a change says otherwise.
func (w *world) start(changes ...func(*preflight.Reconciler)) {
	w.startAs(shipped, changes...)
}

func (w *world) startAs(as *rest.Config, changes ...func(*preflight.Reconciler)) {
	as = rest.CopyConfig(as)
	as.Wrap(func(next http.RoundTripper) http.RoundTripper { return counting{next, &w.requests} })
	mgr, err := ctrl.NewManager(as, ctrl.Options{
		Scheme: api.Scheme(), Metrics: metricsserver.Options{BindAddress: "0"}, Controller: config.Controller{SkipNameValidation: ptr.To(true)},
		Cache: cache.Options{DefaultNamespaces: map[string]cache.Config{w.namespace: {}}},
	})
	w.must(err)
	w.r = &preflight.Reconciler{
		Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Namespace: w.namespace, Now: time.Now,
		Recorder: eventseries.Recorder(mgr.GetEventRecorder("test"), mgr.GetScheme()),
	}
	for _, change := range changes {
		change(w.r)
	}
	w.must(w.r.SetupWithManager(mgr, controller.Options{}))
	ctx, cancel := context.WithCancel(context.WithoutCancel(w.Context()))
	ended := make(chan error)
	go func() { ended <- mgr.Start(ctx) }()
	w.stop = sync.OnceFunc(func() {
		cancel()
		w.must(<-ended)
	})
	w.Cleanup(w.stop)
	<-mgr.Elected()
}

type counting struct {
	next     http.RoundTripper
	requests *atomic.Int64
}

func (c counting) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Query().Get("watch") == "" && strings.Contains(r.URL.Path, "/namespaces/") {
		c.requests.Add(1)
	}
	return c.next.RoundTrip(r)
}

func (w *world) must(err error) {
	w.Helper()
	w.Expect(err).NotTo(HaveOccurred())
}

func (w *world) meta(name string) metav1.ObjectMeta { return builder.Meta(w.cluster, name) }

func (w *world) create(o client.Object) {
	w.Helper()
	w.must(api.Create(w.Context(), o))
}

func (w *world) patch(o client.Object, format string, args ...any) {
	w.Helper()
	w.must(api.Patch(w.Context(), o, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, format, args...))))
}

func (w *world) annotate(o client.Object, key, value string) {
	w.Helper()
	w.patch(o, `{"metadata":{"annotations":{%q:%q}}}`, key, value)
}

func (w *world) unannotate(o client.Object, key string) {
	w.Helper()
	w.patch(o, `{"metadata":{"annotations":{%q:null}}}`, key)
}

func (w *world) setVersion(release string) { w.patch(w.cp, `{"spec":{"version":%q}}`, release) }

func (w *world) addServer(name, release string) *clusterv1.Machine {
	m := builder.Server(w.cluster, w.cp, name)
	m.Spec.Version = release
	m.Finalizers = []string{clusterv1.MachineFinalizer}
	w.create(m)
	return m
}

// join reports the Node of a server, as the Machine controller does.
func (w *world) join(m *clusterv1.Machine, kubelet string) {
	before := m.DeepCopy()
	m.Status.NodeRef.Name, m.Status.NodeInfo = m.Name, &corev1.NodeSystemInfo{KubeletVersion: kubelet}
	w.must(api.Status().Patch(w.Context(), m, client.MergeFrom(before)))
}

func (w *world) server(name string) *clusterv1.Machine {
	m := &clusterv1.Machine{}
	w.must(api.Get(w.Context(), client.ObjectKey{Namespace: w.namespace, Name: name}, m))
	return m
}

func (w *world) removeServer(name string) {
	w.patch(w.server(name), `{"metadata":{"finalizers":null}}`)
	w.must(client.IgnoreNotFound(api.Delete(w.Context(), &clusterv1.Machine{ObjectMeta: w.meta(name)})))
}

// applySet writes a MachineSet as the MachineDeployment controller does: by a forced apply, with the annotations of the
// MachineDeployment.
func (w *world) applySet(name, release string, annotations map[string]string) {
	w.Helper()
	set := &clusterv1.MachineSet{ObjectMeta: w.meta(name)}
	set.SetGroupVersionKind(clusterv1.GroupVersion.WithKind("MachineSet"))
	set.Annotations = map[string]string{clusterv1.RevisionAnnotation: "1"}
	maps.Copy(set.Annotations, annotations)
	set.Spec = clusterv1.MachineSetSpec{
		ClusterName: "demo", Selector: metav1.LabelSelector{MatchLabels: map[string]string{"pool": name}},
		Template: clusterv1.MachineTemplateSpec{Spec: builder.MachineSpec("demo", "RKE2ConfigTemplate", "workers", release)},
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(set)
	w.must(err)
	w.must(api.Apply(w.Context(), client.ApplyConfigurationFromUnstructured(&unstructured.Unstructured{Object: fields}),
		client.FieldOwner("capi-machinedeployment"), client.ForceOwnership))
}

func (w *world) set(name string) *clusterv1.MachineSet {
	set := &clusterv1.MachineSet{}
	w.must(api.Get(w.Context(), client.ObjectKey{Namespace: w.namespace, Name: name}, set))
	return set
}

// awaitAnnotations waits until the running controller has left exactly these annotations, beside Cluster API's own.
func (w *world) awaitAnnotations(name string, annotations map[string]string) {
	w.Helper()
	want := map[string]string{clusterv1.RevisionAnnotation: "1"}
	maps.Copy(want, annotations)
	w.Eventually(func() map[string]string { return w.set(name).Annotations }).Should(Equal(want), "MachineSet %s", name)
}

func (w *world) awaitSkipped(name, checks string) {
	w.Helper()
	w.awaitAnnotations(name, map[string]string{skipKey: checks, recordKey: checks})
}

func (w *world) awaitChecked(name string) {
	w.Helper()
	w.awaitAnnotations(name, nil)
}

// reconcile runs one more reconcile, after the caches have received all objects.
func (w *world) reconcile() ctrl.Result {
	w.Helper()
	machines, key := &clusterv1.MachineList{}, client.ObjectKeyFromObject(w.cluster)
	w.must(api.List(w.Context(), machines, client.InNamespace(w.namespace)))
	objects := []client.Object{w.cluster, w.cp}
	for i := range machines.Items {
		objects = append(objects, &machines.Items[i])
	}
	for _, o := range objects {
		w.Eventually(func() error {
			return errors.Join(w.r.Client.Get(w.Context(), client.ObjectKeyFromObject(o), o.DeepCopyObject().(client.Object)), written.Await(w.Context(), w.r.Client, o))
		}).Should(Succeed())
	}
	w.Eventually(func(g Gomega) {
		sets, err := w.r.Cached(key)
		g.Expect(err).NotTo(HaveOccurred())
		cached := map[string]string{}
		for _, set := range sets {
			cached[set.Name] = set.ResourceVersion
		}
		g.Expect(cached).To(Equal(w.resourceVersions()))
	}).Should(Succeed())
	result, err := w.r.Reconcile(w.Context(), ctrl.Request{NamespacedName: key})
	w.must(err)
	return result
}

func (w *world) resourceVersions() map[string]string {
	sets, out := &clusterv1.MachineSetList{}, map[string]string{}
	w.must(api.List(w.Context(), sets, client.InNamespace(w.namespace)))
	for _, set := range sets.Items {
		out[set.Name] = set.ResourceVersion
	}
	return out
}

// expectNoWrite fails if steps or a further reconcile change a MachineSet.
func (w *world) expectNoWrite(steps ...func()) {
	w.Helper()
	before := w.resourceVersions()
	for _, step := range steps {
		step()
	}
	w.reconcile()
	w.Expect(w.resourceVersions()).To(Equal(before), "a MachineSet was written")
}
