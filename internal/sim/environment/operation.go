package environment

import "github.com/drover-project/drover/internal/model"

// OperationKind is the kind of the current operation.
type OperationKind uint8

// The kinds of operations.
const (
	NoOperation OperationKind = iota
	Restore
	numOperations
)

// Stage is the progress of an operation.
type Stage uint8

// The stages of an operation.
const (
	// Unverified: the object of the user exists, and Drover has not checked the request.
	Unverified Stage = iota
	// Verified: the request is checked. For a restore, a copy of the data is in the bucket.
	Verified
	// Started: the operation can't be canceled any more.
	Started
)

// Operation is the current operation: what a user has requested. There is at most one, and the zero value is none.
type Operation struct {
	Kind  OperationKind
	Stage Stage

	// The other fields belong to a restore.

	// LossAccepted is true when the user has confirmed the loss of newer data.
	LossAccepted bool
	// StorageAway is true while the bucket with the restored data is unreachable.
	StorageAway bool
	// PreviousNodes is true while the restored data contain Nodes of previous servers.
	PreviousNodes bool
	// OnHost is true for a cluster without a bucket, whose only server restores the data itself.
	OnHost bool
	// FromMember is true for a restore of the data of a surviving member.
	FromMember bool
	// NewerSnapshot is true if the bucket has a newer snapshot than the data.
	NewerSnapshot bool
	// OtherCluster is true for the data of another cluster, OtherClusterAccepted when the
	// user has confirmed that.
	OtherCluster, OtherClusterAccepted bool
	// Supersedes is true until the start if another restore has started before.
	Supersedes bool
	// CopyGone is true when the copy of the restore that has started is deleted for good.
	CopyGone bool
}

// behavior is what the model knows of one kind of operation. The functions take values:
// a pointer would move every World of an exploration to the heap.
type behavior struct {
	// replacesData is true if the operation deletes all servers without the usual order,
	// and brings data of its own.
	replacesData bool
	// steps appends the possible steps of the kind, also without a current operation. apply
	// carries out a step, and ignores those of other kinds.
	steps func(out []Step, w World) []Step
	apply func(w World, k Kind) World
	// act carries out an action that only this kind has.
	act func(w World, v Verb) (World, outcome)
	// normalize removes what has no effect.
	normalize func(w World) World
	// recovers reports whether the operation leads to the goal without quorum.
	recovers func(w World) bool
	// look adds to a View what Drover sees only during the operation.
	look func(w World, v View) View
	// observation returns the current operation for the planner. fromObservation is the reverse,
	// and returns the zero Operation for another kind.
	observation     func(v View) model.Operation
	fromObservation func(o model.Operation) Operation
}

var behaviors = [numOperations]behavior{
	Restore: {
		replacesData: true, steps: restoreSteps, apply: applyRestore, act: actInRestore, normalize: normalizeRestore,
		recovers: restoreRecovers, look: lookAtRestore, observation: restoreObservation, fromObservation: restoreOf,
	},
}

// active reports whether there is a current operation.
func (o Operation) active() bool { return o.Kind != NoOperation }

// replacesData reports whether the data of the current servers are no longer needed.
func (o Operation) replacesData() bool { return behaviors[o.Kind].replacesData && !o.OnHost }

// deletesServers reports whether servers are deleted without the usual order.
func (o Operation) deletesServers() bool { return o.Stage == Started && o.replacesData() }

// recorded returns the part of the operation that the management cluster shows.
func (o Operation) recorded() Operation {
	o.StorageAway = false
	o.PreviousNodes = false
	o.CopyGone = false
	return o
}

func operationSteps(out []Step, w *World) []Step {
	if w.WholeDeleted {
		return out
	}
	for i := NoOperation + 1; i < numOperations; i++ {
		out = behaviors[i].steps(out, *w)
	}
	return out
}

func (w *World) applyOperation(k Kind) {
	for i := NoOperation + 1; i < numOperations; i++ {
		*w = behaviors[i].apply(*w, k)
	}
}

// operate carries out an action of the active operation.
func (w *World) operate(v Verb) outcome {
	var out outcome
	if w.Operation.active() {
		*w, out = behaviors[w.Operation.Kind].act(*w, v)
	}
	return out
}

// normalizeOperation also removes the remains of an operation that is over.
func (w *World) normalizeOperation() {
	for i := range w.Servers {
		if s := &w.Servers[i]; s.Purpose == model.ForRestore && !w.Operation.OnHost {
			s.Undesired = true
		}
	}
	if w.Operation.active() && !w.WholeDeleted {
		*w = behaviors[w.Operation.Kind].normalize(*w)
		return
	}
	w.Operation = Operation{}
	for i := range w.Servers {
		w.Servers[i].Restored = false
		w.Servers[i].PreviousRestored = false
		w.Servers[i].Ahead = false
	}
}

func (w *World) operationRecovers() bool {
	return w.Operation.active() && behaviors[w.Operation.Kind].recovers(*w)
}

func (w *World) lookAtOperation(v *View) {
	if w.Operation.active() {
		*v = behaviors[w.Operation.Kind].look(*w, *v)
	}
}

// operation returns the current operation for the planner.
func (v *View) operation() model.Operation {
	if !v.Operation.active() {
		return model.Operation{}
	}
	return behaviors[v.Operation.Kind].observation(*v)
}

// operationOf returns what an Observation shows of the current operation.
func operationOf(o model.Operation) Operation {
	for i := NoOperation + 1; i < numOperations; i++ {
		if seen := behaviors[i].fromObservation(o); seen.active() {
			return seen
		}
	}
	return Operation{}
}
