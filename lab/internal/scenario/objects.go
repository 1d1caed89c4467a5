package scenario

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	infrav1 "github.com/drover-project/drover/lab/api/v1beta2"
)

const namespace = "default"

var scheme = func() *runtime.Scheme {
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
	clusterKind           = clusterv1.GroupVersion.WithKind("Cluster")
	clusterClassKind      = clusterv1.GroupVersion.WithKind("ClusterClass")
	machineKind           = clusterv1.GroupVersion.WithKind("Machine")
	machineDeploymentKind = clusterv1.GroupVersion.WithKind("MachineDeployment")
	// controlPlaneKind is the kind of the control plane under test.
	controlPlaneKind       = controlplanev1.GroupVersion.WithKind("RKE2ControlPlane")
	restoreKind            = controlplanev1.GroupVersion.WithKind("RKE2Restore")
	snapshotKind           = controlplanev1.GroupVersion.WithKind("RKE2Snapshot")
	rotationKind           = controlplanev1.GroupVersion.WithKind("RKE2Rotation")
	configKind             = bootstrapv1.GroupVersion.WithKind("RKE2Config")
	configTemplateKind     = bootstrapv1.GroupVersion.WithKind("RKE2ConfigTemplate")
	labClusterKind         = infrav1.GroupVersion.WithKind("LabCluster")
	labMachineKind         = infrav1.GroupVersion.WithKind("LabMachine")
	labMachineTemplateKind = infrav1.GroupVersion.WithKind("LabMachineTemplate")
	secretKind             = corev1.SchemeGroupVersion.WithKind("Secret")
)

// leftoverKinds are the kinds whose objects must be deleted with the cluster.
var leftoverKinds = []schema.GroupVersionKind{
	clusterKind, machineDeploymentKind, machineKind, controlPlaneKind, configKind, labClusterKind, labMachineKind, secretKind,
}

// graphKinds are all kinds that make up a cluster.
var graphKinds = append([]schema.GroupVersionKind{
	clusterv1.GroupVersion.WithKind("MachineSet"), configTemplateKind, labMachineTemplateKind, corev1.SchemeGroupVersion.WithKind("ConfigMap"),
}, leftoverKinds...)

// objectsOf returns the objects of a cluster that is the only one of its namespace, by kind and name. Secrets and
// ConfigMaps belong to the cluster if they have its label.
func objectsOf(ctx context.Context, c client.Client, cluster string, kinds []schema.GroupVersionKind) (map[string]*unstructured.Unstructured, error) {
	out := map[string]*unstructured.Unstructured{}
	for _, kind := range kinds {
		opts := []client.ListOption{client.InNamespace(namespace)}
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

type fields = map[string]any

// object returns an object with a spec; nil leaves the spec out.
func object(kind schema.GroupVersionKind, name string, spec fields) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: fields{"metadata": fields{"name": name, "namespace": namespace}}}
	o.SetGroupVersionKind(kind)
	if spec != nil {
		o.Object["spec"] = spec
	}
	return o
}

func ref(kind schema.GroupVersionKind, name string) fields {
	return fields{"apiGroup": kind.Group, "kind": kind.Kind, "name": name}
}

// create creates objects in their order.
func create(ctx context.Context, c client.Client, objects ...client.Object) {
	for _, o := range objects {
		kind, err := c.GroupVersionKindFor(o)
		require(err)
		require(c.Create(ctx, o), "create", kind.Kind, o.GetName())
	}
}

// patch merges a change into an object. nil removes a field.
func patch(ctx context.Context, c client.Client, o client.Object, change fields) {
	require(c.Patch(ctx, o, client.RawPatch(types.MergePatchType, must(json.Marshal(change)))), "patch", o.GetName())
}
