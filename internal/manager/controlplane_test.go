package manager

import (
	"testing"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// A connection costs memory, watches and a probe every 10 seconds: Clusters of
// other control-plane providers get none.
func TestConnectionsToOurClustersOnly(t *testing.T) {
	connectTo := Options{}.connections(nil).ClusterFilter
	for kind, want := range map[string]bool{"RKE2ControlPlane": true, "KubeadmControlPlane": false, "": false} {
		cluster := &clusterv1.Cluster{}
		if kind != "" {
			cluster.Spec.ControlPlaneRef = clusterv1.ContractVersionedObjectReference{APIGroup: "controlplane.cluster.x-k8s.io", Kind: kind, Name: "a"}
		}
		if got := connectTo(cluster); got != want {
			t.Errorf("control plane %q: connected is %t", kind, got)
		}
	}
}
