package rotation

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	ctrl "sigs.k8s.io/controller-runtime"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	engine "github.com/drover-project/drover/internal/plan/worker"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// Reasons of events on the control plane.
const (
	// LeftOutEvent names the Nodes that a rotation leaves out.
	//
	// Warning event on: RKE2ControlPlane.
	LeftOutEvent = "WorkersLeftOut"
	// WorkerNoteEvent contains the remarks of a host that has restarted, such as a token that has stayed.
	//
	// Warning event on: RKE2ControlPlane.
	WorkerNoteEvent = "WorkerRestartNote"
)

// workerRestart is the restart.Worker of a rotation. Steps are recorded before their tasks, and each task can be started again:
//
//	Prepare, no state   the Machine is claimed, and the task Prepare is started
//	Prepare, Running    the task Prepare runs
//	Announce            the task Switch is started, and may already run
//	Switch              the host has the task; without a pod, the task Read asks for the result
type workerRestart struct {
	*visit
	worker
	save func() error
	// attempt is the record, or a later result that the next step consumes. The record must not show Blocked or Canceled
	// before the claim is removed, because the next worker may then begin.
	attempt record.WorkerRestart
	// stale is true if the record has changed since the scope was loaded.
	stale bool
}

// Restart begins the restart of a worker. save stores r, and must fail if the record has changed since the read.
func (w *Workers) Restart(ctx context.Context, s *scope.Scope, r *record.Rotation, node string, save func() error) error {
	if isBusy(r.Worker) {
		return fmt.Errorf("the restart of Node %s has not ended", r.Worker.Node)
	}
	v, err := w.visit(ctx, s, r)
	if err != nil {
		return err
	}
	t := &workerRestart{visit: v, save: save}
	if err := t.record(newRestart(node)); err != nil {
		return err
	}
	return t.drive(ctx)
}

func newRestart(node string) record.WorkerRestart {
	return record.WorkerRestart{Node: node, Task: rand.String(12), Step: model.StepPrepare}
}

// Drive continues the restart that has begun, and begins no other worker's. r may be nil or in any step.
func (w *Workers) Drive(ctx context.Context, s *scope.Scope, r *record.Rotation, save func() error) error {
	switch {
	case s.Paused():
		return nil
	case r == nil:
		w.workerLists.Delete(s.ClusterKey())
		return w.sweep(ctx, s)
	case !restartsWorkers(s, r.What):
		return nil
	case r.Step != model.RotationWorkers:
		if r.What == model.Certificates && r.Step == model.RotationRestart && w.workerListOf(s, r) == nil {
			_, _ = w.visit(ctx, s, r) // if the list fails, a later one only contains more Nodes
		}
		return nil
	}
	w.swept.Delete(s.ClusterKey())
	v, err := w.visit(ctx, s, r)
	if err != nil {
		return err
	}
	if note := v.workerList.leftOut(s, r.What); note != "" && note != v.workerList.reported {
		v.workerList.reported = note
		v.warn(LeftOutEvent, "Rotate", note)
	}
	err = v.releaseIdle(ctx)
	if !isBusy(r.Worker) {
		return err
	}
	return errors.Join(err, (&workerRestart{visit: v, save: save, attempt: r.Worker}).drive(ctx))
}

func (v *visit) warn(reason, action, note string) {
	v.Recorder.Eventf(v.s.ControlPlane, nil, corev1.EventTypeWarning, reason, action, "%s", note)
}

func (t *workerRestart) drive(ctx context.Context) error {
	_, err := restart.Drive(ctrl.LoggerInto(ctx, ctrl.LoggerFrom(ctx).WithValues("Node", t.attempt.Node)), t)
	return err
}

// Read implements restart.Worker. Read uses no cached Machine, which may lack the claim.
func (t *workerRestart) Read(ctx context.Context) (err error) {
	if t.stale, err = t.isStale(ctx); err != nil {
		return err
	}
	if t.worker, err = t.read(ctx, t.attempt.Node); err != nil || t.machine == nil {
		return err
	}
	t.machine, err = t.current(ctx, t.machine)
	return err
}

// Facts implements restart.Worker.
func (t *workerRestart) Facts() engine.Facts {
	f := t.factsOf(t.worker, t.attempt)
	f.Rotation.Stale = t.stale
	return f
}

// Do implements restart.Worker.
func (t *workerRestart) Do(ctx context.Context, d engine.Decision) error {
	preparing := t.attempt.Step == model.StepPrepare
	switch d.Step {
	case engine.Prepare:
		return t.notePreparation(t.startPrepare(ctx))
	case engine.Follow:
		if preparing {
			return t.notePreparation(t.Changer.Prepared(ctx, t.cluster, t.task(nodetask.Prepare), t.report(), t.preparation))
		}
		return t.followSwitch(ctx)
	case engine.Announce:
		return t.record(t.at(model.StepAnnounce, model.ChangeRunning, ""))
	case engine.Switch:
		return t.startSwitch(ctx)
	case engine.AskHost:
		return t.record(t.at(model.StepSwitch, model.ChangeRunning, ""))
	case engine.Repeat:
		if err := nodetask.Remove(ctx, t.cluster.Client(), t.node.Name); err != nil {
			return err
		}
		return t.record(newRestart(t.node.Name))
	case engine.Accept:
		return t.accept(ctx)
	case engine.Drop:
		return t.end(ctx, record.WorkerRestart{})
	case engine.GiveUp:
		if preparing {
			return t.end(ctx, t.at(model.StepPrepare, model.ChangeBlocked, d.Message))
		}
		return t.end(ctx, t.attempt)
	default:
		return fmt.Errorf("a rotation has no step %s", d.Step)
	}
}

func (t *workerRestart) notePreparation(latest restart.Report, err error) error {
	if err != nil {
		return err
	}
	t.attempt = t.with(model.StepPrepare, latest)
	if latest.State != model.ChangeRunning {
		return nil
	}
	return t.record(t.attempt)
}

func (t *workerRestart) followSwitch(ctx context.Context) error {
	latest, err := t.Changer.Switched(ctx, t.cluster, t.task(nodetask.Switch), t.report())
	if err != nil {
		return err
	}
	t.attempt = t.with(model.StepSwitch, latest)
	if latest.State == model.ChangeCanceled {
		return nil
	}
	if err := t.record(t.attempt); err != nil || !engine.HasFailed(latest.State) {
		return err
	}
	return nodetask.Remove(ctx, t.cluster.Client(), t.node.Name)
}

// preparation returns the task Prepare with its change. The error is a Refused if the user has to correct a Secret.
func (t *workerRestart) preparation(ctx context.Context) (task nodetask.Task, err error) {
	task = t.task(nodetask.Prepare)
	task.HealthTimeout = t.s.ControlPlane.Spec.Rollout.InPlace.HealthTimeout()
	if task.Change, err = t.change(ctx, t.worker); errors.As(err, new(*secrets.ContentError)) {
		err = nodetask.Refused{Reason: err.Error()}
	}
	return task, err
}

func (t *workerRestart) startPrepare(ctx context.Context) (restart.Report, error) {
	task, err := t.preparation(ctx)
	if err == nil {
		err = t.claim(ctx, t.machine)
	}
	if err == nil {
		err = nodetask.Start(ctx, t.cluster.Client(), task)
	}
	if errors.As(err, &nodetask.Refused{}) {
		return restart.Report{State: model.ChangeBlocked, Message: err.Error()}, nil
	}
	return restart.Report{State: model.ChangeRunning}, err
}

func (t *workerRestart) startSwitch(ctx context.Context) error {
	var refused nodetask.Refused
	if err := nodetask.Start(ctx, t.cluster.Client(), t.task(nodetask.Switch)); err != nil && !errors.As(err, &refused) {
		return err
	}
	return t.record(t.at(model.StepSwitch, model.ChangeRunning, refused.Reason))
}

// accept marks the Node first, so that an interrupted end is repeated.
func (t *workerRestart) accept(ctx context.Context) error {
	err := t.cluster.PatchNode(ctx, t.node, func(node *corev1.Node) {
		metav1.SetMetaDataAnnotation(&node.ObjectMeta, controlplanev1.RotatedAnnotation, t.r.Mark())
	})
	if err != nil {
		return err
	}
	if note := t.r.Worker.Message; note != "" {
		t.warn(WorkerNoteEvent, "Restart "+t.r.Worker.Task, "Node "+t.node.Name+" has restarted: "+note)
	}
	delete(t.workerList.entries, t.node.Name)
	return t.end(ctx, record.WorkerRestart{})
}

// end removes the tasks and the claim, and then records the outcome. Without the claim, tasks may belong to a change in place.
func (t *workerRestart) end(ctx context.Context, outcome record.WorkerRestart) error {
	if t.machine == nil || restart.Claimant(t.machine) != "" {
		if err := nodetask.Remove(ctx, t.cluster.Client(), t.r.Worker.Node); err != nil {
			return err
		}
	}
	if t.described().Frozen() == "" {
		if err := t.unclaim(ctx, t.machine); err != nil {
			return err
		}
	}
	err := t.record(outcome)
	t.attempt = record.WorkerRestart{} // only the next visit reads the outcome, for the list of workers
	return err
}

func (t *workerRestart) task(verb nodetask.Verb) nodetask.Task {
	return nodetask.Task{ID: t.r.Worker.Task, Verb: verb, Node: t.r.Worker.Node}
}

func (t *workerRestart) at(step model.ChangeStep, state model.ChangeState, message string) record.WorkerRestart {
	return t.with(step, restart.Report{State: state, Message: message})
}

func (t *workerRestart) with(step model.ChangeStep, latest restart.Report) record.WorkerRestart {
	next := t.r.Worker
	next.Step = step
	next.State = latest.State
	next.Message = latest.Message
	next.Refusal = latest.Refusal
	return next
}

func (t *workerRestart) report() restart.Report {
	return restart.Report{State: t.attempt.State, Message: t.attempt.Message, Refusal: t.attempt.Refusal}
}

// record saves the next state of the restart, if the state is another one.
func (t *workerRestart) record(next record.WorkerRestart) error {
	t.attempt = next
	before := t.r.Worker
	if next == before {
		return nil
	}
	t.r.Worker = next
	if err := t.save(); err != nil {
		t.r.Worker = before
		return err
	}
	return nil
}
