package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// maxReturns is how often Drover moves a virtual IP that returns. Each attempt interrupts the clients and restarts the
// kube-vip of the holder.
const maxReturns = 3

func (v *view) holdsVirtualIP(m *model.Machine) bool {
	return m != nil && v.Cluster.VirtualIP != nil && v.Cluster.VirtualIP.Holder == m.Name
}

// removeFromLoadBalancers passes when load balancers have had their time. The argument next
// is what happens to the server afterwards, for messages.
func (v *view) removeFromLoadBalancers(m *model.Machine, next string) (model.Decision, bool) {
	if !v.ControlPlane.ExcludeFromLoadBalancers {
		return pass()
	}
	if !m.Node.Known && m.HostGone().IsYes() {
		return pass() // no client reaches a host that is gone, and perhaps no API server is left to read its Node from
	}
	if m.NodeName == "" && m.InheritedNode != "" {
		return pass() // the server does not run on the Node that the Machine controller drains
	}
	if w, unknown := nodeUnknown(m, next); unknown {
		return wait(w)
	}
	node := m.Node.Value
	if !node.Exists {
		return pass()
	}
	if !node.Excluded {
		return do(model.ExcludeFromLoadBalancers{Machine: m.Name})
	}
	if left := v.ControlPlane.LoadBalancerSettle - node.ExcludedFor; left > 0 && node.Ready == model.ConditionTrue {
		return wait(model.Wait{
			Cause:    model.CauseWork,
			Machine:  m.Name,
			Message:  fmt.Sprintf("Machine %s is not %s yet: load balancers have %s to stop sending clients to the server", m.Name, next, v.ControlPlane.LoadBalancerSettle),
			Blockers: []model.Blocker{{Kind: "Node", Name: m.NodeName, Since: v.Now.Add(-node.ExcludedFor), Unblock: "no action is needed"}},
			Recheck:  left,
		})
	}
	return pass()
}

// nodeUnknown returns a wait while the Node of a Machine could not be read, or
// while the Machine's status does not name the Node yet: the Machine controller
// stops at a pre-drain hook only when there is a Node to drain, and writes
// conditions before the rest of the status (patch helper of Cluster API 1.14).
func nodeUnknown(m *model.Machine, next string) (model.Wait, bool) {
	w := model.Wait{
		Cause: model.CauseUnreachable, Remedies: []model.WaitRemedy{model.RemedyReconnect},
		Machine: m.Name, Recheck: later,
	}
	switch {
	case m.NodeName == "":
		w.Message = fmt.Sprintf("Machine %s is not %s: its status does not name the Node yet", m.Name, next)
		w.Blockers = []model.Blocker{machineBlocker(m, "wait until the Machine controller has written the Machine's status")}
	case !m.Node.Known:
		w.Message = fmt.Sprintf("Machine %s is not %s: its Node %s could not be read (%s)", m.Name, next, m.NodeName, m.Node.Reason)
		w.Blockers = []model.Blocker{{Kind: "Node", Name: m.NodeName, Since: m.Node.At, Unblock: "wait until the workload API responds"}}
	default:
		return w, false
	}
	return w, true
}

// outageLasts reports whether the endpoint has been down for long, and no new server is about to end the outage.
func (v *view) outageLasts() bool {
	outage := v.Cluster.EndpointOutage
	isComing := func(m *model.Machine) bool { return m.NodeName == "" && v.joinTimeLeft(m) > 0 }
	return outage != nil && outage.For >= model.FailureAfter && !slices.ContainsFunc(v.staying, isComing)
}

// withoutRoute adds to a wait for facts of the workload cluster that neither the endpoint nor a server responds. Many load
// balancers drop a deleted Machine, so without a Machine that stays, the endpoint does not come back.
func (v *view) withoutRoute(w model.Wait) model.Wait {
	outage := v.Cluster.EndpointOutage
	allDeleted := len(v.staying) == 0 && v.leaver != nil
	endpointIsDown := outage != nil || allDeleted
	if v.WorkloadObserved() || !endpointIsDown {
		return w
	}
	if outage != nil {
		w.Message += "; no server responds at its own address either (" + outage.Problem + ")"
	}
	w.NeedsOperator = w.NeedsOperator || allDeleted || v.outageLasts()
	w.Blockers = append(w.Blockers, v.endpointBlocker("if a server still runs, let the endpoint lead to that server, "+
		"or allow connections from the management cluster to port 6443 of the servers ("+model.Manual+"operate/unreachable.md)"))
	return w.Because(model.CauseEndpoint, model.RemedyReconnect)
}

func (v *view) endpointBlocker(unblock string) model.Blocker {
	b := model.Blocker{Kind: "control-plane endpoint", Name: v.Cluster.Endpoint, Unblock: unblock}
	if outage := v.Cluster.EndpointOutage; outage != nil {
		b.Since = v.Now.Add(-outage.For)
	}
	return b
}

func (v *view) unreadElection(m *model.Machine) model.Wait {
	vip := v.Cluster.VirtualIP
	w := v.virtualIPWait(m, "the holder is unknown: "+vip.Problem, v.clusterBlocker("let Drover read pods and Leases in the workload cluster"))
	w.NeedsOperator = vip.HeldFor >= model.FailureAfter
	return w
}

// awaitHeir is for a leaving server that holds the virtual IP.
func (v *view) awaitHeir(m *model.Machine) (model.Decision, bool) {
	vip := v.Cluster.VirtualIP
	if vip.Returns >= maxReturns {
		why := fmt.Sprintf("the address has returned to the server %d times", vip.Returns)
		unblock := "repair kube-vip on the other servers, then remove the annotation controlplane.cluster.x-k8s.io/moved-from from the Lease"
		return wait(forOperator(v.virtualIPWait(m, why, v.leaseBlocker(unblock)), model.CauseEndpoint, model.RemedyReconnect))
	}
	w := v.virtualIPWait(m, "the server holds the address, and kube-vip runs on no other healthy server",
		v.leaseBlocker("wait until kube-vip runs on another server; if no pod starts there, run kube-vip as a DaemonSet on all servers"))
	w.NeedsOperator = vip.HeldFor >= model.SlowJoin
	return wait(w)
}

func (v *view) virtualIPWait(m *model.Machine, why string, blocker model.Blocker) model.Wait {
	return model.Wait{
		Cause: model.CauseEndpoint, Remedies: []model.WaitRemedy{model.RemedyReconnect},
		Machine: m.Name, Message: fmt.Sprintf("Machine %s waits for the virtual IP: %s", m.Name, why),
		Blockers: []model.Blocker{blocker}, Recheck: shortly,
	}
}

func (v *view) leaseBlocker(unblock string) model.Blocker {
	vip := v.Cluster.VirtualIP
	return model.Blocker{Kind: "Lease", Name: vip.Namespace + "/" + vip.Lease, Since: v.Now.Add(-vip.HeldFor), Unblock: unblock}
}
