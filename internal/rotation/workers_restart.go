package rotation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// Reasons of events on the control plane.
const (
	// LeftOutEvent names the Nodes that a rotation leaves out.
	LeftOutEvent = "WorkersLeftOut"
	// WorkerNoteEvent contains the remarks of a host that has restarted, such as a token that has stayed.
	WorkerNoteEvent = "WorkerRestartNote"
)

const (
	// prepareTime is how long a Prepare may take. Nothing is downloaded.
	prepareTime = 3 * time.Minute
	// recoveryTime is how long the Node of a failed restart must be Ready before the next attempt.
	recoveryTime = 5 * time.Minute
)

// The steps of a restart are recorded before their tasks, and each task can be started again:
//
//	Prepare, no state   the Machine is claimed, and the task Prepare is started
//	Prepare, Running    the task Prepare runs
//	Announce            the task Switch is started, and may already run
//	Switch              the host has the task; without a pod, the task Read asks for the result
type workerRestart struct {
	*visit
	worker
	save func() error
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
	return t.follow(ctx)
}

func newRestart(node string) record.WorkerRestart {
	return record.WorkerRestart{Node: node, Task: rand.String(12), Step: model.StepPrepare}
}

// Follow continues the restart that has begun, and begins no other worker's. r may be nil or in any step.
func (w *Workers) Follow(ctx context.Context, s *scope.Scope, r *record.Rotation, save func() error) error {
	switch {
	case s.Paused():
		return nil
	case r == nil:
		w.rosters.Delete(s.ClusterKey())
		return w.sweep(ctx, s)
	case !restartsWorkers(s, r.What):
		return nil
	case r.Step != model.RotationWorkers:
		if r.What == model.Certificates && r.Step == model.RotationRestart && w.rosterOf(s, r) == nil {
			_, _ = w.visit(ctx, s, r) // a later roster only contains more Nodes
		}
		return nil
	}
	w.swept.Delete(s.ClusterKey())
	v, err := w.visit(ctx, s, r)
	if err != nil {
		return err
	}
	if note := v.roster.leftOut(s, r.What); note != "" && note != v.roster.reported {
		v.roster.reported = note
		v.warn(LeftOutEvent, "Rotate", note)
	}
	if !isBusy(r.Worker) {
		return nil
	}
	return (&workerRestart{visit: v, save: save}).follow(ctx)
}

func (v *visit) warn(reason, action, note string) {
	const maxNote = 1024
	v.Recorder.Eventf(v.s.ControlPlane, nil, corev1.EventTypeWarning, reason, action, "%s", strings.ToValidUTF8(note[:min(len(note), maxNote)], ""))
}

// follow carries out steps until the restart waits or has ended.
func (t *workerRestart) follow(ctx context.Context) error {
	for isBusy(t.r.Worker) {
		before := t.r.Worker
		if err := t.load(ctx); err != nil {
			return err
		}
		if err := t.step(ctx); err != nil || t.r.Worker == before {
			return err
		}
	}
	return nil
}

// load reads the worker without a cache, because a cached Machine may lack the claim.
func (t *workerRestart) load(ctx context.Context) (err error) {
	if t.worker, err = t.read(ctx, t.r.Worker.Node); err != nil || t.machine == nil {
		return err
	}
	key, current := client.ObjectKeyFromObject(t.machine), &clusterv1.Machine{}
	if t.machine, err = current, t.Changer.Live.Get(ctx, key, current); err != nil {
		t.machine = nil
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("failed to read Machine %s: %w", key, err)
	}
	return nil
}

func (t *workerRestart) step(ctx context.Context) error {
	now := t.r.Worker
	switch {
	case t.node == nil || t.exemption() != "" || t.node.Annotations[controlplanev1.RotatedAnnotation] == t.r.Mark():
		return t.end(ctx, record.WorkerRestart{})
	case now.Step == model.StepPrepare:
		return t.prepare(ctx)
	case t.machine != nil && annotations.HasPaused(t.machine):
		return nil
	case now.Step == model.StepAnnounce:
		return t.begin(ctx)
	case now.State == model.ChangeSucceeded:
		return t.finish(ctx)
	case hasFailed(now):
		return t.recover(ctx)
	default:
		return t.await(ctx)
	}
}

// await records the result of the Switch.
func (t *workerRestart) await(ctx context.Context) error {
	state, message, err := t.Changer.Switched(ctx, t.cluster, t.r.Worker.Task, t.node.Name)
	if err != nil {
		return err
	}
	next := t.at(model.StepSwitch, state, message)
	if state == model.ChangeCanceled {
		return t.end(ctx, next)
	}
	if err := t.record(next); err != nil || !hasFailed(next) {
		return err
	}
	return nodetask.Remove(ctx, t.cluster.Client(), t.node.Name)
}

func (t *workerRestart) prepare(ctx context.Context) error {
	now := t.r.Worker
	var state model.ChangeState
	var message string
	var err error
	switch {
	case t.unfit() != "":
		// The roster shows this cause for as long as the cause lasts.
		return t.end(ctx, record.WorkerRestart{})
	case now.State == "":
		state, message, err = t.startPrepare(ctx)
	default:
		state, message, err = restart.Prepared(ctx, t.cluster, t.task(nodetask.Prepare), t.preparation)
	}
	switch {
	case err != nil:
		return err
	case state == model.ChangeSucceeded:
		return t.record(t.at(model.StepAnnounce, model.ChangeRunning, ""))
	case state == model.ChangeRunning && (now.State == "" || t.lasted() < prepareTime):
		return t.record(t.at(model.StepPrepare, state, message))
	}
	if err := t.load(ctx); err != nil { // startPrepare may have changed the Machine
		return err
	}
	return t.end(ctx, t.at(model.StepPrepare, model.ChangeBlocked, cmp.Or(message, "the host has not ended the preparation in time")))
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

func (t *workerRestart) startPrepare(ctx context.Context) (model.ChangeState, string, error) {
	task, err := t.preparation(ctx)
	if err == nil {
		err = t.claim(ctx, t.machine)
	}
	if err == nil {
		err = nodetask.Start(ctx, t.cluster.Client(), task)
	}
	if errors.As(err, &nodetask.Refused{}) {
		return model.ChangeBlocked, err.Error(), nil
	}
	return model.ChangeRunning, "", err
}

// begin starts the Switch. If the worker is no longer fit, an earlier attempt may be the cause, so the host is asked.
func (t *workerRestart) begin(ctx context.Context) error {
	var refused nodetask.Refused
	if t.unfit() == "" {
		if err := nodetask.Start(ctx, t.cluster.Client(), t.task(nodetask.Switch)); err != nil && !errors.As(err, &refused) {
			return err
		}
	}
	return t.record(t.at(model.StepSwitch, model.ChangeRunning, refused.Reason))
}

// finish marks the Node once the Node is Ready. The mark comes first, so that an interrupted end is repeated.
func (t *workerRestart) finish(ctx context.Context) error {
	if !restart.IsReady(t.node) {
		return nil
	}
	err := t.cluster.PatchNode(ctx, t.node, func(node *corev1.Node) {
		metav1.SetMetaDataAnnotation(&node.ObjectMeta, controlplanev1.RotatedAnnotation, t.r.Mark())
	})
	if err != nil {
		return err
	}
	if note := t.r.Worker.Message; note != "" {
		t.warn(WorkerNoteEvent, "Restart "+t.r.Worker.Task, "Node "+t.node.Name+" has restarted: "+note)
	}
	delete(t.roster.entries, t.node.Name)
	return t.end(ctx, record.WorkerRestart{})
}

func hasFailed(r record.WorkerRestart) bool {
	return r.State == model.ChangeFailed || r.State == model.ChangeReverted
}

// recover tries the same worker again, because only a restart that succeeds shows that other workers are safe. The
// claim stays: otherwise a MachineHealthCheck could replace one failed worker after the other.
func (t *workerRestart) recover(ctx context.Context) error {
	if t.unfit() != "" {
		t.roster.notReady = t.now()
	}
	if t.lasted() < recoveryTime || t.now().Sub(t.roster.notReady) < recoveryTime {
		return nil
	}
	if err := nodetask.Remove(ctx, t.cluster.Client(), t.node.Name); err != nil {
		return err
	}
	return t.record(newRestart(t.node.Name))
}

// end removes the tasks and the claim, and then records the outcome. Without the claim, tasks may belong to a change in place.
func (t *workerRestart) end(ctx context.Context, outcome record.WorkerRestart) error {
	if t.machine == nil || restart.Claimant(t.machine) != "" {
		if err := nodetask.Remove(ctx, t.cluster.Client(), t.r.Worker.Node); err != nil {
			return err
		}
	}
	if t.machine != nil && !annotations.HasPaused(t.machine) {
		if err := t.unclaim(ctx, t.machine); err != nil {
			return err
		}
	}
	return t.record(outcome)
}

func (t *workerRestart) task(verb nodetask.Verb) nodetask.Task {
	return nodetask.Task{ID: t.r.Worker.Task, Verb: verb, Node: t.r.Worker.Node}
}

func (t *workerRestart) at(step model.ChangeStep, state model.ChangeState, message string) record.WorkerRestart {
	next := t.r.Worker
	next.Step, next.State, next.Message = step, state, message
	return next
}

// record saves the next state of the restart, if the state is another one.
func (t *workerRestart) record(next record.WorkerRestart) error {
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
