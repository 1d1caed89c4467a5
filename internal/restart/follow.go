package restart

import (
	"context"
	"fmt"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// needless is the result of a preparation whose host has booted since the request. No record stores this state.
const needless model.ChangeState = "Needless"

// Follow does the harmless work of a running step, and writes the state of the step to the record. Follow restarts
// no node, except that it sends the task of a restore again. Follow also removes the marks of a change without a record.
// Without such work, Follow sends no request.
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
	latest := r.report()
	switch r.Step {
	case model.StepPrepare:
		latest, err = c.Prepared(ctx, cluster, s.task(r, nodetask.Prepare), latest, func(ctx context.Context) (nodetask.Task, error) {
			return c.restartTask(ctx, s, r)
		})
	case model.StepDrain:
		latest.State, latest.Message, err = c.drain(ctx, cluster, s, &r)
	case model.StepSwitch:
		latest, err = c.outcome(ctx, cluster, s, r)
	case model.StepAnnounce, model.StepEnded:
	}
	if err != nil {
		return err
	}
	r = r.with(latest)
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
