package harness

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	infrav1 "github.com/drover-project/drover/lab/api/v1beta2"
)

// ExecCondition is the condition of a LabMachine with the result of the bootstrap script.
const ExecCondition = "BootstrapExecSucceeded"

// HoldAnnotation holds the rollout of a control plane.
const HoldAnnotation = "rke2.controlplane.cluster.x-k8s.io/hold-rollout"

// HeldHook holds a drained Machine until the scenario is ready for the next step.
const HeldHook = clusterv1.PreTerminateDeleteHookAnnotationPrefix + "/scenario"

// OurHook is the pre-terminate hook that the control plane provider keeps on each of its machines.
const OurHook = "pre-terminate.delete.hook.machine.cluster.x-k8s.io/rke2-cleanup"

// Namespace contains the objects of scenarios, in management clusters and in workload clusters.
const Namespace = "default"

// Scheme has the types of Kubernetes, Cluster API and Drover.
var Scheme = func() *runtime.Scheme {
	s := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, clusterv1.AddToScheme, bootstrapv1.AddToScheme, controlplanev1.AddToScheme} {
		if err := add(s); err != nil {
			panic(err) // the same types registered twice: a fault of the build
		}
	}
	return s
}()

// The kinds of the objects of a cluster.
var (
	ClusterKind           = clusterv1.GroupVersion.WithKind("Cluster")
	ClusterClassKind      = clusterv1.GroupVersion.WithKind("ClusterClass")
	MachineKind           = clusterv1.GroupVersion.WithKind("Machine")
	MachineDeploymentKind = clusterv1.GroupVersion.WithKind("MachineDeployment")
	// ControlPlaneKind is the kind of the control plane under test.
	ControlPlaneKind       = controlplanev1.GroupVersion.WithKind("RKE2ControlPlane")
	RestoreKind            = controlplanev1.GroupVersion.WithKind("RKE2Restore")
	SnapshotKind           = controlplanev1.GroupVersion.WithKind("RKE2Snapshot")
	RotationKind           = controlplanev1.GroupVersion.WithKind("RKE2Rotation")
	ConfigKind             = bootstrapv1.GroupVersion.WithKind("RKE2Config")
	ConfigTemplateKind     = bootstrapv1.GroupVersion.WithKind("RKE2ConfigTemplate")
	LabClusterKind         = infrav1.GroupVersion.WithKind("LabCluster")
	LabMachineKind         = infrav1.GroupVersion.WithKind("LabMachine")
	LabMachineTemplateKind = infrav1.GroupVersion.WithKind("LabMachineTemplate")
	SecretKind             = corev1.SchemeGroupVersion.WithKind("Secret")
)

// leftoverKinds are the kinds whose objects must be deleted with the cluster.
var leftoverKinds = []schema.GroupVersionKind{
	ClusterKind, MachineDeploymentKind, MachineKind, ControlPlaneKind, ConfigKind, LabClusterKind, LabMachineKind, SecretKind,
}

// GraphKinds are all kinds that make up a cluster.
var GraphKinds = append([]schema.GroupVersionKind{
	clusterv1.GroupVersion.WithKind("MachineSet"), ConfigTemplateKind, LabMachineTemplateKind, corev1.SchemeGroupVersion.WithKind("ConfigMap"),
}, leftoverKinds...)

// ObjectsOf returns the objects of a cluster that is the only one of its namespace, by kind and name. Secrets and
// ConfigMaps belong to the cluster if they have its label.
func ObjectsOf(ctx context.Context, c client.Client, cluster string, kinds []schema.GroupVersionKind) (map[string]*unstructured.Unstructured, error) {
	out := map[string]*unstructured.Unstructured{}
	for _, kind := range kinds {
		opts := []client.ListOption{client.InNamespace(Namespace)}
		if kind.Group == corev1.GroupName {
			opts = append(opts, client.MatchingLabels{clusterv1.ClusterNameLabel: cluster})
		}
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		if err := c.List(ctx, list, opts...); err != nil {
			return nil, fmt.Errorf("list %s: %w", kind.Kind, err)
		}
		for i := range list.Items {
			out[kind.Kind+" "+list.Items[i].GetName()] = &list.Items[i]
		}
	}
	return out, nil
}

// Fields is an unstructured object, or a part of one.
type Fields = map[string]any

// Object returns an object with a spec; nil leaves the spec out.
func Object(kind schema.GroupVersionKind, name string, spec Fields) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: Fields{"metadata": Fields{"name": name, "namespace": Namespace}}}
	o.SetGroupVersionKind(kind)
	if spec != nil {
		o.Object["spec"] = spec
	}
	return o
}

// InNamespace moves manifests to a namespace, and returns them.
func InNamespace(namespace string, objects ...client.Object) []client.Object {
	for _, o := range objects {
		o.SetNamespace(namespace)
	}
	return objects
}

// Ref returns a reference to an object, in the form of Cluster API's v1beta2.
func Ref(kind schema.GroupVersionKind, name string) Fields {
	return Fields{"apiGroup": kind.Group, "kind": kind.Kind, "name": name}
}

// Create creates objects in their order.
func Create(ctx context.Context, c client.Client, objects ...client.Object) {
	for _, o := range objects {
		kind, err := c.GroupVersionKindFor(o)
		Require(err)
		Require(c.Create(ctx, o), "create", kind.Kind, o.GetName())
	}
}

// Patch merges a change into an object. nil removes a field.
func Patch(ctx context.Context, c client.Client, o client.Object, change Fields) {
	Require(c.Patch(ctx, o, client.RawPatch(types.MergePatchType, Must(json.Marshal(change)))), "patch", o.GetName())
}

// TextAt returns a field of an object, "" if the field is not set.
func TextAt(o *unstructured.Unstructured, path ...string) string {
	value, _, _ := unstructured.NestedString(o.Object, path...)
	return value
}

// Condition reads an object and returns one of its conditions.
func (r *Run) Condition(ctx context.Context, o *unstructured.Unstructured, kind string) (metav1.Condition, error) {
	if err := r.Management.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
		return metav1.Condition{}, err
	}
	found, err := conditions.UnstructuredGet(o, kind)
	if err != nil || found == nil {
		return metav1.Condition{Status: metav1.ConditionUnknown, Message: "no such condition"}, err
	}
	return *found, nil
}
