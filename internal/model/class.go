package model

// Class is what an action does to the control plane, in words for messages. An operation allows or forbids actions by
// their class.
type Class string

// The classes.
const (
	ClassJoin      Class = "add a server"
	ClassLeave     Class = "remove a server"
	ClassRestart   Class = "restart a server"
	ClassKeepHooks Class = "restore deletion hooks"
	ClassQueue     Class = "take or release a rollout slot"
	// ClassOperate is the class of an operation's own steps.
	ClassOperate Class = "begin another operation"
)

// ClassOf returns the class of an action.
func ClassOf(a Action) Class { return a.class() }

func (CreateMachine) class() Class { return ClassJoin }
func (AllowJoins) class() Class    { return ClassJoin }
func (TakeSnapshot) class() Class  { return ClassJoin }

func (DeleteMachine) class() Class            { return ClassLeave }
func (ExcludeFromLoadBalancers) class() Class { return ClassLeave }
func (SetNodeRef) class() Class               { return ClassLeave }
func (BlockJoins) class() Class               { return ClassLeave }
func (ReleasePreDrainHook) class() Class      { return ClassLeave }
func (MoveLeader) class() Class               { return ClassLeave }
func (MoveVirtualIP) class() Class            { return ClassLeave }
func (RequestMemberRemoval) class() Class     { return ClassLeave }
func (RemoveMember) class() Class             { return ClassLeave }
func (ReleasePreTerminateHook) class() Class  { return ClassLeave }
func (DeleteNode) class() Class               { return ClassLeave }
func (DropHooks) class() Class                { return ClassLeave }
func (FinishDeletion) class() Class           { return ClassLeave }

func (PrepareChange) class() Class    { return ClassRestart }
func (PrepareWorker) class() Class    { return ClassRestart }
func (AnnounceRestart) class() Class  { return ClassRestart }
func (DrainNode) class() Class        { return ClassRestart }
func (RestartServer) class() Class    { return ClassRestart }
func (AllowRemediation) class() Class { return ClassRestart }
func (EndChange) class() Class        { return ClassRestart }

func (RestoreHooks) class() Class { return ClassKeepHooks }

func (TakeSlot) class() Class    { return ClassQueue }
func (ReleaseSlot) class() Class { return ClassQueue }

func (StartRestore) class() Class        { return ClassOperate }
func (RefuseRestore) class() Class       { return ClassOperate }
func (DeletePreviousNodes) class() Class { return ClassOperate }
func (CompleteRestore) class() Class     { return ClassOperate }
func (AdvanceRotation) class() Class     { return ClassOperate }
func (CallSupervisor) class() Class      { return ClassOperate }
func (RestartWorker) class() Class       { return ClassOperate }
func (RefuseRotation) class() Class      { return ClassOperate }
func (CompleteRotation) class() Class    { return ClassOperate }
