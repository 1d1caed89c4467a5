package restart

import (
	"context"
	"errors"
	"fmt"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// startTime is how long the pod of a Switch may take to start before it is deleted. Otherwise a kubelet that comes back
// much later would restart RKE2, when the checks that allowed the restart are outdated.
const startTime = 45 * time.Second

// needless is the result of a preparation whose host has booted since the request. No record stores this state.
const needless model.ChangeState = "Needless"

// Follow does the harmless work of a running step, and writes the state of the step to the record. Follow never
// restarts a node. Follow also removes the marks of a change without a record. Without such work, Follow sends no request.
func (c *Changer) Follow(ctx context.Context, s *Subject) error {
	if !hasWork(s.Machine) {
		return nil
	}
	// A cached record may show a drain that has ended.
	current := &clusterv1.Machine{}
	if err := c.Live.Get(ctx, client.ObjectKeyFromObject(s.Machine), current); err != nil {
		return fmt.Errorf("failed to read Machine %s: %w", s.Machine.Name, err)
	}
	s.Machine = current
	if !hasWork(current) {
		return nil
	}
	if LostRecord(current) {
		return c.End(ctx, s, model.Dropped)
	}
	cluster, err := c.Clusters.Connect(ctx, s.ClusterKey())
	if err != nil {
		return err
	}
	r, _ := RecordOf(current)
	switch r.Step {
	case model.StepPrepare:
		r.State, r.Message, err = Prepared(ctx, cluster, s.task(r, nodetask.Prepare), func(ctx context.Context) (nodetask.Task, error) {
			return c.restartTask(ctx, s, r)
		})
	case model.StepDrain:
		r.State, r.Message, err = c.drain(ctx, cluster, s, &r)
	case model.StepSwitch:
		r.State, r.Message, err = c.outcome(ctx, cluster, s, r)
	case model.StepAnnounce, model.StepEnded:
	}
	if err != nil {
		return err
	}
	store := r.store
	if r.State == needless {
		store = func(m *clusterv1.Machine) {
			r.at(model.StepPrepare, model.ChangeSucceeded, r.Message).store(m)
			m.Annotations[controlplanev1.RebootedAfterAnnotation] = r.Restart.Reboot
		}
	}
	if err := c.patchMachine(ctx, s, store); err != nil || r.Step != model.StepPrepare || r.State == model.ChangeRunning {
		return err
	}
	return nodetask.Remove(ctx, cluster.Client(), s.node()) // the Secret of the task is no longer needed
}

// hasWork reports whether Follow has work. A complete drain is checked again, because a user or an interrupted End may
// have uncordoned the Node. The Machine controller drains a deleted Machine.
func hasWork(m *clusterv1.Machine) bool {
	r, _ := RecordOf(m)
	if r.Step == model.StepDrain || r.State == model.ChangeFailed {
		return m.DeletionTimestamp.IsZero()
	}
	return r.State == model.ChangeRunning || LostRecord(m)
}

// Prepared returns the result of a Prepare. If the pod waits for its input, Prepared sends the task that render returns.
func Prepared(ctx context.Context, cluster *workload.Cluster, task nodetask.Task, render func(context.Context) (nodetask.Task, error)) (model.ChangeState, string, error) {
	result, err := nodetask.Look(ctx, cluster.Client(), task)
	switch result.State {
	case nodetask.AwaitsInput:
		if task, err = render(ctx); err == nil {
			err = nodetask.Send(ctx, cluster, task)
		}
		if refused := (nodetask.Refused{}); errors.As(err, &refused) {
			return model.ChangeBlocked, refused.Reason, nil
		}
		return model.ChangeRunning, "", err
	case nodetask.Pending, nodetask.Running:
		return model.ChangeRunning, result.Message, err
	case nodetask.Succeeded:
		return model.ChangeSucceeded, result.Message, err
	case nodetask.Needless:
		return needless, result.Message, err
	case nodetask.Absent:
		if result.Message == "" {
			result.Message = "the pod of the task was deleted, or has ended without a result"
		}
	default:
	}
	return model.ChangeBlocked, result.Message, err
}

// results are the final states of a Switch.
var results = map[nodetask.State]model.ChangeState{
	nodetask.Succeeded: model.ChangeSucceeded, nodetask.Canceled: model.ChangeCanceled,
	nodetask.Reverted: model.ChangeReverted, nodetask.Failed: model.ChangeFailed,
}

// Switched returns the result of the Switch with an ID. If no pod reports the result, the task Read asks the host.
func (c *Changer) Switched(ctx context.Context, cluster *workload.Cluster, id, node string) (model.ChangeState, string, error) {
	read := nodetask.Task{ID: id, Verb: nodetask.Read, Node: node}
	result, err := nodetask.Look(ctx, cluster.Client(), nodetask.Task{ID: id, Verb: nodetask.Switch, Node: node})
	if err == nil && result.State == nodetask.Absent {
		result, err = nodetask.Look(ctx, cluster.Client(), read)
	}
	if state, final := results[result.State]; err != nil || final {
		return state, result.Message, err
	}
	pending := id + " pending"
	switch {
	case result.State == nodetask.Absent:
		c.ages.forget(pending)
		err = nodetask.Start(ctx, cluster.Client(), read)
		if refused := (nodetask.Refused{}); errors.As(err, &refused) {
			return model.ChangeRunning, "the result can't be read from the host: " + refused.Reason, nil
		}
	case result.State == nodetask.Pending && c.ages.of(pending, c.now()) > startTime:
		err = nodetask.Remove(ctx, cluster.Client(), node)
	}
	return model.ChangeRunning, result.Message, err
}
