package model

import (
	"maps"
	"reflect"
	"slices"
)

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
	ClassFollow    Class = "upgrade workers"
	// ClassOperate is the class of an operation's own steps.
	ClassOperate Class = "begin another operation"
)

// actions has one empty value of each kind of Action, by class.
var actions = map[Class][]Action{
	ClassJoin: {CreateMachine{}, AllowJoins{}, TakeSnapshot{}},
	ClassLeave: {
		DeleteMachine{}, ExcludeFromLoadBalancers{}, SetNodeRef{}, BlockJoins{}, ReleasePreDrainHook{}, MoveLeader{}, MoveVirtualIP{},
		RequestMemberRemoval{}, RemoveMember{}, ReleasePreTerminateHook{}, DeleteNode{}, DropHooks{}, FinishDeletion{},
	},
	ClassRestart:   {PrepareChange{}, PrepareWorker{}, AnnounceRestart{}, DrainNode{}, RestartServer{}, AllowRemediation{}, EndChange{}},
	ClassKeepHooks: {RestoreHooks{}},
	ClassQueue:     {TakeSlot{}, ReleaseSlot{}},
	ClassFollow:    {UpgradeWorkers{}},
	ClassOperate: {
		ConfirmBackup{}, StartRestore{}, RefuseRestore{}, DeletePreviousNodes{}, CompleteRestore{},
		AdvanceRotation{}, CallSupervisor{}, RestartWorker{}, RefuseRotation{}, CompleteRotation{},
	},
}

// Actions returns one empty value of each kind of Action.
func Actions() []Action {
	var all []Action
	for _, class := range slices.Sorted(maps.Keys(actions)) {
		all = append(all, actions[class]...)
	}
	return all
}

var classOf = func() map[reflect.Type]Class {
	out := map[reflect.Type]Class{}
	for class, kinds := range actions {
		for _, a := range kinds {
			out[reflect.TypeOf(a)] = class
		}
	}
	return out
}()

// ClassOf returns the class of an action.
func ClassOf(a Action) Class { return classOf[reflect.TypeOf(a)] }
