package extension

import (
	"context"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	hooksv1 "sigs.k8s.io/cluster-api/api/runtime/hooks/v1alpha1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
)

const (
	// The seconds until Cluster API calls again. Cluster API does not call earlier, also if an object changes.
	runningRetry = 3
	waitingRetry = 10
	// maxActions limits the actions of one call. No change needs that many without a wait.
	maxActions = 10
)

var errNotWatched = errors.New(notWatched)

// answer is the state of an update. The update is complete if retry is zero.
type answer struct {
	retry   int32
	message string
}

// updateMachine continues the update of a worker. Cluster API hides the text of a failure, and shows the text of a
// retry in the Machine's condition Updating. So only a Machine that is not Drover's gets a failure.
func (e *Extension) updateMachine(ctx context.Context, req *hooksv1.UpdateMachineRequest) hooksv1.UpdateMachineResponse {
	key := client.ObjectKeyFromObject(&req.Desired.Machine)
	log := ctrl.LoggerFrom(ctx).WithValues("Machine", key)
	a, err := e.update(ctrl.LoggerInto(ctx, log), key)
	var response hooksv1.UpdateMachineResponse
	switch {
	case errors.Is(err, errForeign) || errors.Is(err, errNotWatched):
		response.CommonResponse = failure(err.Error())
		return response
	case apierrors.IsConflict(err):
		a = answer{1, "the Machine has changed meanwhile"}
	case err != nil:
		log.Error(err, "Failed to update a worker in place")
		a = answer{waitingRetry, err.Error()}
	}
	response.CommonResponse, response.RetryAfterSeconds = success(a.message), a.retry
	return response
}

func (e *Extension) update(ctx context.Context, key client.ObjectKey) (answer, error) {
	if !e.watchesNamespace(key.Namespace) {
		return answer{}, errNotWatched
	}
	m := &clusterv1.Machine{}
	if err := e.live.Get(ctx, key, m); err != nil {
		return answer{}, fmt.Errorf("failed to get Machine %s: %w", key, err)
	}
	if !isWorker(m) {
		return answer{}, errForeign
	}
	d, err := loadDeployment(ctx, e.live, m)
	if err != nil {
		return answer{}, err
	}
	switch paused := d.frozen(m); {
	case !e.watches(d):
		return answer{}, errNotWatched
	case paused != "":
		return answer{waitingRetry, paused + " is paused"}, nil
	case !m.DeletionTimestamp.IsZero():
		return answer{waitingRetry, "the Machine is being deleted"}, nil
	case !hookPending(m) || !marked(m):
		return answer{waitingRetry, "Cluster API has not requested an update of the Machine"}, nil
	}
	w, err := loadWorker(ctx, e.live, m)
	if err != nil {
		return answer{}, err
	}
	s, err := e.survey(ctx, d, w)
	if err != nil {
		return answer{}, err
	}
	return e.advance(ctx, d, w, s)
}

// advance carries out actions until the update waits or is complete.
func (e *Extension) advance(ctx context.Context, d *deployment, w *worker, s surroundings) (answer, error) {
	subject := &restart.Subject{Target: bootstrapdata.Target{Machine: w.machine, Config: w.config, Cluster: d.cluster}, ControlPlane: d.controlPlane}
	for range maxActions {
		f := e.facts(d, w, s)
		do, why := next(f)
		switch do {
		case wait:
			return answer{waitingRetry, why}, nil
		case complete:
			return answer{}, e.complete(ctx, w, f.hasSpec)
		case deleteMachine:
			return answer{waitingRetry, "the Machine is replaced: " + why}, e.delete(ctx, d, w.machine, why)
		default:
		}
		if err := e.act(ctx, do, d, w, subject); err != nil {
			return answer{}, err
		}
		w.machine = subject.Machine
		change, _ := restart.RecordOf(w.machine)
		if do == checkAgain && change.State == model.ChangeFailed {
			return answer{waitingRetry, why}, nil
		}
		if do == follow && change.State == model.ChangeRunning {
			return answer{runningRetry, progress(change)}, nil
		}
		if do == checkAgain || do == follow && f.change.Step != model.StepPrepare {
			// The Node must be read after the drain, and after the result of the host.
			return answer{1, progress(f.change)}, nil
		}
	}
	return answer{runningRetry, "the change continues"}, nil
}

func (e *Extension) act(ctx context.Context, do action, d *deployment, w *worker, s *restart.Subject) error {
	switch do {
	case follow, checkAgain:
		return e.changer.Follow(ctx, s)
	case prepare:
		return e.changer.Prepare(ctx, s, *w.host, w.spec())
	case announce:
		return e.changer.Announce(ctx, s)
	case drain:
		return e.changer.Drain(ctx, s)
	case switchHost:
		ctrl.LoggerFrom(ctx).Info("Restarting RKE2 on a worker", "version", w.machine.Spec.Version)
		return e.changer.Switch(ctx, s, w.spec())
	case allowRemediation:
		return e.changer.AllowRemediation(ctx, s)
	case endApplied:
		return e.endApplied(ctx, d, w, s)
	case endReverted:
		change, _ := restart.RecordOf(w.machine)
		e.event(d, corev1.EventTypeWarning, revertedReason, "The host of Machine "+w.machine.Name+" has reverted the change: "+change.Message)
		return e.changer.End(ctx, s, model.Reverted)
	case endUnknown:
		if err := w.record(ctx, e.live, hostRecord{}); err != nil {
			return err
		}
		return e.changer.End(ctx, s, model.Dropped)
	default:
		return e.changer.End(ctx, s, model.Dropped)
	}
}

// endApplied records the new state of the host first, so that an interrupted end is repeated.
func (e *Extension) endApplied(ctx context.Context, d *deployment, w *worker, s *restart.Subject) error {
	state := w.spec()
	change, _ := restart.RecordOf(w.machine)
	if change.Digest != state.Digest() {
		// The spec was edited during the restart.
		var err error
		if state, _, err = e.changer.Applied(ctx, s); err != nil {
			return err
		}
	}
	if err := w.record(ctx, e.live, hostRecord{State: &state}); err != nil {
		return err
	}
	if err := e.changer.End(ctx, s, model.Applied); err != nil {
		return err
	}
	note := "The host of Machine " + w.machine.Name + " has applied the change, with version " + state.Version
	e.event(d, corev1.EventTypeNormal, appliedReason, strings.TrimSuffix(note+": "+change.Message, ": "))
	return nil
}

// complete records whether the update ends without the spec. A host without a record keeps an unknown state: the spec
// must not be recorded for that host afterwards.
func (e *Extension) complete(ctx context.Context, w *worker, hasSpec bool) error {
	return w.record(ctx, e.live, hostRecord{State: w.host, Behind: !hasSpec})
}

func (e *Extension) delete(ctx context.Context, d *deployment, m *clusterv1.Machine, why string) error {
	if err := e.live.Delete(ctx, m, client.Preconditions{UID: &m.UID, ResourceVersion: &m.ResourceVersion}); err != nil {
		return fmt.Errorf("failed to delete Machine %s: %w", m.Name, err)
	}
	e.event(d, corev1.EventTypeNormal, replacedReason, "Machine "+m.Name+" is replaced: "+why)
	return nil
}
