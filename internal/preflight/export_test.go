package preflight

import (
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Cached returns the MachineSets of a Cluster as the controller keeps them in memory.
func (r *Reconciler) Cached(cluster client.ObjectKey) ([]*clusterv1.MachineSet, error) {
	return r.setsOf(cluster)
}
