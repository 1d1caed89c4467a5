package preflight

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	toolscache "k8s.io/client-go/tools/cache"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// byCluster is the index of MachineSets by the key of their Cluster.
const byCluster = "cluster"

var setKind = clusterv1.GroupVersion.WithKind("MachineSet")

// newInformer returns a cache of MachineSets. The cache is not part of the manager's, for which the manager waits: with
// the role of an earlier release, which lacks MachineSets, the manager would exit.
func newInformer(mgr ctrl.Manager, namespace string) (toolscache.SharedIndexInformer, error) {
	api, err := apiutil.RESTClientForGVK(setKind, false, false, mgr.GetConfig(), serializer.NewCodecFactory(mgr.GetScheme()), mgr.GetHTTPClient())
	if err != nil {
		return nil, err
	}
	informer := toolscache.NewSharedIndexInformer(
		toolscache.NewListWatchFromClient(api, "machinesets", namespace, fields.Everything()), &clusterv1.MachineSet{}, 0,
		toolscache.Indexers{byCluster: func(o any) ([]string, error) { return []string{clusterOf(o.(*clusterv1.MachineSet)).String()}, nil }})
	return informer, informer.SetTransform(essentials)
}

func clusterOf(set *clusterv1.MachineSet) client.ObjectKey {
	return client.ObjectKey{Namespace: set.Namespace, Name: set.Spec.ClusterName}
}

// essentials reduces a MachineSet to the fields that this package reads.
func essentials(o any) (any, error) {
	set, ok := o.(*clusterv1.MachineSet)
	if !ok {
		return o, nil // a marker of the cache for a deleted object
	}
	out := &clusterv1.MachineSet{ObjectMeta: metav1.ObjectMeta{
		Namespace: set.Namespace, Name: set.Name, UID: set.UID, ResourceVersion: set.ResourceVersion, DeletionTimestamp: set.DeletionTimestamp,
	}}
	for _, key := range []string{skipAnnotation, recordAnnotation, clusterv1.PausedAnnotation} {
		if value, ok := set.Annotations[key]; ok {
			metav1.SetMetaDataAnnotation(&out.ObjectMeta, key, value)
		}
	}
	out.Spec.ClusterName = set.Spec.ClusterName
	out.Spec.Template.Spec.Version = set.Spec.Template.Spec.Version
	out.Spec.Template.Spec.Bootstrap.ConfigRef = set.Spec.Template.Spec.Bootstrap.ConfigRef
	return out, nil
}

// setsOf returns the cached MachineSets of a Cluster, sorted by name. They must not be changed.
func (r *Reconciler) setsOf(cluster client.ObjectKey) ([]*clusterv1.MachineSet, error) {
	found, err := r.sets.ByIndex(byCluster, cluster.String())
	if err != nil {
		return nil, fmt.Errorf("failed to find the MachineSets of Cluster %s: %w", cluster, err)
	}
	var sets []*clusterv1.MachineSet
	for _, o := range found {
		sets = append(sets, o.(*clusterv1.MachineSet))
	}
	slices.SortFunc(sets, func(a, b *clusterv1.MachineSet) int { return strings.Compare(a.Name, b.Name) })
	return sets, nil
}
