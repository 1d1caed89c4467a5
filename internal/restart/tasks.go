package restart

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

const (
	// startTime is how long the pod of a Switch may take to start before it is deleted. Otherwise a kubelet that comes back
	// much later would restart RKE2, when the checks that allowed the restart are outdated.
	startTime = 45 * time.Second
	// renewTime is how long the pod of a Prepare may take to start before it is created again.
	renewTime = 90 * time.Second
	// askInterval is the least time between two pods that ask for the result of a Switch.
	askInterval = 30 * time.Second
)

// Report is the state of a step, with the fields of model.Change.
type Report struct {
	State            model.ChangeState
	Message, Refusal string
}

func refusedIn(state model.ChangeState, why string) Report { return Report{state, why, why} }

// Prepared returns the result of a Prepare. before is the previous Report. If the pod waits for its input, Prepared sends
// the task that render returns.
func (c *Changer) Prepared(ctx context.Context, cluster *workload.Cluster, task nodetask.Task, before Report,
	render func(context.Context) (nodetask.Task, error),
) (Report, error) {
	result, err := nodetask.Look(ctx, cluster.Client(), task)
	if err != nil {
		return Report{}, err
	}
	latest := Report{State: model.ChangeRunning, Message: result.Message}
	switch result.State {
	case nodetask.AwaitsInput:
		if task, err = render(ctx); err == nil {
			err = nodetask.Send(ctx, cluster, task)
		}
	case nodetask.Pending:
		// A new pod proves nothing until it runs, so the previous refusal stays.
		latest, err = c.awaitStart(ctx, cluster, task, cmp.Or(result.Message, before.Refusal))
	case nodetask.Running:
	case nodetask.Succeeded:
		latest.State = model.ChangeSucceeded
	case nodetask.Needless:
		latest.State = needless
	case nodetask.Absent:
		latest = refusedIn(model.ChangeBlocked, result.Message)
		latest.Message = cmp.Or(result.Message, "the pod of the task was deleted, or has ended without a result")
	default:
		latest.State = model.ChangeBlocked
	}
	if refused, is := errors.AsType[nodetask.Refused](err); is {
		return Report{State: model.ChangeBlocked, Message: refused.Reason}, nil
	}
	return latest, err
}

// awaitStart renews the pod of a Prepare that does not start. The record keeps its ID and its state, so that the planner
// sees for how long the host has run no task.
func (c *Changer) awaitStart(ctx context.Context, cluster *workload.Cluster, task nodetask.Task, cause string) (Report, error) {
	pending := task.ID + " is not prepared"
	if c.ages.of(pending, c.now()) < renewTime {
		return refusedIn(model.ChangeRunning, cause), nil
	}
	c.ages.forget(pending)
	delay, err := nodetask.Diagnose(ctx, cluster.Client(), task)
	if err != nil || delay.Pulls {
		return Report{State: model.ChangeRunning, Message: "the kubelet pulls the image of the task's pod"}, err
	}
	cause = cmp.Or(delay.Cause, "the kubelet of Node "+task.Node+" has not started the task's pod")
	err = nodetask.Renew(ctx, cluster.Client(), task)
	if refused, is := errors.AsType[nodetask.Refused](err); is {
		return refusedIn(model.ChangeBlocked, refused.Reason), nil
	}
	return refusedIn(model.ChangeRunning, cause), err
}

// results are the final states of a Switch.
var results = map[nodetask.State]model.ChangeState{
	nodetask.Succeeded: model.ChangeSucceeded, nodetask.Canceled: model.ChangeCanceled,
	nodetask.Reverted: model.ChangeReverted, nodetask.Failed: model.ChangeFailed,
}

// Switched returns the result of a Switch. before is the previous Report. If no pod reports the result, the task Read
// asks the host. Without an answer of the host, the state stays ChangeRunning.
func (c *Changer) Switched(ctx context.Context, cluster *workload.Cluster, task nodetask.Task, before Report) (Report, error) {
	return c.switched(ctx, cluster, task, before, func() (bool, error) { return false, nil })
}

// switched is Switched, but sends the Switch again instead of a Read if mayRepeat allows that.
func (c *Changer) switched(ctx context.Context, cluster *workload.Cluster, task nodetask.Task, before Report, mayRepeat func() (bool, error)) (Report, error) {
	pending, refused := task.ID+" pending", task.ID+" refused"
	task, result, err := lookForResult(ctx, cluster, task)
	cause := result.Message
	switch {
	case err != nil:
	case results[result.State] != "":
		return Report{State: results[result.State], Message: result.Message}, nil
	case result.State == nodetask.Absent:
		c.ages.forget(pending)
		var refusal string
		refusal, err = c.ask(ctx, cluster, task, mayRepeat)
		cause = cmp.Or(refusal, cause)
	case result.State != nodetask.Pending:
		before = Report{}
	case c.ages.of(pending, c.now()) > startTime:
		delay, _ := nodetask.Diagnose(ctx, cluster.Client(), task) // the pod must go in any case
		cause = delay.Cause
		err = nodetask.Remove(ctx, cluster.Client(), task.Node)
	}
	// A restart ends pods, and an API server that starts refuses them. So only a cause that lasts is a refusal.
	switch cause = cmp.Or(cause, before.Message); {
	case err != nil || cause == "":
		c.ages.forget(refused)
	case c.ages.of(refused, c.now()) >= startTime || before.Refusal != "":
		return refusedIn(model.ChangeRunning, cause), nil
	}
	return Report{State: model.ChangeRunning, Message: cause}, err
}

// lookForResult returns the task whose pod reports on a Switch, with its state.
func lookForResult(ctx context.Context, cluster *workload.Cluster, task nodetask.Task) (nodetask.Task, nodetask.Result, error) {
	result, err := nodetask.Look(ctx, cluster.Client(), task)
	if err != nil || result.State != nodetask.Absent {
		return task, result, err
	}
	task.Verb = nodetask.Read
	read, err := nodetask.Look(ctx, cluster.Client(), task)
	if read.State == nodetask.Absent {
		read.Message = cmp.Or(read.Message, result.Message)
	}
	return task, read, err
}

// ask creates a pod that reports the result of a Switch, and returns why that is refused, empty if it is not.
func (c *Changer) ask(ctx context.Context, cluster *workload.Cluster, task nodetask.Task, mayRepeat func() (bool, error)) (refusal string, err error) {
	asked := task.ID + " asked"
	if !c.ages.every(asked, askInterval, c.now()) {
		return "", nil
	}
	task.Verb = nodetask.Read
	task.Repeated, err = mayRepeat()
	if task.Repeated {
		task.Verb = nodetask.Switch
	}
	if err == nil {
		err = nodetask.Start(ctx, cluster.Client(), task)
	}
	switch refused, is := errors.AsType[nodetask.Refused](err); {
	case is && task.Repeated:
		return refused.Reason, nil
	case is:
		return "the result can't be read from the host: " + refused.Reason, nil
	case err != nil:
		c.ages.forget(asked)
	}
	return "", err
}
