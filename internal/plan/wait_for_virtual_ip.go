package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// unrenewedTerms is the number of durations of the Lease for which Drover waits for a holder that does not renew the
// Lease. Every running kube-vip has taken the Lease by then.
const unrenewedTerms = 3

// WaitForVirtualIP is the name of the rule below.
const WaitForVirtualIP = "wait_for_virtual_ip"

// waitForVirtualIP holds a server before its API server stops, until the server has dropped the address of kube-vip.
// A server that restarts comes back with the address, and therefore does not wait for an heir.
var waitForVirtualIP = Rule{
	Name:           WaitForVirtualIP,
	Activity:       Removing,
	SubjectRunbook: model.RunbookVirtualIP,
	Why:            "If the address of kube-vip is on a server whose API server stops, no client reaches the cluster.",
	Step:           Quorum,
	Next:           "another voter leads, then the member is removed or RKE2 restarts",
	Options: []Option{
		{text: "check the pods of kube-vip on the other servers, and their logs"},
		{text: `to continue although clients may lose the endpoint, set the annotation rke2.controlplane.cluster.x-k8s.io/load-balancer-exclusion: "false" on the control plane`},
	},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		vip, m := v.Cluster.VirtualIP, v.announced()
		leaves := v.stage == drained && v.allowed.asks(ordinary)
		if leaves {
			m = v.leaver
		}
		if vip == nil || m == nil {
			return pass()
		}
		if m.ServesAPI().IsNo() || v.removalIsUnderWay(m) {
			return pass()
		}
		settle := vip.Duration
		if !vip.Renewed {
			settle *= unrenewedTerms
		}
		switch {
		case vip.Problem != "":
			return wait(v.unreadElection(m))
		case vip.Holder == "" && vip.Identity != "" && leaves:
			return wait(v.unmatchedHolder(m))
		case v.holdsVirtualIP(m) && leaves:
			return v.awaitHeir(m)
		case !v.holdsVirtualIP(m) && vip.HeldFor < settle:
			why := fmt.Sprintf("a previous holder has %s to drop the address", vip.Duration)
			return wait(v.virtualIPWait(m, why, v.leaseBlocker("no action is needed")).Because(model.CauseWork))
		default:
			return pass()
		}
	},
}

// unmatchedHolder is for a holder that may be the leaving server. A holder that is gone loses the Lease within seconds.
func (v *view) unmatchedHolder(m *model.Machine) model.Wait {
	vip := v.Cluster.VirtualIP
	w := v.virtualIPWait(m, fmt.Sprintf("the Lease names the holder %q, which is not the name of exactly one server", vip.Identity),
		v.leaseBlocker("set vip_nodename of kube-vip 0.8 or later to the name of the Node, or delete the Lease if no kube-vip renews it"))
	w.NeedsOperator = vip.HeldFor >= model.FailureAfter
	return w
}
