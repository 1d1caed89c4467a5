package operate

import (
	"context"
	"errors"
	"io"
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
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/builder"
)

const (
	current  = "v1.36.3+rke2r1"
	previous = "v1.35.7+rke2r1"
)

var (
	admin *rest.Config
	api   client.Client
	taken = metav1.Date(2026, 1, 1, 21, 4, 5, 0, time.UTC)
	later = metav1.NewTime(taken.Add(time.Minute))
)

func TestMain(m *testing.M) {
	log.SetLogger(logr.Discard())
	SetDefaultEventuallyTimeout(2 * time.Minute)
	os.Exit(apiserver.Main(m, apiserver.Options{Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI}}, func(_ context.Context, s *apiserver.Server) error {
		scheme, err := apiserver.Scheme()
		if err == nil {
			admin = s.Config
			api, err = s.Client(scheme)
		}
		return err
	}))
}

// world is the Cluster prod in a namespace of its own, and one run of a command. The test
// acts as the user and as the controller.
type world struct {
	*WithT
	t        *testing.T
	cluster  *clusterv1.Cluster
	cp       *controlplanev1.RKE2ControlPlane
	operator *Operator
	// interrupt is Ctrl-C.
	interrupt context.CancelFunc
	keyboard  *io.PipeWriter
	result    chan error
	// before may change the world before a request of the command, or fail the request.
	before atomic.Pointer[func(*http.Request) error]

	mu      sync.Mutex
	screen  strings.Builder
	created int
}

func newWorld(t *testing.T) *world {
	w := &world{WithT: NewWithT(t), t: t, result: make(chan error, 1)}
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "shop-"}}
	w.create(namespace)
	w.cluster = builder.Cluster(namespace.Name, "prod", "prod-cp")
	w.create(w.cluster)
	w.cp = builder.UnownedControlPlane(w.cluster, "Host", "h")
	w.cp.OwnerReferences = builder.OwnedBy(w.cluster)
	w.cp.Spec.Version = current
	w.cp.Spec.Replicas = ptr.To[int32](3)
	w.cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Endpoint: "s3.example.com"}
	w.create(w.cp)
	for _, m := range []*clusterv1.Machine{builder.Server(w.cluster, w.cp, "cp-b"), builder.Server(w.cluster, w.cp, "cp-a"), builder.Worker(w.cluster, "worker")} {
		m.Spec = clusterv1.MachineSpec{ClusterName: "prod", InfrastructureRef: builder.Ref("Host", "h"), Bootstrap: clusterv1.Bootstrap{DataSecretName: new(m.Name)}}
		w.create(m)
	}
	config := rest.CopyConfig(admin)
	config.QPS, config.UserAgent = -1, "kubectl-drover"
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return transport{w, next} })
	terminal, keyboard := io.Pipe()
	t.Cleanup(func() { _ = keyboard.Close() })
	o, err := New(config, client.ObjectKeyFromObject(w.cluster), NewConsole(terminal, w))
	w.Expect(err).NotTo(HaveOccurred())
	o.pause = 10 * time.Millisecond
	w.operator, w.keyboard = o, keyboard
	return w
}

type transport struct {
	w    *world
	next http.RoundTripper
}

func (t transport) RoundTrip(req *http.Request) (*http.Response, error) {
	if before := t.w.before.Load(); before != nil {
		if err := (*before)(req); err != nil {
			return nil, err
		}
	}
	if req.Method == http.MethodPost {
		t.w.mu.Lock()
		t.w.created++
		t.w.mu.Unlock()
	}
	return t.next.RoundTrip(req)
}

func (w *world) intercept(before func(*http.Request) error) { w.before.Store(&before) }

func (w *world) disconnect() {
	w.intercept(func(*http.Request) error { return errors.New("no route") })
}

func (w *world) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.screen.Write(b)
}

func (w *world) output() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.screen.String()
}

// creations returns the number of objects that the command has tried to create.
func (w *world) creations() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.created
}

func (w *world) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: w.cluster.Namespace, Name: name}
}

func (w *world) create(obj client.Object) { w.Expect(api.Create(w.t.Context(), obj)).To(Succeed()) }

func (w *world) update(obj client.Object) { w.Expect(api.Update(w.t.Context(), obj)).To(Succeed()) }

func (w *world) delete(obj client.Object) { w.Expect(api.Delete(w.t.Context(), obj)).To(Succeed()) }

func (w *world) run(command func(context.Context) error) {
	ctx, cancel := context.WithCancel(w.t.Context())
	w.interrupt = cancel
	go func() { w.result <- command(ctx) }()
}

func (w *world) restore(options RestoreOptions) {
	options.Wait = true
	w.run(func(ctx context.Context) error { return w.operator.Restore(ctx, options) })
}

// end returns the result of the command.
func (w *world) end() (err error) {
	w.t.Helper()
	w.Eventually(func() int { return len(w.result) }).Should(Equal(1), w.output)
	return <-w.result
}

func (w *world) fails(parts ...string) {
	w.t.Helper()
	err := w.end()
	for _, part := range parts {
		w.Expect(err).To(MatchError(ContainSubstring(part)))
	}
}

func (w *world) shows(text string) {
	w.t.Helper()
	w.Eventually(w.output).Should(ContainSubstring(text))
}

func (w *world) answer(question, answer string) {
	w.t.Helper()
	w.shows(question)
	_, err := io.WriteString(w.keyboard, answer+"\n")
	w.Expect(err).NotTo(HaveOccurred())
}

func (w *world) restores() []controlplanev1.RKE2Restore {
	list := &controlplanev1.RKE2RestoreList{}
	w.Expect(api.List(w.t.Context(), list, client.InNamespace(w.cluster.Namespace))).To(Succeed())
	return list.Items
}

// next returns the new dry run or restore of the command.
func (w *world) next(dryRun bool) (found *controlplanev1.RKE2Restore) {
	w.t.Helper()
	w.Eventually(func() bool {
		for _, r := range w.restores() {
			if r.Spec.VerifyOnly == dryRun && !conditions.Has(&r, controlplanev1.RestoreCompletedCondition) {
				found = &r
			}
		}
		return found != nil || len(w.result) > 0
	}).Should(BeTrue())
	if found == nil {
		w.t.Fatalf("the command has ended: %v\n%s", <-w.result, w.output())
	}
	return found
}

// data returns what a verification finds by default.
func data() controlplanev1.RestoredSnapshot {
	return controlplanev1.RestoredSnapshot{TakenAt: taken, SizeBytes: 48 << 20, Revision: 90210, Version: current}
}

// report stores the status of verified data.
func (w *world) report(r *controlplanev1.RKE2Restore, found controlplanev1.RestoredSnapshot, reason, message string) {
	status := metav1.ConditionFalse
	if reason == controlplanev1.RestoreCompletedReason || reason == controlplanev1.RestoreDrillPassedReason {
		status = metav1.ConditionTrue
	}
	r.Status.Snapshot = found
	if !conditions.Has(r, controlplanev1.SnapshotVerifiedCondition) {
		conditions.Set(r, metav1.Condition{Type: controlplanev1.SnapshotVerifiedCondition, Status: metav1.ConditionTrue, Reason: controlplanev1.SnapshotVerifiedReason})
	}
	conditions.Set(r, metav1.Condition{Type: controlplanev1.RestoreCompletedCondition, Status: status, Reason: reason, Message: message})
	w.Expect(api.Status().Update(w.t.Context(), r)).To(Succeed())
}

func (w *world) pass(found controlplanev1.RestoredSnapshot) {
	w.t.Helper()
	w.report(w.next(true), found, controlplanev1.RestoreDrillPassedReason, "")
}

// confirmed returns the restore of a file after the dry run and the confirmation.
func (w *world) confirmed() *controlplanev1.RKE2Restore {
	w.t.Helper()
	w.restore(RestoreOptions{File: "nightly", Yes: true})
	w.pass(data())
	r := w.next(false)
	w.shows("Created RKE2Restore")
	return r
}

// start marks a restore as started in the control plane.
func (w *world) start(name string) {
	w.cp.Annotations = map[string]string{controlplanev1.RestoreAnnotation: name}
	w.update(w.cp)
}

// onlyDryRun expects that the command has created one object, and has deleted the object.
func (w *world) onlyDryRun() {
	w.t.Helper()
	w.Expect(w.creations()).To(Equal(1))
	w.Expect(w.restores()).To(BeEmpty())
}
