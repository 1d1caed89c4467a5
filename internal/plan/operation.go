package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// class is what an action does to the control plane, in words for messages.
type class string

const (
	join      class = "add a server"
	leave     class = "remove a server"
	restart   class = "restart a server"
	keepHooks class = "restore deletion hooks"
	queue     class = "take or release a place among the concurrent rollouts"
	// operate is the class of an operation's own steps.
	operate class = "begin another operation"
)

// allowed lists, for each kind of operation, the classes of actions that ordinary rules may
// choose while the operation is active. No server joins in the critical steps of a rotation.
var allowed = map[model.OperationKind][]class{
	model.NoOperation:       {join, leave, restart, keepHooks, queue},
	model.RestoreOperation:  nil,
	model.RotationOperation: {join, leave, restart, keepHooks},
}

// classOf returns the class of an action. No operation allows the empty class of an unknown
// action.
func classOf(a model.Action) class {
	switch a.(type) {
	case model.CreateMachine, model.AllowJoins, model.TakeSnapshot:
		return join
	case model.DeleteMachine, model.ExcludeFromLoadBalancers, model.SetNodeRef, model.BlockJoins, model.ReleasePreDrainHook, model.MoveLeader,
		model.MoveVirtualIP, model.RequestMemberRemoval, model.RemoveMember, model.ReleasePreTerminateHook, model.DropHooks, model.FinishDeletion:
		return leave
	case model.PrepareChange, model.AnnounceRestart, model.DrainNode, model.RestartServer, model.AllowRemediation, model.EndChange:
		return restart
	case model.RestoreHooks:
		return keepHooks
	case model.TakePlace, model.ReleasePlace:
		return queue
	case model.StartRestore, model.RefuseRestore, model.DeleteFormerNodes, model.CompleteRestore,
		model.AdvanceRotation, model.CallSupervisor, model.RestartWorker, model.RefuseRotation, model.CompleteRotation:
		return operate
	default:
		return ""
	}
}

// withinOperation returns the decision of an ordinary rule, or a wait if the active
// operation does not allow the action.
func (v *view) withinOperation(d model.Decision) model.Decision {
	kind, name := v.ActiveOperation()
	if d.Action == nil || slices.Contains(allowed[kind], classOf(d.Action)) && (classOf(d.Action) != join || !v.isCritical()) {
		return d
	}
	return model.Decision{Waits: []model.Wait{{
		Cause:    model.CauseWork,
		Message:  fmt.Sprintf("Drover does not %s while %s %s is active; the next step is to %s", classOf(d.Action), kind, name, d.Action.Describe()),
		Blockers: []model.Blocker{{Kind: string(kind), Name: name, Unblock: fmt.Sprintf("wait until the %s has ended", kind)}},
	}}}
}
