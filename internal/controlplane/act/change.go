package act

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	kerrors "k8s.io/apimachinery/pkg/util/errors"
	"sigs.k8s.io/cluster-api/util/annotations"

	"github.com/drover-project/drover/internal/controlplane/comparison"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/restore"
	"github.com/drover-project/drover/internal/workload"
)

// Continue goes on with the work that earlier actions have begun, and updates its records in the API and in the scope.
// Continue drains and restarts a worker that has begun, as the rules of package plan/worker decide. It begins no worker,
// and restarts no server.
func (a *Actor) Continue(ctx context.Context, s *scope.Scope) error {
	hostsErr := a.Nodes.KeepHosts(ctx, s)
	if s.IsFromBackup() { // the records of a backup may be about steps that have ended
		return hostsErr
	}
	errs := []error{hostsErr, a.rotations().Continue(ctx, s), a.restores().KeepIdentity(ctx, s), a.Changer.DriveWorkers(ctx, s)}
	a.fillMissingVersions(ctx, s)
	for _, name := range s.Names() {
		before, _ := restart.RecordOf(s.Machines[name])
		if s.Paused() || annotations.HasPaused(s.Machines[name]) {
			continue
		}
		subject := restart.Server(s, name)
		errs = append(errs, a.Changer.Follow(ctx, subject))
		s.Machines[name] = subject.Machine
		// A wait reports all other states, but nothing waits for a success.
		if r, _ := restart.RecordOf(subject.Machine); r.State == model.ChangeSucceeded && r.Message != "" && r.Message != before.Message {
			note := fmt.Sprintf("Machine %s, step %s: %s", name, r.Step, r.Message)
			a.Recorder.Eventf(s.ControlPlane, nil, corev1.EventTypeNormal, ChangeNoteEvent, name+" "+string(r.Step), "%s", note)
		}
	}
	return kerrors.NewAggregate(errs)
}

// KeepNodes looks after the Nodes of workers, and returns the time until there is more to do, zero for no need.
func (a *Actor) KeepNodes(ctx context.Context, s *scope.Scope) time.Duration {
	a.Nodes.Continue(ctx, s)
	return a.Nodes.Recheck(s)
}

// change carries out an action of a change in place.
func (a *Actor) change(ctx context.Context, s *scope.Scope, action model.Action) error {
	var subject *restart.Subject
	var err error
	switch act := action.(type) {
	case model.PrepareChange:
		subject = restart.Server(s, act.Machine)
		release := subject.Machine.Spec.Version
		if act.Purpose == model.ForRestore {
			release = restore.HostVersion(s)
		}
		from, to := a.states(s, subject, act.Purpose, restart.Request(s, act.Purpose), release)
		err = a.Changer.Prepare(ctx, subject, from, to)
	case model.AnnounceRestart:
		subject = restart.Server(s, act.Machine)
		if prepared, _ := restart.RecordOf(subject.Machine); prepared.Purpose() != model.ForChange {
			subject.Previous = comparison.PreviousOfNew(s, act.Machine, a.Now())
		} else {
			subject.Previous = comparison.Previous(s, act.Machine, a.Now())
		}
		err = a.Changer.Announce(ctx, subject)
	case model.DrainNode:
		subject = restart.Server(s, act.Machine)
		err = a.Changer.Drain(ctx, subject)
	case model.RestartServer:
		subject = restart.Server(s, act.Machine)
		prepared, _ := restart.RecordOf(subject.Machine)
		_, to := a.states(s, subject, prepared.Purpose(), prepared.Restart, prepared.Version)
		if prepared.MayRollBack() {
			err = a.Nodes.Protect(ctx, s)
		}
		if err == nil {
			err = a.Changer.Switch(ctx, subject, to)
		}
	case model.AllowRemediation:
		subject = restart.Server(s, act.Machine)
		err = a.Changer.AllowRemediation(ctx, subject)
	case model.EndChange:
		subject = restart.Server(s, act.Machine)
		err = a.Changer.End(ctx, subject, act.Outcome)
	default:
		return fmt.Errorf("unknown action type %T", action)
	}
	s.Newer = append(s.Newer, subject.Machine)
	if subject.Config != nil {
		s.Newer = append(s.Newer, subject.Config)
	}
	return refuseIfOutdated(err)
}

// states returns the states of a server before and after a restart. A change and a rotation follow from the scope alone.
func (a *Actor) states(s *scope.Scope, subject *restart.Subject, p model.RestartPurpose, request desired.Restart, release string) (from, to desired.State) {
	if p == model.ForRestore || p.ComesAfterChanges() {
		return subject.StatesFor(request, release)
	}
	from, to = restart.States(s, subject.Machine, a.Now())
	if p == model.ForRenewal {
		to = from
		to.Restart.Certificates = true
	}
	return from, to
}

// refuseIfOutdated returns a refusal for an error that the next observation explains.
func refuseIfOutdated(err error) error {
	if apierrors.IsConflict(err) || errors.Is(err, workload.ErrNotConnected) || errors.Is(err, restart.ErrWorkerChanged) {
		return refuse("%v", err)
	}
	return err
}
