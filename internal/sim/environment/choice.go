package environment

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// Verb is the kind of a Choice.
type Verb uint8

// The verbs, one for each kind of model.Action.
const (
	Nothing Verb = iota
	Create
	Delete
	RestoreHooks
	Exclude
	ReleasePreDrain
	MoveLeader
	RequestRemoval
	RemoveMember
	ReleasePreTerminate
	DropHooks
	Finish
	StartRestore
	DeletePreviousNodes
	CompleteRestore
	TakeSnapshot
	SetNodeRef
	BlockJoins
	AllowJoins
	RefuseRestore
	PrepareChange
	AnnounceRestart
	DrainNode
	RestartServer
	AllowRemediation
	EndChange
	TakeSlot
	ReleaseSlot
	AdvanceRotation
	CallSupervisor
	RestartWorker
	RefuseRotation
	CompleteRotation
	MoveVirtualIP
	DeleteNode
	PrepareWorker
	UpgradeWorkers
	ConfirmBackup
)

// Choice is a decision of the planner about a View. On and To are servers as
// the planner sees them. The planner chooses among servers that look alike by
// age and name, which a World does not hold: each of these servers is a
// possible target.
type Choice struct {
	Verb   Verb
	On, To VisibleServer
	// First is for Create: the server starts the cluster.
	First bool
	// Restored is for Create: the server starts with restored data.
	Restored bool
	// Previous is for Create: the server gets the configuration of the other servers, and not the spec.
	Previous bool
	// PreTerminateOnly is for RestoreHooks.
	PreTerminateOnly bool
	// Remediate is for Delete: a MachineHealthCheck requests the replacement.
	Remediate bool
	// All is for Delete: the whole control plane is deleted.
	All bool
	// Precondition is for RemoveMember.
	Precondition model.Precondition
	// Purpose is for PrepareChange and PrepareWorker.
	Purpose model.RestartPurpose
	// OnlyRenews is for PrepareChange.
	OnlyRenews bool
	// Outcome is for EndChange.
	Outcome model.Outcome
	// Step and Round are for AdvanceRotation.
	Step  RotationStep
	Round uint8
}

// Instruction is a model.Action as a Choice with the names of its targets.
type Instruction struct {
	Choice
	machine, toMachine string
	member, to         uint64
}

// InstructionOf returns the Instruction for an action. A nil action is Nothing.
func InstructionOf(a model.Action) Instruction { //nolint:funlen // a table
	switch a := a.(type) {
	case nil:
		return Instruction{}
	case model.CreateMachine:
		return Instruction{Choice: Choice{Verb: Create, First: a.Purpose == model.First, Restored: a.Purpose == model.Restored, Previous: a.Like != ""}}
	case model.DeleteMachine:
		return Instruction{Choice: Choice{Verb: Delete, Remediate: a.Remediate, All: a.All}, machine: a.Machine}
	case model.RestoreHooks:
		return Instruction{Choice: Choice{Verb: RestoreHooks, PreTerminateOnly: a.PreTerminateOnly}, machine: a.Machine}
	case model.ExcludeFromLoadBalancers:
		return Instruction{Choice: Choice{Verb: Exclude}, machine: a.Machine}
	case model.ReleasePreDrainHook:
		return Instruction{Choice: Choice{Verb: ReleasePreDrain}, machine: a.Machine}
	case model.MoveLeader:
		return Instruction{Choice: Choice{Verb: MoveLeader}, member: a.From, to: a.To}
	case model.RequestMemberRemoval:
		return Instruction{Choice: Choice{Verb: RequestRemoval}, machine: a.Machine}
	case model.RemoveMember:
		return Instruction{Choice: Choice{Verb: RemoveMember, Precondition: a.Precondition}, member: a.Member}
	case model.ReleasePreTerminateHook:
		return Instruction{Choice: Choice{Verb: ReleasePreTerminate}, machine: a.Machine}
	case model.DropHooks:
		return Instruction{Choice: Choice{Verb: DropHooks}, machine: a.Machine}
	case model.FinishDeletion:
		return Instruction{Choice: Choice{Verb: Finish}}
	case model.StartRestore:
		return Instruction{Choice: Choice{Verb: StartRestore}}
	case model.RefuseRestore:
		return Instruction{Choice: Choice{Verb: RefuseRestore}}
	case model.DeletePreviousNodes:
		return Instruction{Choice: Choice{Verb: DeletePreviousNodes}}
	case model.CompleteRestore:
		return Instruction{Choice: Choice{Verb: CompleteRestore}}
	case model.TakeSnapshot:
		return Instruction{Choice: Choice{Verb: TakeSnapshot}}
	case model.SetNodeRef:
		return Instruction{Choice: Choice{Verb: SetNodeRef}, machine: a.Machine}
	case model.BlockJoins:
		return Instruction{Choice: Choice{Verb: BlockJoins}}
	case model.AllowJoins:
		return Instruction{Choice: Choice{Verb: AllowJoins}}
	case model.PrepareChange:
		return Instruction{Choice: Choice{Verb: PrepareChange, Purpose: recorded(a.Purpose), OnlyRenews: a.Purpose == model.ForRenewal}, machine: a.Machine}
	case model.PrepareWorker:
		return Instruction{Choice: Choice{Verb: PrepareWorker, Purpose: a.Purpose}}
	case model.ConfirmBackup:
		return Instruction{Choice: Choice{Verb: ConfirmBackup}}
	case model.UpgradeWorkers:
		return Instruction{Choice: Choice{Verb: UpgradeWorkers}}
	case model.AnnounceRestart:
		return Instruction{Choice: Choice{Verb: AnnounceRestart}, machine: a.Machine}
	case model.DrainNode:
		return Instruction{Choice: Choice{Verb: DrainNode}, machine: a.Machine}
	case model.RestartServer:
		return Instruction{Choice: Choice{Verb: RestartServer}, machine: a.Machine}
	case model.AllowRemediation:
		return Instruction{Choice: Choice{Verb: AllowRemediation}, machine: a.Machine}
	case model.EndChange:
		return Instruction{Choice: Choice{Verb: EndChange, Outcome: a.Outcome}, machine: a.Machine}
	case model.MoveVirtualIP:
		return Instruction{Choice: Choice{Verb: MoveVirtualIP}, machine: a.From, toMachine: a.To}
	case model.DeleteNode:
		return Instruction{Choice: Choice{Verb: DeleteNode}}
	case model.TakeSlot:
		return Instruction{Choice: Choice{Verb: TakeSlot}}
	case model.ReleaseSlot:
		return Instruction{Choice: Choice{Verb: ReleaseSlot}}
	case model.AdvanceRotation:
		return Instruction{Choice: Choice{Verb: AdvanceRotation, Step: stepOf(a.Step), Round: uint8(a.Round)}}
	case model.CallSupervisor:
		return Instruction{Choice: Choice{Verb: CallSupervisor}, machine: a.Machine}
	case model.RestartWorker:
		return Instruction{Choice: Choice{Verb: RestartWorker}}
	case model.RefuseRotation:
		return Instruction{Choice: Choice{Verb: RefuseRotation}}
	case model.CompleteRotation:
		return Instruction{Choice: Choice{Verb: CompleteRotation}}
	default:
		panic(fmt.Sprintf("the model does not know the action %T", a))
	}
}

// Indices returns the indices of the targets, -1 for none.
func (o Instruction) Indices(n *Names) (on, to int) {
	on, to = -1, -1
	switch {
	case o.machine != "":
		on = mustFind(slices.Index(n.Machine[:], o.machine), o.machine)
	case o.member != 0:
		on = mustFind(slices.Index(n.Member[:], o.member), o.member)
	}
	switch {
	case o.toMachine != "":
		to = mustFind(slices.Index(n.Machine[:], o.toMachine), o.toMachine)
	case o.to != 0:
		to = mustFind(slices.Index(n.Member[:], o.to), o.to)
	}
	return on, to
}

// mustFind panics if the planner names an object that is not in the Observation.
func mustFind(index int, what any) int {
	if index < 0 {
		panic(fmt.Sprintf("the planner names %v, which is not in the observation", what))
	}
	return index
}

// ChoiceOf returns the Choice of an Instruction, with the targets as the
// planner sees them.
func (v *View) ChoiceOf(o Instruction, n *Names) Choice {
	on, to := o.Indices(n)
	if on >= 0 {
		o.On = v.Servers[on]
	}
	if to >= 0 {
		o.To = v.Servers[to]
	}
	return o.Choice
}
