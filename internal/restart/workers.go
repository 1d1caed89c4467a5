package restart

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan/worker"
	"github.com/drover-project/drover/internal/workload"
)

// maxCandidates limits the Nodes that one observation reads to find the next worker.
const maxCandidates = 10

// BelongsToRollout reports whether the record of a worker is a reboot or a renewal. An update always changes the spec.
func (r ChangeRecord) BelongsToRollout() bool { return r.OnlyRestart }

// workersOf returns the workers that a rollout can restart, by name. The Machines may belong to a cache.
func workersOf(machines []clusterv1.Machine) []*clusterv1.Machine {
	var out []*clusterv1.Machine
	for i := range machines {
		if m := &machines[i]; workers.IsConfigured(m) {
			out = append(out, m)
		}
	}
	slices.SortFunc(out, func(a, b *clusterv1.Machine) int { return cmp.Compare(a.Name, b.Name) })
	return out
}

func hasRolloutRecord(m *clusterv1.Machine) bool {
	r, _ := RecordOf(m)
	return r.BelongsToRollout()
}

// ObserveWorkers describes the workers that have to reboot or to renew their certificates, and only reads. Without such
// workers, ObserveWorkers sends no request.
func (c *Changer) ObserveWorkers(ctx context.Context, s *scope.Scope) (model.WorkerRestarts, error) {
	machines, err := s.CachedMachines(ctx, c.Client)
	if err != nil {
		return model.WorkerRestarts{}, err
	}
	all := workersOf(machines)
	var reboots, renewals []*clusterv1.Machine
	for _, m := range all {
		if (workers.Worker{Machine: m}).Protected() != "" {
			continue
		}
		if desired.IsRebootDue(s.ControlPlane, m, c.now()) && !mayHaveBooted(s.ControlPlane, m) {
			reboots = append(reboots, m)
		}
		if desired.IsWorkerRenewalDue(s.ControlPlane, m, c.now()) {
			renewals = append(renewals, m)
		}
	}
	out := model.WorkerRestarts{Reboots: model.WorkerQueue{Left: len(reboots)}, Renewals: model.WorkerQueue{Left: len(renewals)}}
	if i := slices.IndexFunc(all, hasRolloutRecord); i >= 0 {
		out.Current = c.rolloutWorker(s, all[i]).look(ctx).progress()
		return out, nil
	}
	c.findNext(ctx, s, model.ForReboot, reboots, &out.Reboots)
	c.turns.sort(renewals)
	c.findNext(ctx, s, model.ForRenewal, renewals, &out.Renewals)
	return out, nil
}

// findNext completes a queue. Workers that seem to be fit come first. Only its Node may show that a worker is protected, and
// such a worker leaves the queue.
func (c *Changer) findNext(ctx context.Context, s *scope.Scope, p model.RestartPurpose, due []*clusterv1.Machine, queue *model.WorkerQueue) {
	var likely, others []*clusterv1.Machine
	for _, m := range due {
		if w := c.rolloutWorker(s, m); conditions.IsTrue(m, clusterv1.MachineNodeReadyCondition) && w.frozen()+w.rival() == "" {
			likely = append(likely, m)
		} else {
			others = append(others, m)
		}
	}
	candidates := slices.Concat(likely, others)
	for tried := 0; len(candidates) > 0 && tried < maxCandidates; tried++ {
		w := c.candidate(s, candidates[0], p).look(ctx)
		candidates = candidates[1:]
		if w.described().Protected() != "" {
			rest := c.withoutProtected(ctx, s, candidates)
			queue.Left -= 1 + len(candidates) - len(rest)
			candidates = rest
			continue
		}
		blocked, canBegin := w.obstacle()
		if canBegin {
			queue.Next = w.subject.Machine.Name
			queue.Blocked = model.WorkerWait{}
			return
		}
		queue.Blocked = cmp.Or(queue.Blocked, blocked)
	}
}

// withoutProtected removes the workers that an annotation of their Node protects. If the Nodes can't be listed, all stay.
func (c *Changer) withoutProtected(ctx context.Context, s *scope.Scope, machines []*clusterv1.Machine) []*clusterv1.Machine {
	if len(machines) == 0 {
		return nil
	}
	protected, _ := ProtectedNodes(ctx, c.Clusters, s.ClusterKey())
	return slices.DeleteFunc(slices.Clone(machines), func(m *clusterv1.Machine) bool { return protected.Has(m.Status.NodeRef.Name) })
}

// ProtectedNodes returns the names of the Nodes that protect their worker from restarts. An error means that they are unknown.
func ProtectedNodes(ctx context.Context, clusters *workload.Clusters, key client.ObjectKey) (sets.Set[string], error) {
	cluster, err := clusters.Connect(ctx, key)
	if err != nil {
		return nil, err
	}
	nodes, err := cluster.Workers(ctx)
	if err != nil {
		return nil, err
	}
	names := sets.New[string]()
	for i := range nodes {
		if (workers.Worker{Node: &nodes[i]}).Protected() != "" {
			names.Insert(nodes[i].Name)
		}
	}
	return names, nil
}

// ErrWorkerChanged means that a worker can no longer begin its restart.
var ErrWorkerChanged = errors.New("the workers have changed since the decision")

// PrepareWorker begins the reboot of a worker, or the renewal of its certificates.
func (c *Changer) PrepareWorker(ctx context.Context, s *scope.Scope, name string, p model.RestartPurpose) error {
	// The cache may lack the record of the last worker that has begun, and the observation does not cover workers.
	machines, err := s.AllMachines(ctx, c.Live)
	if err != nil {
		return err
	}
	all := workersOf(machines)
	i := slices.IndexFunc(all, func(m *clusterv1.Machine) bool { return m.Name == name })
	if i < 0 || slices.ContainsFunc(all, hasRolloutRecord) {
		return ErrWorkerChanged
	}
	w := c.candidate(s, all[i], p)
	if _, canBegin := w.look(ctx).obstacle(); !canBegin || !w.isDue() {
		return ErrWorkerChanged
	}
	err = w.Do(ctx, worker.Decision{Step: worker.Prepare})
	s.Newer = append(s.Newer, w.subject.Machine)
	return err
}

// DriveWorkers drains and restarts the workers that PrepareWorker has begun, as the rules of package plan/worker decide.
// It also asks the hosts of new workers whether they have booted.
func (c *Changer) DriveWorkers(ctx context.Context, s *scope.Scope) error {
	if s.Paused() {
		return nil
	}
	machines, err := s.CachedMachines(ctx, c.Client)
	errs := []error{err}
	all, isBusy := workersOf(machines), false
	for _, m := range all {
		if w := c.rolloutWorker(s, m); hasRolloutRecord(m) || (LostRecord(m) && w.rival() == "") {
			_, err := Drive(ctx, w)
			errs = append(errs, err)
			isBusy = isBusy || hasRolloutRecord(w.subject.Machine)
		}
	}
	if !isBusy {
		errs = append(errs, c.askNewWorker(ctx, s, all))
	}
	return errors.Join(errs...)
}

// obstacle returns why a worker without a record can't begin. Holds and windows are left to the planner.
func (w *rolloutWorker) obstacle() (_ model.WorkerWait, canBegin bool) {
	f := w.Facts()
	f.Update = worker.UpdateFacts{Mode: model.InPlaceRequire, Paused: w.described().Paused()}
	d := worker.Next(f)
	cause := map[worker.Blocker]model.WaitCause{worker.Pause: model.CauseHold, worker.Node: model.CauseUnhealthy}[d.Blocker]
	if w.readErr != nil {
		cause = model.CauseUnreachable
	}
	return model.WorkerWait{Machine: w.subject.Machine.Name, Cause: cmp.Or(cause, model.CauseWork), Message: d.Message}, d.Step == worker.Offer
}

// progress describes a restart that has begun.
func (w *rolloutWorker) progress() model.WorkerWait {
	f := w.Facts()
	f.Followed = true
	r, _ := RecordOf(w.subject.Machine)
	d := worker.Next(f)
	out := model.WorkerWait{Machine: w.subject.Machine.Name, Cause: model.CauseWork, Message: cmp.Or(d.Message, "the restart continues")}
	switch {
	case d.Blocker == worker.Pause:
		out.Cause = model.CauseHold
	case r.State == model.ChangeFailed:
		out.Cause = model.CauseFailed
		out.Message = "the restart has failed: " + strings.TrimSuffix(f.Attempt.Causes(), ".")
	case d.Blocker == worker.Host:
		out.Cause = model.CauseFailing
	case r.Step == model.StepDrain:
		out.Cause = model.CauseDrain
	case f.Attempt.For > r.LateAfter():
		out.Cause = model.CauseOverdue
		out.Message = "the host has not returned in time"
		if r.Step == model.StepPrepare {
			out.Message = "the host has not prepared the restart in time"
		}
	case f.Purpose.ComesAfterChanges() && r.Step == model.StepSwitch && r.State == model.ChangeRunning:
		out.Message = f.Purpose.Traits().Work
	}
	return out
}
