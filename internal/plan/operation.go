package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// priority is how far an operation can hold a rule back.
type priority int

const (
	// ordinary rules change the set of servers or begin a rollout, and may wait for a join.
	ordinary priority = iota
	// essential rules keep the hooks, get rid of failed servers, or restart a server.
	essential
	// operating rules belong to an operation, or end all operations. Nothing holds them back.
	operating
)

// operationStep is the step of the active operation, as far as other rules are concerned.
type operationStep int

const (
	noOperation operationStep = iota
	restoring
	rotating
	// rotatingCritically: no server can join, but a join or a removal that has begun comes first.
	rotatingCritically
	// rotatingUrgently: no server can join, and the rotation comes first.
	rotatingUrgently
)

// allowance is what the rules that do not belong to an operation may do.
type allowance struct {
	// asked is the lowest priority of the rules that are asked.
	asked priority
	// worksOn is the purpose for which servers are restarted or replaced. ForChange stands for the whole rollout.
	worksOn model.RestartPurpose
	// actions are the classes of the actions that are carried out. Any other action becomes a wait.
	actions []model.Class
}

// allowances is the only place where an operation holds rules back.
var allowances = [...]allowance{
	noOperation:        {ordinary, model.ForChange, []model.Class{model.ClassKeepHooks, model.ClassLeave, model.ClassRestart, model.ClassJoin, model.ClassQueue, model.ClassFollow}},
	restoring:          {ordinary, model.ForChange, nil},
	rotating:           {ordinary, model.ForRotation, []model.Class{model.ClassKeepHooks, model.ClassLeave, model.ClassRestart, model.ClassJoin}},
	rotatingCritically: {ordinary, model.ForRotation, []model.Class{model.ClassKeepHooks, model.ClassLeave, model.ClassRestart}},
	rotatingUrgently:   {essential, model.ForRotation, []model.Class{model.ClassKeepHooks, model.ClassLeave, model.ClassRestart}},
}

func (a allowance) asks(s priority) bool { return s >= a.asked }

func (a allowance) permits(c model.Class) bool { return slices.Contains(a.actions, c) }

func (a allowance) suspendsRollout() bool { return a.worksOn != model.ForChange }

func (v *view) operationStep() operationStep {
	switch {
	case v.Restore != nil:
		return restoring
	case !v.Rotation.Active():
		return noOperation
	case !v.isCritical():
		return rotating
	case v.inStep(model.RotationRestart) && v.finishesJoinOrRemoval():
		return rotatingCritically
	default:
		return rotatingUrgently
	}
}

// withinOperation returns a decision, or a wait if the active operation does not allow the action.
func (v *view) withinOperation(d model.Decision) model.Decision {
	if d.Action == nil || v.allowed.permits(model.ClassOf(d.Action)) {
		return d
	}
	kind, name := v.ActiveOperation()
	return model.Decision{Waits: []model.Wait{{
		Cause:    model.CauseWork,
		Message:  fmt.Sprintf("Drover does not %s while %s %s is active; the next step is to %s", model.ClassOf(d.Action), kind, name, d.Action.Describe()),
		Blockers: []model.Blocker{{Kind: string(kind), Name: name, Unblock: fmt.Sprintf("wait until the %s has ended", kind)}},
	}}}
}
