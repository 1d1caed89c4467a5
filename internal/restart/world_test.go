package restart_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/clustertest"
)

// api is the workload cluster. Evictions and admission need a real API server.
var (
	api       client.WithWatch
	apiConfig *rest.Config
)

func TestMain(m *testing.M) {
	os.Exit(apiserver.Main(m, apiserver.Options{}, func(_ context.Context, s *apiserver.Server) error {
		apiConfig = s.Config
		scheme, err := apiserver.Scheme()
		if err == nil {
			api, err = client.NewWithWatch(s.Config, client.Options{Scheme: scheme})
		}
		return err
	}))
}

const (
	patch = "v1.36.3+rke2r2"
	minor = "v1.37.0+rke2r1"
)

var errCrash = errors.New("the manager has crashed")

// world is a control plane with one server, m0. The test plays the kubelet of its Node.
type world struct {
	*clustertest.World
	t       *testing.T
	g       Gomega
	changer *restart.Changer
	node    string
	now     time.Time
	// created counts the task pods by verb.
	created map[string]int
	// rotation is the rotation in progress, nil for none.
	rotation *record.Rotation
	// operation is that of each Subject.
	operation         *record.Operation
	secretsUnreadable bool
	execs             *clustertest.Execs
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{World: clustertest.New(t, 0), t: t, g: NewWithT(t), now: time.Unix(1800000000, 0), created: map[string]int{}, execs: clustertest.ServeExecs(t)}
	m := w.AddServer(0)
	w.node = w.addNode()
	m.Status.NodeRef.Name = w.node
	w.g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
	w.pod("kube-apiserver", func(p *corev1.Pod) { p.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "1"} })
	w.changer = &restart.Changer{Client: w.Management, Live: w.Management, Clusters: workload.New(w), Now: func() time.Time { return w.now }}
	return w
}

// GetUncachedClient returns a client whose writes call w.After.
func (w *world) GetUncachedClient(context.Context, client.ObjectKey) (client.Client, error) {
	after := func(err error, obj client.Object) error {
		if err != nil {
			return err
		}
		return w.After("write", obj)
	}
	return interceptor.NewClient(api, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if w.secretsUnreadable && list.GetObjectKind().GroupVersionKind().Kind == "SecretList" {
				return errors.New("no matching key was found")
			}
			return c.List(ctx, list, opts...)
		},
		Create: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.CreateOption) error {
			err := c.Create(ctx, obj, opts...)
			if len((&client.CreateOptions{}).ApplyOptions(opts).DryRun) > 0 {
				return err
			}
			if _, pod := obj.(*corev1.Pod); pod && err == nil {
				w.created[strings.Split(obj.GetName(), "-")[1]]++
			}
			return after(err, obj)
		},
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, p client.Patch, opts ...client.PatchOption) error {
			return after(c.Patch(ctx, obj, p, opts...), obj)
		},
		Delete: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
			return after(c.Delete(ctx, obj, opts...), obj)
		},
	}), nil
}

func (*world) GetRESTConfig(context.Context, client.ObjectKey) (*rest.Config, error) {
	return apiConfig, nil
}

func (w *world) addNode() string {
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{GenerateName: "n-"}}
	node.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/rancher/mirrored-pause:3.6"}}}
	node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: "127.0.0.1"}}
	node.Status.DaemonEndpoints.KubeletEndpoint.Port = w.execs.Port
	w.Create(api, node)
	w.t.Cleanup(func() { _ = api.Delete(context.WithoutCancel(w.t.Context()), node) })
	return node.Name
}

// pod creates a running pod on the Node.
func (w *world) pod(name string, changes ...func(*corev1.Pod)) *corev1.Pod {
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: name + "-" + w.node},
		Spec:       corev1.PodSpec{NodeName: w.node, Containers: []corev1.Container{{Name: "c", Image: name}}},
	}
	for _, change := range changes {
		change(pod)
	}
	w.Create(api, pod)
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}}
	w.g.Expect(api.Status().Update(w.t.Context(), pod)).To(Succeed())
	return pod
}

func (w *world) subject() *restart.Subject {
	s := w.Scope()
	s.Operation = w.operation
	return restart.Server(s, "m0")
}

func (w *world) machine() *clusterv1.Machine { return w.subject().Machine }

func (w *world) record() restart.ChangeRecord {
	r, _ := restart.RecordOf(w.machine())
	return r
}

func (w *world) states() (from, to desired.State) {
	s := w.Scope()
	if w.rotation != nil {
		s.Operation = &record.Operation{Kind: record.Rotations, Record: &record.Record{Kind: record.Rotations, Phase: record.Started, Rotation: w.rotation}}
	}
	return restart.States(s, s.Machines["m0"], w.now)
}

func (w *world) desire(change func(*controlplanev1.RKE2ControlPlaneSpec)) {
	cp := w.subject().ControlPlane
	change(&cp.Spec)
	w.g.Expect(w.Management.Update(w.t.Context(), cp)).To(Succeed())
}

func (w *world) editMachine(change func(*clusterv1.Machine)) {
	m := w.machine()
	change(m)
	w.g.Expect(w.Management.Update(w.t.Context(), m)).To(Succeed())
}

func (w *world) getNode() *corev1.Node {
	node := &corev1.Node{}
	w.g.Expect(api.Get(w.t.Context(), client.ObjectKey{Name: w.node}, node)).To(Succeed())
	return node
}

func (w *world) editNode(change func(*corev1.Node)) {
	node := w.getNode()
	change(node)
	w.g.Expect(api.Update(w.t.Context(), node)).To(Succeed())
}

// tasks returns the task pods of the Node.
func (w *world) tasks() []corev1.Pod {
	list := &corev1.PodList{}
	w.g.Expect(api.List(w.t.Context(), list, client.InNamespace(metav1.NamespaceSystem), client.MatchingFields{"spec.nodeName": w.node})).To(Succeed())
	return list.Items
}

// report ends all task pods that the kubelet lets run with a result. A pod ends only once.
func (w *world) report(result string) {
	for _, pod := range w.tasks() {
		if pod.Status.Phase == corev1.PodSucceeded || !clustertest.Admit(w.t, api, &pod) {
			continue
		}
		ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: result}}
		pod.Status = corev1.PodStatus{Phase: corev1.PodSucceeded, ContainerStatuses: []corev1.ContainerStatus{{Name: "task", State: ended}}}
		w.g.Expect(api.Status().Update(w.t.Context(), &pod)).To(Succeed())
	}
}

func (w *world) follow() restart.ChangeRecord {
	w.t.Helper()
	w.g.Expect(w.changer.Follow(w.t.Context(), w.subject())).To(Succeed())
	return w.record()
}

func (w *world) prepare() error {
	from, to := w.states()
	return w.changer.Prepare(w.t.Context(), w.subject(), from, to)
}

func (w *world) restart() error {
	_, to := w.states()
	return w.changer.Switch(w.t.Context(), w.subject(), to)
}

func (w *world) end(outcome model.Outcome) error {
	return w.changer.End(w.t.Context(), w.subject(), outcome)
}

// announce brings a change to a version to StepAnnounce.
func (w *world) announce(version string) {
	w.t.Helper()
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Version = version })
	w.g.Expect(w.prepare()).To(Succeed())
	w.report("Succeeded")
	w.g.Expect(w.follow().State).To(Equal(model.ChangeSucceeded))
	w.g.Expect(w.changer.Announce(w.t.Context(), w.subject())).To(Succeed())
}

// drain brings a minor upgrade to StepDrain.
func (w *world) drain() {
	w.t.Helper()
	w.announce(minor)
	w.g.Expect(w.record().NeedsDrain).To(BeTrue())
	w.g.Expect(w.changer.Drain(w.t.Context(), w.subject())).To(Succeed())
}

func (w *world) terminates(pod *corev1.Pod) bool {
	w.g.Expect(api.Get(w.t.Context(), client.ObjectKeyFromObject(pod), pod)).To(Succeed())
	return !pod.DeletionTimestamp.IsZero()
}

func (w *world) remove(pod *corev1.Pod) {
	w.g.Expect(api.Delete(w.t.Context(), pod, &client.DeleteOptions{GracePeriodSeconds: ptr.To[int64](0)})).To(Succeed())
}
