package environment

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// PreviousNode is the state of the Nodes that have outlived their Machines. One Node stands for all of them.
type PreviousNode uint8

// The states of such a Node. It reports for a while after the end of its host, or because the old kubelet has registered again.
const (
	NoPreviousNode PreviousNode = iota
	PreviousNodeReports
	PreviousNodeSilent
	PreviousNodeTerminating
)

// previousNodeSteps appends the steps of the Nodes that have outlived their Machines.
func previousNodeSteps(out []Step, w *World) []Step {
	switch {
	case !w.Quorum():
	case w.PreviousNode == PreviousNodeReports:
		out = add(out, PreviousNodeTurnsUnknown, -1)
	case w.PreviousNode == PreviousNodeTerminating:
		out = add(out, PreviousNodeDisappears, -1)
	}
	return out
}

// inheritanceSteps appends the steps by which a server leaves its Node behind, or takes such a Node. Every host may be
// used again. A replay does not follow the Nodes without a Machine, so a server may always find one there.
func (r Assumptions) inheritanceSteps(out []Step, w *World, n int8) []Step {
	s := &w.Servers[n]
	if s.Inherited && s.Machine == Staying && !s.Restored {
		out = add(out, UserDeletesInherited, n)
	}
	hasRestoredNode := s.Restored && s.Node != NoNode && !s.Inherited
	if hasRestoredNode && w.FaultsLeft.allows(NodeLeftBehind) {
		out = add(out, WorkerNodeRestored, n)
	}
	if !w.Initialized || w.WholeDeleted || w.Operation.active() {
		return out
	}
	nodeMayRemain := w.PreviousNode != NoPreviousNode || r.Observed
	mayInherit := s.Host == Up && !s.Inherited && s.mayRegister()
	if nodeMayRemain && mayInherit {
		out = add(out, NodeInherited, n)
	}
	isPaused := s.Paused || w.Paused
	isLastStep := s.inLastPhase() && s.Provisioned && !isPaused
	mayLeaveNode := w.FaultsLeft.allows(NodeLeftBehind) && !w.Inaccessible && !r.Observed
	if mayLeaveNode && isLastStep && !s.Listed() {
		out = add(out, NodeOutlivesMachine, n)
	}
	return out
}

// mayRegister reports whether a Machine has no Node yet, and has a host or may get one.
func (s *Server) mayRegister() bool {
	if s.Machine == NoMachine || s.NodeRef || s.Host == Deleted {
		return false
	}
	return s.Node == NoNode || s.nodeRefPending()
}

func (w *World) applyInheritance(st Step) {
	switch st.Kind {
	case NodeOutlivesMachine:
		w.applyMachine(Step{Kind: MachineDeleted, Server: st.Server}, &w.Servers[st.Server])
		w.PreviousNode = PreviousNodeReports
	case WorkerNodeRestored:
		w.Servers[st.Server].Inherited = true
	case NodeInherited:
		w.Servers[st.Server].Inherited = true
		w.PreviousNode = NoPreviousNode
	case UserDeletesInherited:
		w.Servers[st.Server].Machine = Deleting
	case PreviousNodeTurnsUnknown:
		w.PreviousNode = PreviousNodeSilent
	case PreviousNodeDisappears:
		w.PreviousNode = NoPreviousNode
	default:
		panic(noEffect(st.Kind))
	}
}

// deleteNode deletes the Node of a removed server.
func (w *World) deleteNode() outcome {
	if !w.Quorum() || w.PreviousNode == NoPreviousNode || w.PreviousNode == PreviousNodeTerminating {
		return outcome{}
	}
	out := outcome{done: true}
	if w.PreviousNode == PreviousNodeReports || w.awaitsKubelet() {
		out.breach = "I40: a Node is deleted that a running server has or may take"
	}
	w.PreviousNode = PreviousNodeTerminating
	return out
}

// awaitsKubelet reports whether a server may still register.
func (w *World) awaitsKubelet() bool {
	return slices.ContainsFunc(w.Servers[:], func(s Server) bool { return s.mayRegister() })
}

// inheritanceBreach checks I40 in the World before an action.
func (w *World) inheritanceBreach(c Choice, on int) string {
	risksInheritance := c.Verb == Create && !c.Restored && w.PreviousNode != NoPreviousNode
	if risksInheritance && w.Quorum() && !w.awaitsKubelet() {
		return "I40: a server is created while the Node of a removed server exists"
	}
	if c.Verb != Delete || c.All || w.Operation.deletesServers() {
		return ""
	}
	s := w.Servers[on]
	isHealthy := w.fullyHealthy(s) && !s.Marked && !s.Inherited
	if isHealthy && slices.ContainsFunc(w.Servers[:], func(other Server) bool { return other.Machine == Staying && other.Inherited }) {
		return "I40: a healthy server is deleted while another server has an inherited Node"
	}
	return ""
}

// previousNodes are the model.PreviousNodes for each state.
var previousNodes = [...][]model.PreviousNode{
	PreviousNodeReports:     {{Name: "former-node", Machine: "former", Reports: true}},
	PreviousNodeSilent:      {{Name: "former-node", Machine: "former"}},
	PreviousNodeTerminating: {{Name: "former-node", Machine: "former", Deleting: true}},
}
