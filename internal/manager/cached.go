package manager

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/fieldowner"
	"github.com/drover-project/drover/internal/management/workers"
)

// cached returns the part of an object that the manager reads. Objects from the cache must therefore be patched and
// never updated: an update would remove the rest.
func (o Options) cached(in any) (any, error) {
	object, isObject := in.(client.Object)
	if !isObject {
		return in, nil // a marker of the cache for a deleted object
	}
	if host, ok := object.(*unstructured.Unstructured); ok && isOfWorker(host) {
		return onlyName(host), nil
	}
	withoutUnreadContent(object)
	if o.ControlPlane {
		withOwnFields(object)
	} else {
		forBootstrap(object)
	}
	if _, ok := object.(*unstructured.Unstructured); ok {
		return object, nil
	}
	return object.DeepCopyObject(), nil // a decoder leaves spare room in lists
}

// withOwnFields removes the managed fields of other field managers. These are a large part of most objects, and Drover
// only reads the fields that it applied itself.
func withOwnFields(object client.Object) {
	all := object.GetManagedFields()
	switch object.(type) {
	case *clusterv1.MachineDeployment, *clusterv1.MachinePool: // the tool that owns the version would set it back
		object.SetManagedFields(fieldowner.Only(all, workers.VersionPath...))
		return
	}
	var own []metav1.ManagedFieldsEntry
	for _, entry := range all {
		if entry.Operation == metav1.ManagedFieldsOperationApply &&
			(entry.Manager == controlplanev1.FieldManager || entry.Manager == controlplanev1.MetadataFieldManager) {
			own = append(own, entry)
		}
	}
	if len(own) < len(all) {
		object.SetManagedFields(own)
	}
}

// withoutUnreadContent removes what no provider reads from a cache: bootstrap data, which are the largest objects of a
// cluster, and most conditions of the API v1beta1.
func withoutUnreadContent(object client.Object) {
	switch o := object.(type) {
	case *corev1.Secret:
		if format, ok := o.Data[bootstrapv1.DataSecretFormatKey]; ok {
			o.Data = map[string][]byte{bootstrapv1.DataSecretFormatKey: format}
		}
	case *clusterv1.Machine:
		if !desired.HasStepsOfDeletion(o) {
			o.Status.Deprecated = nil
		}
	case *clusterv1.Cluster:
		o.Status.Deprecated = nil
	case *clusterv1.MachineDeployment:
		o.Status.Deprecated = nil
	}
}

// forBootstrap removes what only the control-plane provider reads. The bootstrap provider reads the servers and the
// control plane without a cache, and needs their cached copies only for events.
func forBootstrap(object client.Object) {
	object.SetManagedFields(nil)
	switch o := object.(type) {
	case *clusterv1.Machine:
		o.Status = clusterv1.MachineStatus{NodeRef: o.Status.NodeRef, Addresses: o.Status.Addresses}
	case *clusterv1.Cluster:
		o.Status.Conditions = slices.DeleteFunc(o.Status.Conditions, func(c metav1.Condition) bool {
			return c.Type != clusterv1.ClusterControlPlaneInitializedCondition
		})
	case *controlplanev1.RKE2ControlPlane:
		o.Spec = controlplanev1.RKE2ControlPlaneSpec{}
		o.Status.Conditions = nil
	}
}

// isOfWorker reports whether an object of an infrastructure provider belongs to a worker.
func isOfWorker(host *unstructured.Unstructured) bool {
	has := labels.Set(host.GetLabels()).Has
	return !has(clusterv1.MachineControlPlaneLabel) && (has(clusterv1.MachineSetNameLabel) || has(clusterv1.MachinePoolNameLabel))
}

// onlyName returns what an informer needs of an object.
func onlyName(host *unstructured.Unstructured) *unstructured.Unstructured {
	out := &unstructured.Unstructured{}
	out.SetNamespace(host.GetNamespace())
	out.SetName(host.GetName())
	out.SetResourceVersion(host.GetResourceVersion())
	return out
}

// isOnlyName reports whether an object comes from onlyName.
func isOnlyName(object client.Object) bool { return object.GetUID() == "" }

// lacksBootstrapData reports whether the cache has removed the content.
func lacksBootstrapData(secret *corev1.Secret) bool {
	_, isData := secret.Data[bootstrapv1.DataSecretFormatKey]
	return isData && len(secret.Data) == 1
}
