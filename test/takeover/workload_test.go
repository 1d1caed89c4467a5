package takeover_test

import (
	"context"
	"sync"

	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// workloads makes up what is seen of workload clusters, by namespace. All else
// is real.
type workloads struct {
	observer *observe.Observer

	mu      sync.Mutex
	overlay map[string]func(*model.Observation)
	last    map[string]model.Observation
}

// show sets what is seen from now on.
func (w *workloads) show(namespace string, overlay func(*model.Observation)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.overlay == nil {
		w.overlay, w.last = map[string]func(*model.Observation){}, map[string]model.Observation{}
	}
	w.overlay[namespace] = overlay
}

// snapshot returns the last observation.
func (w *workloads) snapshot(namespace string) model.Observation {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.last[namespace]
}

// Observe implements controlplane.Observer.
func (w *workloads) Observe(ctx context.Context, s *scope.Scope) (model.Observation, error) {
	observed, err := w.observer.Observe(ctx, s)
	w.mu.Lock()
	defer w.mu.Unlock()
	if overlay := w.overlay[s.Cluster.Namespace]; overlay != nil && err == nil {
		overlay(&observed)
		w.last[s.Cluster.Namespace] = observed
	}
	return observed, err
}

// CheckEtcd implements controlplane.Observer.
func (*workloads) CheckEtcd(context.Context, *scope.Scope, []model.Member) error { return nil }

// working reports every Machine as a healthy server: a Ready Node, healthy pods and, without an external datastore, a
// started voter.
func working(s *model.Observation) {
	var members []model.Member
	for i := range s.Machines {
		m := &s.Machines[i]
		m.NodeName, m.NodeAbsent = "node-of-"+m.Name, false
		m.InfrastructureReady = true
		m.InfrastructureGone = model.Known(false, s.Now)
		m.Node = model.Known(model.Node{Exists: true, Ready: model.ConditionTrue}, s.Now)
		for name := range m.Components {
			m.Components[name] = model.Known(true, s.Now)
		}
		members = append(members, model.Member{
			ID: uint64(i + 1), Name: m.NodeName + "-1234abcd", Machine: m.Name, Leader: i == 0,
			Answers: model.Known(true, s.Now), NodeReady: model.ConditionTrue,
		})
	}
	s.ControlPlane.Initialized = len(members) > 0
	s.Cluster.Registration = model.Known(true, s.Now)
	if s.ControlPlane.HasMembers() {
		s.Etcd.Members = model.Known(members, s.Now)
	}
}

// unseen shows nothing: the workload cluster does not answer.
func unseen(*model.Observation) {}
