package takeover_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/caprke2"
)

const (
	infraGroup = "infrastructure.cluster.x-k8s.io"
	patience   = 5 * time.Minute
)

// kinds are the kinds of everything a cluster consists of.
var kinds = []schema.GroupVersionKind{
	clusterv1.GroupVersion.WithKind("Cluster"),
	controlplanev1.GroupVersion.WithKind("RKE2ControlPlane"),
	clusterv1.GroupVersion.WithKind("Machine"),
	bootstrapv1.GroupVersion.WithKind("RKE2Config"),
	{Group: infraGroup, Version: "v1", Kind: "TestMachine"},
	{Group: infraGroup, Version: "v1", Kind: "TestMachineTemplate"},
	corev1.SchemeGroupVersion.WithKind("Secret"),
	corev1.SchemeGroupVersion.WithKind("ConfigMap"),
}

// world is a namespace for one cluster called demo.
type world struct {
	*testing.T
	*WithT
	ctx       context.Context
	namespace string
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{T: t, WithT: NewWithT(t), ctx: t.Context(), namespace: apiserver.Namespace(t, api)}
	seen.show(w.namespace, working)
	return w
}

func (w *world) meta(name string, labels map[string]string, owners ...metav1.OwnerReference) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: w.namespace, Name: name, Labels: labels, OwnerReferences: owners}
}

func (w *world) put(obj client.Object) {
	w.Helper()
	w.Expect(api.Create(w.ctx, obj)).To(Succeed(), obj.GetName())
}

// setStatus writes the status that set sets. The write is a patch, because Drover already reports a pause.
func (w *world) setStatus(obj client.Object, set func()) {
	w.Helper()
	before := obj.DeepCopyObject().(client.Object)
	set()
	w.Expect(api.Status().Patch(w.ctx, obj, client.MergeFrom(before), caprke2.Manager)).To(Succeed(), obj.GetName())
}

// cluster creates a Cluster that runs.
func (w *world) cluster(paused *bool) *clusterv1.Cluster {
	w.Helper()
	cluster := builder.Cluster(w.namespace, "demo", "demo-cp")
	cluster.Spec.Paused = paused
	cluster.Spec.ClusterNetwork.ServiceDomain = "example.internal"
	cluster.Spec.ControlPlaneEndpoint = clusterv1.APIEndpoint{Host: "10.0.0.1", Port: 6443}
	cluster.Spec.InfrastructureRef = builder.Ref("TestCluster", "demo")
	w.put(cluster)
	w.setStatus(cluster, func() {
		cluster.Status.Initialization.InfrastructureProvisioned = ptr.To(true)
		cluster.Status.Initialization.ControlPlaneInitialized = ptr.To(true)
	})
	return cluster
}

// pause sets or drops spec.paused of the Cluster.
func (w *world) pause(paused *bool) {
	w.Helper()
	before := &clusterv1.Cluster{}
	w.get("demo", before)
	after := before.DeepCopy()
	after.Spec.Paused = paused
	w.Expect(api.Patch(w.ctx, after, client.MergeFrom(before))).To(Succeed())
}

func (w *world) clusterRef(controller *bool) metav1.OwnerReference {
	w.Helper()
	cluster := &clusterv1.Cluster{}
	w.get("demo", cluster)
	return metav1.OwnerReference{
		APIVersion: clusterv1.GroupVersion.String(), Kind: "Cluster", Name: "demo", UID: cluster.UID,
		Controller: controller, BlockOwnerDeletion: controller,
	}
}

func (w *world) get(name string, obj client.Object) {
	w.Helper()
	w.Expect(api.Get(w.ctx, client.ObjectKey{Namespace: w.namespace, Name: name}, obj)).To(Succeed(), name)
}

func (w *world) readControlPlane() *controlplanev1.RKE2ControlPlane {
	w.Helper()
	cp := &controlplanev1.RKE2ControlPlane{}
	w.get("demo-cp", cp)
	return cp
}

// change updates the control plane.
func (w *world) change(f func(*controlplanev1.RKE2ControlPlane)) {
	w.Helper()
	before := w.readControlPlane()
	after := before.DeepCopy()
	f(after)
	w.Expect(api.Patch(w.ctx, after, client.MergeFrom(before))).To(Succeed())
}

func (w *world) machines() []clusterv1.Machine {
	w.Helper()
	list := &clusterv1.MachineList{}
	w.Expect(api.List(w.ctx, list, client.InNamespace(w.namespace))).To(Succeed())
	return list.Items
}

// objects are all objects of the cluster by kind and name.
func (w *world) objects() map[string]*unstructured.Unstructured {
	w.Helper()
	out := map[string]*unstructured.Unstructured{}
	for _, kind := range kinds {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind)
		w.Expect(api.List(w.ctx, list, client.InNamespace(w.namespace))).To(Succeed())
		for i := range list.Items {
			if list.Items[i].GetName() != "kube-root-ca.crt" {
				out[kind.Kind+"/"+list.Items[i].GetName()] = &list.Items[i]
			}
		}
	}
	return out
}

// resync reconciles all objects until nothing changes, and then three more times, in which nothing may change.
func (w *world) resync() {
	w.Helper()
	objects := func() (all []client.Object) {
		for _, object := range w.objects() {
			all = append(all, object)
		}
		return all
	}
	apiserver.ExpectQuiet(w.T, servers.Client, objects, func() {
		request := func(name string) ctrl.Request {
			return ctrl.Request{NamespacedName: client.ObjectKey{Namespace: w.namespace, Name: name}}
		}
		for _, reconcile := range []reconcile.Func{servers.ReconcileUpkeep, servers.Reconcile} {
			_, err := reconcile(w.ctx, request("demo-cp"))
			w.Expect(err).NotTo(HaveOccurred())
		}
		for key := range w.objects() {
			if name, config := strings.CutPrefix(key, "RKE2Config/"); config {
				_, err := configs.Reconcile(w.ctx, request(name))
				w.Expect(err).NotTo(HaveOccurred())
			}
		}
	})
}

func template(namespace string, owner metav1.OwnerReference) *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"template": map[string]any{"spec": map[string]any{"size": "small"}}}}}
	u.SetAPIVersion(infraGroup + "/v1")
	u.SetKind("TestMachineTemplate")
	u.SetNamespace(namespace)
	u.SetName("small")
	u.SetOwnerReferences([]metav1.OwnerReference{owner})
	return u
}

func asJSON(t *testing.T, v any) string {
	t.Helper()
	b, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
