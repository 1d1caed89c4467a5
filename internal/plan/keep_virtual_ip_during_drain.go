package plan

import "github.com/drover-project/drover/internal/model"

// keepVirtualIPDuringDrain holds a server before its drain while its kube-vip is a pod without a controller, and
// move_virtual_ip has found no heir.
var keepVirtualIPDuringDrain = Rule{
	Name:    "keep_virtual_ip_during_drain",
	Why:     "A drain deletes a pod without a controller permanently. If that pod is the only kube-vip, no client reaches the cluster.",
	Step:    LoadBalancers,
	Next:    "another server takes the address, then the Node is drained",
	Options: []string{"apply kube-vip as a DaemonSet in the workload cluster (docs/operate/load-balancers.md)"},
	decide: func(v *view) (model.Decision, bool) {
		m := v.leaver
		drainDeletesKubeVIP := v.stage == beforeDrain && v.holdsVirtualIP(m) && v.Cluster.VirtualIP.Unmanaged
		if drainDeletesKubeVIP && servesAPI(m) && len(v.staying) > 0 {
			return v.awaitHeir(m)
		}
		return pass()
	},
}
