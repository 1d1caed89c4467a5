package extension_test

import (
	"os"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/builder"
)

const (
	oldRelease   = "v1.35.5+rke2r1"
	patchRelease = "v1.35.6+rke2r1"
	minorRelease = "v1.36.3+rke2r1"
)

// revision is a MachineSet. The bootstrap template has the name of the set.
type revision struct {
	name, version string
	config        bootstrapv1.RKE2ConfigSpec
}

var (
	first   = revision{name: "first", version: oldRelease}
	patched = revision{name: "patched", version: patchRelease}
	minor   = revision{name: "minor", version: minorRelease}
)

// world is a namespace with the cluster demo, its server, and the MachineDeployment md with the Machine worker. The Node
// of the worker has the name of the namespace. The test plays Cluster API and the kubelet.
type world struct {
	*testing.T
	*WithT
	namespace string
	// manager is the address that hooks are sent to.
	manager string
}

func machineSpec(configKind, config, version string) clusterv1.MachineSpec {
	spec := builder.MachineSpec("demo", configKind, config, version)
	spec.InfrastructureRef.Name = "small"
	return spec
}

func ownedBySet(name string) []metav1.OwnerReference {
	return builder.ControlledBy(&clusterv1.MachineSet{ObjectMeta: metav1.ObjectMeta{Name: name, UID: "set"}})
}

// newWorld returns a world whose control plane has the mode.
func newWorld(t *testing.T, mode controlplanev1.InPlaceMode) *world {
	w := &world{T: t, WithT: NewWithT(t), manager: leader, namespace: apiserver.Namespace(t, api)}
	cluster := builder.Cluster(w.namespace, "demo", "demo")
	cluster.ObjectMeta = w.meta("demo")
	cluster.Spec.ControlPlaneEndpoint = clusterv1.APIEndpoint{Host: "192.0.2.1", Port: 6443}
	w.create(cluster)
	cp := builder.ControlPlane(cluster, "TestMachineTemplate", "small")
	cp.OwnerReferences = nil
	cp.Spec.Version = minorRelease
	cp.Spec.Rollout.InPlace.Mode = mode
	w.create(cp)
	cpMachine := builder.Server(cluster, cp, "server")
	cpMachine.Spec = machineSpec("RKE2Config", "server", minorRelease)
	w.create(cpMachine)
	w.create(&clusterv1.MachineDeployment{ObjectMeta: w.meta("md"), Spec: clusterv1.MachineDeploymentSpec{
		ClusterName: "demo", Selector: metav1.LabelSelector{MatchLabels: map[string]string{"a": "b"}},
		Template: clusterv1.MachineTemplateSpec{Spec: machineSpec("RKE2ConfigTemplate", first.name, first.version)},
	}})
	w.addWorker("worker")

	admin := &clientcmdapi.AuthInfo{ClientCertificateData: server.Config.CertData, ClientKeyData: server.Config.KeyData}
	kubeconfig, err := os.ReadFile(apiserver.Kubeconfig(t, server.Config, admin))
	w.must(err)
	w.create(&corev1.Secret{ObjectMeta: w.meta("demo-kubeconfig"), Data: map[string][]byte{"value": kubeconfig}})
	w.create(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: w.namespace}})
	w.create(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: w.namespace + "-server"}})
	w.kubeletReports(oldRelease, corev1.ConditionTrue)
	return w
}

func (w *world) addWorker(name string) {
	config := &bootstrapv1.RKE2Config{ObjectMeta: w.meta(name)}
	config.Annotations = map[string]string{clusterv1.TemplateClonedFromNameAnnotation: first.name}
	w.create(config)
	m := &clusterv1.Machine{ObjectMeta: w.meta(name), Spec: machineSpec("RKE2Config", name, first.version)}
	m.Labels[clusterv1.MachineDeploymentNameLabel], m.OwnerReferences = "md", ownedBySet(first.name)
	w.create(m)
	m.Status.NodeRef.Name = w.namespace
	w.must(api.Status().Update(w.Context(), m))
}

func (w *world) must(err error) {
	w.Helper()
	w.Expect(err).NotTo(HaveOccurred())
}

func (w *world) meta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: w.namespace, Name: name, Labels: map[string]string{clusterv1.ClusterNameLabel: "demo"}}
}

func (w *world) create(obj client.Object) {
	w.Helper()
	w.must(api.Create(w.Context(), obj))
}

type object[T any] interface {
	*T
	client.Object
}

func get[T any, P object[T]](w *world, name string) P {
	w.Helper()
	obj := P(new(T))
	w.must(api.Get(w.Context(), client.ObjectKey{Namespace: w.namespace, Name: name}, obj))
	return obj
}

func edit[T any, P object[T]](w *world, name string, change func(P)) {
	w.Helper()
	before, obj := get[T, P](w, name), P(new(T))
	*obj = *before.DeepCopyObject().(P)
	if obj.GetAnnotations() == nil {
		obj.SetAnnotations(map[string]string{})
	}
	change(obj)
	w.must(api.Patch(w.Context(), obj, client.MergeFrom(before)))
}

func (w *world) machine() *clusterv1.Machine { return get[clusterv1.Machine](w, "worker") }
func (w *world) node() *corev1.Node          { return get[corev1.Node](w, w.namespace) }

func (w *world) exists(name string, obj client.Object) bool {
	err := api.Get(w.Context(), client.ObjectKey{Namespace: w.namespace, Name: name}, obj)
	w.must(client.IgnoreNotFound(err))
	return err == nil
}

func (w *world) setMode(mode string) {
	edit(w, "md", func(md *clusterv1.MachineDeployment) { md.Annotations[controlplanev1.InPlaceAnnotation] = mode })
}

func (w *world) kubeletReports(version string, ready corev1.ConditionStatus) {
	node := w.node()
	node.Status.NodeInfo.KubeletVersion = version
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}
	node.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/rancher/mirrored-pause:3.6"}}}
	w.must(api.Status().Update(w.Context(), node))
}

// tasks returns the pods of the worker's tasks.
func (w *world) tasks() []corev1.Pod {
	list := &corev1.PodList{}
	w.must(api.List(w.Context(), list, client.InNamespace(metav1.NamespaceSystem), client.MatchingFields{"spec.nodeName": w.namespace}))
	return list.Items
}

// hostReports ends the only task, which must have the verb.
func (w *world) hostReports(verb, result string) {
	w.Helper()
	pods := w.tasks()
	w.Expect(pods).To(ConsistOf(HaveField("Name", HavePrefix("drover-"+verb))))
	pods[0].Status.Phase = corev1.PodSucceeded
	pods[0].Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: pods[0].Spec.Containers[0].Name, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: result}},
	}}
	w.must(api.Status().Update(w.Context(), &pods[0]))
}

// hasEvent waits for an event of the MachineDeployment.
func (w *world) hasEvent(reason, note string) {
	w.Helper()
	w.Eventually(func() ([]eventsv1.Event, error) {
		list := &eventsv1.EventList{}
		err := api.List(w.Context(), list, client.InNamespace(w.namespace))
		return list.Items, err
	}, patience).Should(ContainElement(And(
		HaveField("Regarding.Kind", "MachineDeployment"), HaveField("Reason", reason), HaveField("Note", ContainSubstring(note)))))
}

// hasNoMarks checks that nothing of a change is left.
func (w *world) hasNoMarks() {
	w.Helper()
	w.Expect(w.machine().Annotations).NotTo(Or(HaveKey(controlplanev1.ChangeAnnotation), HaveKey(clusterv1.MachineSkipRemediationAnnotation)))
	w.Expect(w.node().Spec.Unschedulable).To(BeFalse())
	w.Expect(w.tasks()).To(BeEmpty())
}
