package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// KeepVirtualIPDuringDrain is the name of the rule below.
const KeepVirtualIPDuringDrain = "keep_virtual_ip_during_drain"

// keepVirtualIPDuringDrain holds a server before its drain while its kube-vip may be a pod without a controller,
// and no other server has the address.
var keepVirtualIPDuringDrain = Rule{
	Name:           KeepVirtualIPDuringDrain,
	Activity:       Removing,
	SubjectRunbook: model.RunbookVirtualIP,
	Why:            "A drain deletes a pod without a controller permanently. If that pod is the only kube-vip, no client reaches the cluster.",
	Step:           LoadBalancers,
	Next:           "another server takes the address, then the Node is drained",
	Options:        []Option{{text: "apply kube-vip as a DaemonSet in the workload cluster (" + model.Manual + "operate/load-balancers.md)"}},
	decide: func(v *view) (model.Decision, bool) {
		vip, m := v.Cluster.VirtualIP, v.leaver
		drainIsNext := v.stage == beforeDrain && len(v.staying) > 0
		if vip == nil || !drainIsNext || m.ServesAPI().IsNo() {
			return pass()
		}
		if vip.Problem != "" {
			return wait(v.unreadElection(m))
		}
		_, runsHere := vip.Candidates[m.Name]
		runsElsewhere := len(vip.Candidates) > 1 || (len(vip.Candidates) == 1 && !runsHere)
		if slices.Contains(vip.Unmanaged, m.Name) && (v.holdsVirtualIP(m) || !runsElsewhere) {
			return v.awaitHeir(m)
		}
		return pass()
	},
}
