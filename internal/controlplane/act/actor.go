package act

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/controlplane/rolloutlimit"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/nodes"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/rotation"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
)

// Options configures an Actor.
type Options struct {
	// Client writes to the management cluster.
	Client client.Client
	// Live reads the management cluster without a cache.
	Live client.Reader
	// Connector opens the workload clusters.
	Connector *connect.Connector
	// Changer carries out changes in place.
	Changer *restart.Changer
	// Workers restarts workers for rotations. The observer needs the same one. Nil means a new one.
	Workers *rotation.Workers
	// Nodes looks after the Nodes of workers. The observer needs the same one. Nil means a new one.
	Nodes *nodes.Keeper
	// Slots offers the rollout slots. Nil means that there is no limit.
	Slots *rolloutlimit.Queue
	// Recorder receives an event on the control plane for each action, refusal and
	// failure.
	Recorder events.EventRecorder
	// Suffix generates the random suffix of a new server's name. Nil means five
	// random letters and digits.
	Suffix func() string
	// Now is the clock. Nil means the wall clock.
	Now func() time.Time
}

// Actor carries out actions. An Actor is safe for concurrent use.
type Actor struct{ Options }

// New returns an Actor.
func New(o Options) *Actor {
	if o.Suffix == nil {
		o.Suffix = func() string { return rand.String(5) }
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Changer == nil && o.Connector != nil {
		o.Changer = &restart.Changer{Client: o.Client, Live: o.Live, Clusters: o.Connector.Clusters}
	}
	if o.Workers == nil {
		o.Workers = &rotation.Workers{Changer: o.Changer, Connector: o.Connector, Recorder: o.Recorder}
	}
	if o.Nodes == nil && o.Connector != nil {
		o.Nodes = &nodes.Keeper{Client: o.Client, Live: o.Live, Clusters: o.Connector.Clusters, Recorder: o.Recorder, Now: o.Now}
	}
	return &Actor{Options: o}
}

// Refused is returned when an action was not carried out because its
// precondition no longer holds or can't be confirmed. A refusal is not a
// failure: observe again and decide again. Use errors.As to detect a Refused.
type Refused struct {
	// Reason is the cause of the refusal in one sentence.
	Reason string
}

// Error implements error.
func (r Refused) Error() string { return "refused: " + r.Reason }

func refuse(format string, args ...any) error { return Refused{Reason: fmt.Sprintf(format, args...)} }

// IsRefused reports whether an error of Do is a refusal.
func IsRefused(err error) bool {
	return errors.As(err, new(Refused))
}

// Do carries out one action on the control plane of the scope. The action must
// have been decided on this scope and observation. The objects in the scope may come
// from a cache. The result is nil if the action is done, a Refused if an object has
// changed since it was read or the observation is too old, and any other error if a read
// or write failed, so that the result of the action is unknown.
func (a *Actor) Do(ctx context.Context, s *scope.Scope, observed model.Observation, action model.Action) error {
	changed, err := s.Changed(ctx, a.Live)
	if changed != "" {
		// This is no event, because the cache was outdated and the next decision follows immediately.
		return refuse("%s since the decision", changed)
	}
	if err == nil {
		err = a.doInTime(ctx, s, observed, action)
	}
	a.report(s, action, err)
	return err
}

//nolint:funlen // a table
func (a *Actor) do(ctx context.Context, s *scope.Scope, observed model.Observation, action model.Action) error {
	switch act := action.(type) {
	case model.CreateMachine:
		return a.createMachine(ctx, s, observed, act)
	case model.DeleteMachine:
		if err := a.keepWorkersBefore(ctx, s, act); err != nil {
			return err
		}
		return a.deleteMachine(ctx, s, act)
	case model.RestoreHooks:
		return a.restoreHooks(ctx, s, act)
	case model.ExcludeFromLoadBalancers:
		return a.excludeFromLoadBalancers(ctx, s, observed, act)
	case model.MoveVirtualIP:
		return a.moveVirtualIP(ctx, s, observed, act)
	case model.ReleasePreDrainHook:
		a.markLeavingNode(ctx, s, observed, act.Machine)
		return a.releasePreDrainHook(ctx, s, act)
	case model.SetNodeRef:
		return a.setNodeRef(ctx, s, act)
	case model.BlockJoins:
		return a.blockJoins(ctx, s, observed)
	case model.AllowJoins:
		return a.removeMember(ctx, s, observed, model.RemoveMember{Member: observed.Etcd.Placeholder, Name: "placeholder"})
	case model.MoveLeader:
		return a.moveLeader(ctx, s, observed, act)
	case model.RequestMemberRemoval:
		return a.askForMemberRemoval(ctx, s, observed, act)
	case model.RemoveMember:
		return a.removeMember(ctx, s, observed, act)
	case model.ReleasePreTerminateHook:
		a.markLeavingNode(ctx, s, observed, act.Machine)
		return a.releasePreTerminateHook(ctx, s, act)
	case model.DeleteNode:
		return a.deleteNode(ctx, s, observed, act)
	case model.DropHooks:
		return a.dropHooks(ctx, s, act)
	case model.FinishDeletion:
		return a.finishDeletion(ctx, s)
	case model.StartRestore:
		if err := a.Nodes.Protect(ctx, s); err != nil {
			return refuseIfOutdated(err)
		}
		return a.recordRestore(ctx, s, act.Restore, record.Started, "")
	case model.RefuseRestore:
		return a.recordRestore(ctx, s, act.Restore, record.Refused, act.Why)
	case model.DeletePreviousNodes:
		return a.deletePreviousNodes(ctx, s, observed)
	case model.CompleteRestore:
		if err := errors.Join(a.resetRestoredNode(ctx, s, observed), a.resetRestoredWorkers(ctx, s)); err != nil {
			return err
		}
		return a.completeRestore(ctx, s, act.Restore)
	case model.AdvanceRotation, model.CallSupervisor, model.RestartWorker, model.RefuseRotation, model.CompleteRotation:
		return a.rotate(ctx, s, observed.Rotation, action)
	case model.TakeSnapshot:
		return a.takeSnapshot(ctx, s, act)
	case model.TakeSlot:
		return a.takeSlot(ctx, s, observed)
	case model.ConfirmBackup:
		return a.confirmBackup(ctx, s)
	case model.ReleaseSlot:
		return a.releaseSlot(ctx, s, observed)
	case model.UpgradeWorkers:
		return a.upgradeWorkers(ctx, s, act)
	case model.PrepareWorker:
		return refuseIfOutdated(a.Changer.PrepareWorker(ctx, s, act.Machine, act.Purpose))
	case model.PrepareChange, model.AnnounceRestart, model.DrainNode, model.RestartServer, model.AllowRemediation, model.EndChange:
		return a.change(ctx, s, action)
	default:
		return fmt.Errorf("unknown action type %T", action)
	}
}

// open connects to the workload cluster. A lost connection is a refusal, because
// the precondition can't be confirmed.
func (a *Actor) open(ctx context.Context, s *scope.Scope) (*connect.Session, error) {
	session, err := a.Connector.Open(ctx, s)
	if errors.Is(err, workload.ErrNotConnected) {
		return nil, refuse("%v", err)
	}
	return session, err
}

// refuseIfChanged returns a refusal if the object was changed or deleted since
// the decision.
func refuseIfChanged(err error, what, verb string) error {
	switch {
	case err == nil:
		return nil
	case apierrors.IsConflict(err):
		return refuse("%s has changed since the decision", what)
	case apierrors.IsNotFound(err):
		return refuse("%s no longer exists", what)
	default:
		return fmt.Errorf("failed to %s %s: %w", verb, what, err)
	}
}
