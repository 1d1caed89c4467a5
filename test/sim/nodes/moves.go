package nodes

import "github.com/drover-project/drover/internal/plan/node"

// Invariant is a part of I45.
type Invariant string

// The invariants.
const (
	WorkerStays        Invariant = "no MachineHealthCheck deletes a worker that works"
	NodeInUseStays     Invariant = "Drover deletes no Node that a server has taken, or that has pods"
	UserIsRespected    Invariant = "Drover changes no paused worker, and restarts no protected one"
	WorkerGetsItsNode  Invariant = "each worker gets its own Node or its MachineHealthCheck back, and no Node outlives its Machine"
	withoutAnyProblems Invariant = ""
)

// moves lists all but the steps of Drover. next is what Drover would do now.
func (w *world) moves(next node.Step) []move[world] {
	m, n := w.worker, w.node
	isCalm := w.restore == noRestore
	isFree := m.state == noMachine && !w.serverJoins && n.owner != node.Other
	isPrevious := n.owner == node.Removed || n.owner == node.Leaving
	mayReport := m.runs() && !m.starts && n.owner != node.NoNode
	// Cluster API takes longer for the deletion of a Machine than Drover for a look.
	isNoticed := m.state != joined || (next != node.Keep && !m.paused)
	return append(w.restoreMoves(next),
		move[world]{"a new worker gets the host", true, isFree && w.restore <= restoreStarted, func(w *world) {
			w.worker = worker{state: joining, starts: true}
			w.node.hasPods = false
		}},
		move[world]{"a new server gets the host", true, isFree && isCalm && n.owner == node.Removed && !n.deleting, func(w *world) { w.serverJoins = true }},
		move[world]{"the kubelet of the server takes the Node", false, w.serverJoins && n.owner == node.Removed, func(w *world) { w.node.isTaken, w.node.silent = true, false }},
		move[world]{"Cluster API finds the Node of the server", false, w.serverJoins && n.isTaken, func(w *world) { w.serverJoins, w.node.owner = false, node.Other }},
		move[world]{"the kubelet registers", false, m.runs() && m.starts, (*world).register},
		move[world]{"Cluster API finds the Node", false, m.state == joining && mayReport && !n.deleting, func(w *world) { w.worker.state = joined }},
		move[world]{"the kubelet reports", false, mayReport, func(w *world) { w.node.silent = false }},
		move[world]{"the Node gets pods", false, mayReport && !n.silent && !n.cordoned && !m.afterRestore, func(w *world) { w.node.hasPods = true }},
		move[world]{"the Node falls silent", false, !m.runs() && !n.hasPods && !n.isTaken && n.owner != node.NoNode, func(w *world) { w.node.silent = true }},
		move[world]{"the previous host is turned off", false, m.state == noMachine && isPrevious, func(w *world) { w.node.hasPods = false }},
		move[world]{"the previous Machine goes with its Node", false, n.owner == node.Leaving && isNoticed, func(w *world) { w.loseNode() }},
		move[world]{"the previous Machine goes without its Node", false, n.owner == node.Leaving, func(w *world) { w.node.owner = node.Removed }},
		move[world]{"the finalizers of the Node end", false, n.deleting, func(w *world) { w.loseNode() }},
		move[world]{"the time for a report passes", false, m.kept && m.hasFailed && isCalm, func(w *world) { w.worker.hadTime = true }},
		move[world]{"an operator begins a drain", false, next == node.AskForDrain && !n.silent, func(w *world) { w.node.cordoned = true }},
		move[world]{"the drain ends", false, n.cordoned, func(w *world) { w.node.hasPods = false }},
		move[world]{"the previous host is late for the restored servers", true, m.state == noMachine && n.hasPods && !n.cordoned, func(w *world) { w.node.silent = true }},
		move[world]{"the previous host reports again", false, m.state == noMachine && n.hasPods, func(w *world) { w.node.silent = false }},
		move[world]{"the kubelet has another name", true, next == node.Restart && !m.afterRestore && !m.starts, func(w *world) { w.worker.hasOtherNode = true }},
		move[world]{"an operator restarts RKE2", false, next == node.AskForRestart, func(w *world) { w.worker.starts = true }},
		move[world]{"an operator deletes the failed worker", false, m.hasFailed && (next == node.Restart || next == node.AskForRestart), func(w *world) { w.worker = worker{} }},
		move[world]{"the host fails", true, m.state == joined, func(w *world) { w.worker.hasFailed, w.node.hasPods = true, false }},
		move[world]{"a user protects the worker", true, m.state == joined, func(w *world) { w.worker.protected = true }},
		move[world]{"a user pauses the Machine", true, m.state == joined && isCalm, func(w *world) { w.worker.paused = true }},
		move[world]{"the pause ends", false, m.paused, func(w *world) { w.worker.paused = false }},
	)
}

// restoreMoves leaves out a paused worker, which the confirmation of a restore names.
func (w *world) restoreMoves(next node.Step) []move[world] {
	replace := func(data nodeObject) func(*world) {
		return func(w *world) {
			w.restore, w.node, w.worker.hadTime = dataReplaced, data, false
			w.worker.starts, w.worker.hasOtherNode = w.worker.state == joining, false
		}
	}
	mayStart := w.restore == noRestore && !w.worker.paused && !w.serverJoins && w.node.owner != node.Other
	mayReplace := w.restore == workersProtected
	return []move[world]{
		{"a restore starts", true, mayStart, func(w *world) { w.restore = restoreStarted }},
		{"Drover lets the restore go on", false, w.restore == restoreStarted && next != node.Keep, func(w *world) { w.restore = workersProtected }},
		{"the data lack the Node", false, mayReplace, replace(nodeObject{})},
		{"the data have the Node of a removed Machine", false, mayReplace, replace(nodeObject{owner: node.Removed})},
		{"the data show an old failure", false, mayReplace && w.worker.state == joined, replace(nodeObject{owner: node.Own, silent: true})},
		{"the restore ends", false, w.restore == dataReplaced, func(w *world) { w.restore = noRestore }},
	}
}

// register takes a Node that exists as it is.
func (w *world) register() {
	w.worker.starts = false
	if w.node.owner == node.NoNode && !w.worker.hasOtherNode {
		w.node = nodeObject{owner: node.Unmarked}
	}
}

// loseNode lets a kubelet that Cluster API has not seen yet start later.
func (w *world) loseNode() {
	w.node = nodeObject{}
	w.worker.starts = w.worker.starts || w.worker.state == joining
}

// harm finds a worker that works, and that a MachineHealthCheck would delete.
func (w *world) harm() (Invariant, string) {
	m := w.worker
	looksFailed := w.node.owner == node.NoNode || (w.node.owner == node.Own && w.node.silent)
	isChecked := m.state == joined && !m.kept && !m.paused
	if isChecked && m.runs() && looksFailed {
		return WorkerStays, "the MachineHealthCheck runs"
	}
	return withoutAnyProblems, ""
}

// carryOut takes a step as package nodes does, and returns the invariant that the step violates.
func (w *world) carryOut(step node.Step) Invariant {
	m := &w.worker
	if m.paused && step != node.Nothing {
		return UserIsRespected
	}
	switch step {
	case node.Keep:
		m.kept, m.afterRestore = true, m.afterRestore || w.restore != noRestore
	case node.Release:
		m.kept, m.afterRestore, m.hadTime = false, false, false
	case node.Mark:
		w.node.owner = node.Own
	case node.Rename:
		m.hasOtherNode, w.node = false, nodeObject{owner: node.Unmarked}
	case node.Restart:
		if m.protected {
			return UserIsRespected
		}
		m.starts = true
	case node.Delete:
		// The pods of a restored Node are those of the data.
		if w.node.isTaken || w.serverJoins || (w.node.hasPods && !m.afterRestore) {
			return NodeInUseStays
		}
		w.node.deleting = true
	default:
	}
	return withoutAnyProblems
}
