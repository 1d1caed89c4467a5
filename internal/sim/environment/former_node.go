package environment

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// FormerNode is the state of the Nodes that have outlived their Machines. One Node stands for all of them.
type FormerNode uint8

// The states of such a Node. It reports for a while after the end of its host, or because the old kubelet has registered again.
const (
	NoFormerNode FormerNode = iota
	FormerNodeReports
	FormerNodeSilent
	FormerNodeTerminating
)

// formerNodeSteps appends the steps of the Nodes that have outlived their Machines.
func formerNodeSteps(out []Step, w *World) []Step {
	switch {
	case !w.Quorum():
	case w.FormerNode == FormerNodeReports:
		out = add(out, FormerNodeTurnsUnknown, -1)
	case w.FormerNode == FormerNodeTerminating:
		out = add(out, FormerNodeDisappears, -1)
	}
	return out
}

// inheritanceSteps appends the steps by which a server leaves its Node behind, or takes such a Node. Every host may be
// used again. A replay does not follow the Nodes without a Machine, so a server may always find one there.
func (r Assumptions) inheritanceSteps(out []Step, w *World, n int8) []Step {
	s := &w.Servers[n]
	if s.Inherited && s.Machine == Staying {
		out = add(out, UserDeletesInherited, n)
	}
	if !w.Initialized || w.WholeDeleted || w.Operation.active() {
		return out
	}
	if (w.FormerNode != NoFormerNode || r.Observed) && s.mayRegister() && s.Host == Up && !s.Inherited {
		out = add(out, NodeInherited, n)
	}
	isLastStep := s.Machine == Deleting && s.Phase == DeletingNode && s.Provisioned && !s.Paused && !w.Paused
	if w.FaultsLeft.allows(NodeLeftBehind) && isLastStep && !s.Listed() && !w.Inaccessible && !r.Observed {
		out = add(out, NodeOutlivesMachine, n)
	}
	return out
}

// mayRegister reports whether a Machine has no Node yet, and has a host or may get one.
func (s *Server) mayRegister() bool {
	return s.Machine != NoMachine && !s.NodeRef && (s.Node == NoNode || s.nodeRefPending()) && s.Host != Deleted
}

func (w *World) applyInheritance(st Step) {
	switch st.Kind {
	case NodeOutlivesMachine:
		w.applyMachine(Step{Kind: MachineDeleted, Server: st.Server}, &w.Servers[st.Server])
		w.FormerNode = FormerNodeReports
	case NodeInherited:
		w.Servers[st.Server].Inherited = true
		w.FormerNode = NoFormerNode
	case UserDeletesInherited:
		w.Servers[st.Server].Machine = Deleting
	case FormerNodeTurnsUnknown:
		w.FormerNode = FormerNodeSilent
	case FormerNodeDisappears:
		w.FormerNode = NoFormerNode
	default:
	}
}

// deleteNode deletes the Node of a removed server.
func (w *World) deleteNode() outcome {
	if !w.Quorum() || w.FormerNode == NoFormerNode || w.FormerNode == FormerNodeTerminating {
		return outcome{}
	}
	out := outcome{done: true}
	if w.FormerNode == FormerNodeReports || w.awaitsKubelet() {
		out.breach = "I40: a Node is deleted that a running server has or may take"
	}
	w.FormerNode = FormerNodeTerminating
	return out
}

// awaitsKubelet reports whether a server may still register.
func (w *World) awaitsKubelet() bool {
	return slices.ContainsFunc(w.Servers[:], func(s Server) bool { return s.mayRegister() })
}

// inheritanceBreach checks I40 in the World before an action.
func (w *World) inheritanceBreach(c Choice, on int) string {
	if c.Verb == Create && !c.Restored && w.FormerNode != NoFormerNode && w.Quorum() && !w.awaitsKubelet() {
		return "I40: a server is created while the Node of a removed server exists"
	}
	if c.Verb != Delete || c.All || w.Operation.deletesServers() {
		return ""
	}
	s := w.Servers[on]
	isHealthy := w.kubeletHealthy(s) && s.Node == Ready && !s.ComponentFailed && !s.Marked && !s.Inherited
	if isHealthy && slices.ContainsFunc(w.Servers[:], func(other Server) bool { return other.Machine == Staying && other.Inherited }) {
		return "I40: a healthy server is deleted while another server has an inherited Node"
	}
	return ""
}

// formerNodes are the model.FormerNodes for each state.
var formerNodes = [...][]model.FormerNode{
	FormerNodeReports:     {{Name: "former-node", Machine: "former", Reports: true}},
	FormerNodeSilent:      {{Name: "former-node", Machine: "former"}},
	FormerNodeTerminating: {{Name: "former-node", Machine: "former", Deleting: true}},
}
