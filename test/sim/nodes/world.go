// Package nodes explores the rules of package plan/node: one name of a host, with the worker that has the name now, the
// Node, a MachineHealthCheck, and restores. It checks I45. A second model has the deletion of a worker's host.
package nodes

import "github.com/drover-project/drover/internal/plan/node"

type machineState uint8

const (
	noMachine machineState = iota
	// joining is a Machine for which Cluster API has found no Node yet.
	joining
	joined
)

type restorePhase uint8

const (
	noRestore restorePhase = iota
	restoreStarted
	// workersProtected means that Drover has no worker left to protect, so that the data may be replaced at any time.
	workersProtected
	dataReplaced
)

type worker struct {
	state             machineState
	paused, protected bool
	// kept, afterRestore and hadTime are as in node.Facts.
	kept, afterRestore, hadTime bool
	// starts is true while the kubelet has yet to register. hasFailed is true if the host is off.
	starts, hasFailed bool
	// hasOtherNode is true if the kubelet has registered with another name than the Machine has noted.
	hasOtherNode bool
}

type nodeObject struct {
	owner              node.Owner
	silent             bool
	cordoned, deleting bool
	// hasPods is true if a host runs pods of the Node that no drain has moved, and that no restore has replaced.
	hasPods bool
	// isTaken is true if the kubelet of a new server uses the Node.
	isTaken bool
}

type world struct {
	worker  worker
	node    nodeObject
	restore restorePhase
	// serverJoins is true until Cluster API has found the Node of a new server.
	serverJoins bool
}

// starts are a worker with its Node, a free host, and the Nodes of previous workers.
var starts = []world{
	{worker: worker{state: joined}, node: nodeObject{owner: node.Own}},
	{},
	{node: nodeObject{owner: node.Removed, hasPods: true}},
	{node: nodeObject{owner: node.Removed, cordoned: true}},
	{node: nodeObject{owner: node.Leaving, cordoned: true}},
}

// Explore visits every state that a number of edits can reach. The result has a path for each violated invariant.
func Explore(rules node.Rules[node.Facts], edits uint8) (states int, violations map[Invariant]string) {
	return model[world]{
		starts:    starts,
		next:      func(w *world) node.Step { return rules.Next(w.facts()) },
		carryOut:  (*world).carryOut,
		moves:     (*world).moves,
		harm:      (*world).harm,
		isSettled: (*world).isSettled,
		settles:   WorkerGetsItsNode,
	}.explore(edits)
}

// facts returns what Drover sees.
func (w *world) facts() node.Facts {
	m, n := w.worker, w.node
	f := node.Facts{DataMayChange: w.restore != noRestore, ServerMayTakeIt: w.serverJoins}
	if m.state != noMachine {
		f.HasMachine, f.Frozen, f.Joined = true, m.paused, m.state == joined
		f.Kept, f.AfterRestore, f.HadTime, f.MayRestart = m.kept, m.afterRestore, m.hadTime, !m.protected
		f.HasOtherNode = m.hasOtherNode
	}
	if n.owner != node.NoNode && m.state != joining {
		f.Owner, f.Ready, f.Silent, f.Cordoned, f.Deleting = n.owner, !n.silent, n.silent, n.cordoned, n.deleting
		f.HasPods = n.hasPods
	}
	return f
}

// runs reports whether the kubelet of the worker runs.
func (m worker) runs() bool { return m.state != noMachine && !m.hasFailed }

// isSettled reports whether the worker works with its own Node, or is left to its MachineHealthCheck, and no Node is left over.
func (w *world) isSettled() bool {
	switch m := w.worker; {
	case w.restore != noRestore, m.kept:
		return false
	case m.state == noMachine:
		return w.node.owner == node.NoNode || w.node.owner == node.Other
	default:
		return m.hasFailed || (m.state == joined && w.node.owner == node.Own && !w.node.silent)
	}
}
