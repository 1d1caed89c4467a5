package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// RemoveFromLoadBalancersBeforeDrain is the name of the rule below.
const RemoveFromLoadBalancersBeforeDrain = "remove_from_load_balancers_before_drain"

// removeFromLoadBalancersBeforeDrain labels the Node so that external load
// balancers and VIPs stop sending clients to the server, and waits for them.
var removeFromLoadBalancersBeforeDrain = Rule{
	Name:     RemoveFromLoadBalancersBeforeDrain,
	Activity: Removing,
	Runbook:  model.RunbookUnreachable,
	Why:      "Clients must not be sent to an API server that is about to lose its etcd member.",
	Step:     LoadBalancers,
	Next:     "the pre-drain hook is released and the Machine controller drains the Node",
	Options:  []Option{skipExclusion},
	decide: func(v *view) (model.Decision, bool) {
		m := v.leaver
		if m == nil || !m.PreDrainHook || m.Phase != model.PhaseWaitingForPreDrain {
			return pass()
		}
		return v.removeFromLoadBalancers(m, "drained")
	},
}

// removeFromLoadBalancers passes when load balancers have had their time. The argument next
// is what happens to the server afterwards, for messages.
func (v *view) removeFromLoadBalancers(m *model.Machine, next string) (model.Decision, bool) {
	if !v.ControlPlane.ExcludeFromLoadBalancers {
		return pass()
	}
	if !m.Node.Known && m.HostGone() {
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
