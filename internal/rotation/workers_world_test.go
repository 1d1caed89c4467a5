package rotation

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/events"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/clustertest"
)

// workerWorld is an adopted cluster in the step Workers. The test plays the planner and the hosts.
type workerWorld struct {
	*clustertest.World
	*WithT
	t       *testing.T
	ctx     context.Context
	s       *scope.Scope
	workers *Workers
	// stored is the record.
	stored record.Rotation
	now    time.Time
	events *events.FakeRecorder
	// lists counts the lists of all Nodes.
	lists int
	// answers replace the result Succeeded, by "NODE VERB". The empty answer is none.
	answers map[string]string
	// prepared contains the files of each Node's last Prepare, restarted the Nodes in order, and begun their tasks.
	prepared  map[string]map[string]string
	restarted []string
	begun     map[string]bool
	execs     *clustertest.Execs
}

// rotatedToken is the new token of a rotation. The Secret of the cluster has another one, as after a sync from Git.
const rotatedToken = "rotated"

func newWorkerWorld(t *testing.T, what model.RotationSubject) *workerWorld {
	w := &workerWorld{
		World: clustertest.New(t, 0), WithT: NewWithT(t), t: t, ctx: t.Context(), now: time.Unix(1800000000, 0), events: events.NewFakeRecorder(100),
		stored:  record.Rotation{ID: "id", What: what, Step: model.RotationWorkers},
		answers: map[string]string{}, prepared: map[string]map[string]string{}, begun: map[string]bool{}, execs: clustertest.ServeExecs(t),
	}
	after := func(err error, obj client.Object) error {
		if err != nil {
			return err
		}
		return w.After("write", obj)
	}
	w.Workload = fake.NewClientBuilder().WithScheme(w.Workload.Scheme()).WithObjects(clustertest.Node("n0")).
		WithIndex(&corev1.Pod{}, "spec.nodeName", func(o client.Object) []string { return []string{o.(*corev1.Pod).Spec.NodeName} }).
		WithInterceptorFuncs(interceptor.Funcs{
			Create: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.CreateOption) error {
				obj.SetUID(uuid.NewUUID())
				if err := w.Calls("create", obj); err != nil || slices.Contains(opts, client.CreateOption(client.DryRunAll)) {
					return err
				}
				return after(c.Create(ctx, obj, opts...), obj)
			},
			Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, p client.Patch, opts ...client.PatchOption) error {
				return after(c.Patch(ctx, obj, p, opts...), obj)
			},
			Delete: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
				return after(c.Delete(ctx, obj, opts...), obj)
			},
			List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
				if _, nodes := list.(*corev1.NodeList); nodes {
					w.lists++
				}
				return c.List(ctx, list, opts...)
			},
		}).Build()
	w.s = &scope.Scope{Cluster: w.Cluster, ControlPlane: w.ControlPlane, Operation: &record.Operation{Kind: record.Rotations, Name: "audit"}}
	w.ControlPlane.Annotations = map[string]string{controlplanev1.RotationAnnotation: "audit"}
	w.stored.ToToken = secrets.TokenHash(rotatedToken)
	w.AddSecret(secrets.KeptToken(w.stored.ToToken), map[string][]byte{secrets.ValueKey: []byte(rotatedToken)})
	w.startManager()
	return w
}

func (w *workerWorld) startManager() {
	w.workers = &Workers{Recorder: w.events, Changer: &restart.Changer{
		Client: w.Management, Live: w.Management, Clusters: workload.New(withExecs{w.Connections(), w.execs}), Now: func() time.Time { return w.now },
	}}
}

type withExecs struct {
	workload.Connections
	execs *clustertest.Execs
}

func (c withExecs) GetRESTConfig(context.Context, client.ObjectKey) (*rest.Config, error) {
	return c.execs.Config, nil
}

func (w *workerWorld) addNode(name string, changes ...func(*corev1.Node)) {
	node := builder.Node(name)
	node.Annotations = map[string]string{}
	node.Spec.ProviderID = "lab://" + name
	node.Status.NodeInfo.KubeletVersion = builder.Version
	node.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/rancher/mirrored-pause:3.6"}}}
	for _, change := range changes {
		change(node)
	}
	w.Create(w.Workload, node)
}

func (w *workerWorld) meta(name string) metav1.ObjectMeta { return builder.Meta(w.Cluster, name) }

// addConfig creates an RKE2Config, and returns a spec that references the config.
func (w *workerWorld) addConfig(name string) clusterv1.MachineSpec {
	config := &bootstrapv1.RKE2Config{ObjectMeta: w.meta(name)}
	config.Spec.AgentConfig.DataDir = "/data/" + name
	w.Create(w.Management, config)
	return clusterv1.MachineSpec{ClusterName: "c", Version: "v1.36.3+rke2r2", Bootstrap: clusterv1.Bootstrap{ConfigRef: builder.Ref("RKE2Config", name)}}
}

// addWorkers creates Machines and their Nodes.
func (w *workerWorld) addWorkers(names ...string) {
	for _, name := range names {
		m := &clusterv1.Machine{ObjectMeta: w.meta(name), Spec: w.addConfig(name)}
		m.Spec.ProviderID, m.Labels[clusterv1.MachineDeploymentNameLabel] = "lab://"+name, "md-"+name
		w.Create(w.Management, m)
		w.nameNode(name, name)
		w.addNode(name)
	}
}

func (w *workerWorld) addPool(name string, nodes ...string) {
	pool := &clusterv1.MachinePool{ObjectMeta: w.meta(name), Spec: clusterv1.MachinePoolSpec{ClusterName: "c", Replicas: new(int32(1))}}
	pool.Spec.Template.Spec = w.addConfig(name)
	pool.Spec.Template.Spec.Bootstrap.DataSecretName = &name
	for _, node := range nodes {
		pool.Status.NodeRefs = append(pool.Status.NodeRefs, corev1.ObjectReference{Name: node})
		w.addNode(node)
	}
	w.Create(w.Management, pool)
}

func (w *workerWorld) machine(name string) *clusterv1.Machine {
	m := &clusterv1.Machine{}
	w.Expect(w.Management.Get(w.ctx, client.ObjectKey{Namespace: clustertest.Namespace, Name: name}, m)).To(Succeed())
	return m
}

func (w *workerWorld) annotate(machine, key, value string) {
	m := w.machine(machine)
	metav1.SetMetaDataAnnotation(&m.ObjectMeta, key, value)
	w.Expect(w.Management.Update(w.ctx, m)).To(Succeed())
}

func (w *workerWorld) node(name string) *corev1.Node {
	node := &corev1.Node{}
	w.Expect(w.Workload.Get(w.ctx, client.ObjectKey{Name: name}, node)).To(Succeed())
	return node
}

func (w *workerWorld) setReady(name string, status corev1.ConditionStatus) {
	node := w.node(name)
	node.Status.Conditions[0].Status = status
	w.Expect(w.Workload.Status().Update(w.ctx, node)).To(Succeed())
}

func (w *workerWorld) skip(name string) {
	node := w.node(name)
	metav1.SetMetaDataAnnotation(&node.ObjectMeta, controlplanev1.SkipRotationAnnotation, "")
	w.Expect(w.Workload.Update(w.ctx, node)).To(Succeed())
}

func (w *workerWorld) pods() []corev1.Pod {
	list := &corev1.PodList{}
	w.Expect(w.Workload.List(w.ctx, list)).To(Succeed())
	return list.Items
}

// hostsWork ends the tasks that have an answer. As on a host, a Switch runs once for each ID.
func (w *workerWorld) hostsWork() {
	for _, pod := range w.pods() {
		parts, node := strings.Split(pod.Name, "-"), pod.Spec.NodeName
		verb, id := parts[1], parts[2]
		if !clustertest.Admit(w.t, w.Workload, &pod) {
			continue
		}
		if pod.Status.Phase == corev1.PodSucceeded || (verb == "prepare" && !w.receive(&pod)) {
			continue
		}
		if verb == "switch" && !w.begun[id] {
			w.begun[id], w.restarted = true, append(w.restarted, node)
		}
		answer, replaced := w.answers[node+" "+verb]
		switch {
		case replaced && answer == "":
			pod.Status.Phase = corev1.PodRunning
			w.Expect(w.Workload.Status().Update(w.ctx, &pod)).To(Succeed())
			continue
		case verb == "read" && !w.begun[id]:
			answer = "Canceled\nThe switch has not begun."
		case !replaced:
			answer = "Succeeded"
		}
		ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: answer}}
		pod.Status = corev1.PodStatus{Phase: corev1.PodSucceeded, ContainerStatuses: []corev1.ContainerStatus{{State: ended}}}
		w.Expect(w.Workload.Status().Update(w.ctx, &pod)).To(Succeed())
	}
}

// receive unpacks the Secret or the input of a Prepare. Without both, the pod waits, and the result is false.
func (w *workerWorld) receive(pod *corev1.Pod) bool {
	secret := &corev1.Secret{}
	var packed io.Reader
	switch inputs := w.execs.Inputs(pod.Name); {
	case w.Workload.Get(w.ctx, client.ObjectKeyFromObject(pod), secret) == nil:
		packed = bytes.NewReader(secret.Data["task.tar.gz"])
	case len(inputs) > 0:
		packed = base64.NewDecoder(base64.StdEncoding, strings.NewReader(inputs[0]))
	case slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Secret != nil }):
		return false
	default:
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
		w.Expect(w.Workload.Status().Update(w.ctx, pod)).To(Succeed())
		return false
	}
	unzipped, err := gzip.NewReader(packed)
	w.Expect(err).NotTo(HaveOccurred())
	files, archive := map[string]string{}, tar.NewReader(unzipped)
	for header, err := archive.Next(); err == nil; header, err = archive.Next() {
		content, _ := io.ReadAll(archive)
		if !strings.Contains(header.Name, ".") {
			files[header.Name] = strings.TrimSpace(string(content))
		}
	}
	w.Expect(secret.Name != "" && files["token"] != "").To(BeFalse(), "a token has passed through etcd")
	w.prepared[pod.Spec.NodeName] = files
	return true
}

// reconcile is one reconcile of the control plane, a second after the last.
func (w *workerWorld) reconcile() (model.Fact[model.RotatingWorkers], error) {
	w.now = w.now.Add(time.Second)
	w.hostsWork()
	r := w.stored
	save := func() error {
		w.stored = r
		return w.After("save", nil)
	}
	if err := w.workers.Drive(w.ctx, w.s, &r, save); err != nil {
		return model.Fact[model.RotatingWorkers]{}, err
	}
	seen := w.workers.Observe(w.ctx, w.s, &r)
	if v := seen.Value; !v.Busy && v.Problem == "" && v.Left > 0 {
		return seen, w.workers.Restart(w.ctx, w.s, &r, v.Node, save)
	}
	return seen, nil
}

// run reconciles often enough for a few workers, and returns the last observation.
func (w *workerWorld) run() (seen model.Fact[model.RotatingWorkers]) {
	for range 12 {
		var err error
		seen, err = w.reconcile()
		w.ExpectWithOffset(1, err).NotTo(HaveOccurred())
		w.ExpectWithOffset(1, seen.Known).To(BeTrue(), seen.Reason)
	}
	return seen
}

// completes expects the end of the step after these restarts, and that nothing is left.
func (w *workerWorld) completes(restarted ...string) {
	w.ExpectWithOffset(1, w.run().Value).To(BeZero())
	w.ExpectWithOffset(1, w.restarted).To(Equal(restarted))
	w.ExpectWithOffset(1, w.pods()).To(BeEmpty())
	machines := &clusterv1.MachineList{}
	w.Expect(w.Management.List(w.ctx, machines)).To(Succeed())
	for _, m := range machines.Items {
		w.ExpectWithOffset(1, m.Annotations).NotTo(Or(HaveKey(controlplanev1.RotationAnnotation), ContainElement(restartsMark)))
	}
}
