package extension

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/model"
	engine "github.com/drover-project/drover/internal/plan/worker"
	"github.com/drover-project/drover/internal/restart"
)

// update is the restart.Worker of one call of UpdateMachine.
type update struct {
	*Extension
	key client.ObjectKey
	d   *deployment
	// w contains only the Machine if the Machine was frozen at the read.
	w      *worker
	around surroundings
}

// Read implements restart.Worker.
func (u *update) Read(ctx context.Context) (err error) {
	if !u.watchesNamespace(u.key.Namespace) {
		return errNotWatched
	}
	m := &clusterv1.Machine{}
	if err := u.live.Get(ctx, u.key, m); err != nil {
		return fmt.Errorf("failed to get Machine %s: %w", u.key, err)
	}
	if !isWorker(m) {
		return errForeign
	}
	if u.d, err = loadDeployment(ctx, u.live, m); err != nil {
		return err
	}
	if !u.watches(u.d) {
		return errNotWatched
	}
	u.w = &worker{machine: m}
	if u.frozen() != "" {
		return nil
	}
	if u.w, err = loadWorker(ctx, u.live, m); err != nil {
		return err
	}
	u.around, err = u.survey(ctx, u.d, u.w)
	return err
}

// Do implements restart.Worker.
func (u *update) Do(ctx context.Context, d engine.Decision) error {
	w := u.w
	s := &restart.Subject{Target: bootstrapdata.Target{Machine: w.machine, Config: w.config, Cluster: u.d.cluster}, ControlPlane: u.d.controlPlane}
	defer func() { w.machine = s.Machine }()
	switch d.Step {
	case engine.Prepare:
		return u.changer.Prepare(ctx, s, *w.host, w.spec())
	case engine.Follow:
		return u.follow(ctx, s)
	case engine.Announce:
		return u.changer.Announce(ctx, s)
	case engine.Drain:
		return u.changer.Drain(ctx, s)
	case engine.Switch:
		return u.changer.Switch(ctx, s, w.spec())
	case engine.AllowRemediation:
		return u.changer.AllowRemediation(ctx, s)
	case engine.Accept:
		return u.accept(ctx, s)
	case engine.Drop:
		return u.changer.End(ctx, s, model.Dropped)
	case engine.GiveUp:
		u.warn(u.d, revertedReason, "The host of Machine "+w.machine.Name+" has reverted the change: "+d.Message)
		return u.changer.End(ctx, s, model.Reverted)
	case engine.ForgetHost:
		if err := w.record(ctx, u.live, hostRecord{}); err != nil {
			return err
		}
		return u.changer.End(ctx, s, model.Dropped)
	case engine.Complete:
		// A host without a record keeps an unknown state: the spec must not be recorded for that host afterwards.
		return w.record(ctx, u.live, hostRecord{State: w.host, Behind: !w.hasSpec()})
	case engine.Replace:
		return u.replace(ctx, d.Message)
	default:
		return fmt.Errorf("an update has no step %s", d.Step)
	}
}

// follow reports a drain that has just ended against a PDB.
func (u *update) follow(ctx context.Context, s *restart.Subject) error {
	before, _ := restart.RecordOf(s.Machine)
	err := u.changer.Follow(ctx, s)
	if r, _ := restart.RecordOf(s.Machine); r.Protected.Count > 0 && before.Protected.Count == 0 {
		u.event(u.d, corev1.EventTypeWarning, overriddenReason, fmt.Sprintf("The drain before the restart of Machine %s ended with %s", s.Machine.Name, r.Protected))
	}
	return err
}

// accept records the new state of the host first, so that an interrupted end is repeated.
func (u *update) accept(ctx context.Context, s *restart.Subject) error {
	state := u.w.spec()
	change, _ := restart.RecordOf(s.Machine)
	if change.Digest != state.Digest() {
		// The spec was edited during the restart.
		var err error
		if state, _, err = u.changer.Applied(ctx, s); err != nil {
			return err
		}
	}
	if err := u.w.record(ctx, u.live, hostRecord{State: &state}); err != nil {
		return err
	}
	if err := u.changer.End(ctx, s, model.Applied); err != nil {
		return err
	}
	note := "The host of Machine " + s.Machine.Name + " has applied the change, with version " + state.Version
	u.event(u.d, corev1.EventTypeNormal, appliedReason, strings.TrimSuffix(note+": "+change.Message, ": "))
	return nil
}

func (u *update) replace(ctx context.Context, why string) error {
	m := u.w.machine
	if err := u.live.Delete(ctx, m, client.Preconditions{UID: &m.UID, ResourceVersion: &m.ResourceVersion}); err != nil {
		return fmt.Errorf("failed to delete Machine %s: %w", m.Name, err)
	}
	u.event(u.d, corev1.EventTypeNormal, replacedReason, "Machine "+m.Name+" is replaced: "+why)
	return nil
}
