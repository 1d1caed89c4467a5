package controlplane

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

// sequence shows the next Observation at each observation, and accepts every action.
type sequence struct {
	Observer
	snapshots []model.Observation
	observed  int
	done      []model.Action
	// doneAtPass has the number of actions before each call of KeepNodes.
	doneAtPass []int
}

func (s *sequence) Observe(context.Context, *scope.Scope) (model.Observation, error) {
	s.observed++
	return s.snapshots[min(s.observed, len(s.snapshots))-1], nil
}

func (*sequence) Continue(context.Context, *scope.Scope) error { return nil }

func (s *sequence) KeepNodes(context.Context, *scope.Scope) time.Duration {
	s.doneAtPass = append(s.doneAtPass, len(s.done))
	return 3 * time.Second
}

func (s *sequence) Do(_ context.Context, _ *scope.Scope, _ model.Observation, action model.Action) error {
	s.done = append(s.done, action)
	return nil
}

// Each observation asks all members of etcd, and each read without a cache is work for the management cluster. The Actor
// compares the cached objects with three reads of its own. Nothing else is read without a cache.
func TestCostOfAnAction(t *testing.T) {
	deleted := model.Observation{ControlPlane: model.ControlPlane{Deleting: true}}
	for name, c := range map[string]struct {
		operation *record.Operation
		snapshots []model.Observation
	}{
		"usually":             {snapshots: []model.Observation{deleted, {}}},
		"during an operation": {operation: &record.Operation{Name: "r"}, snapshots: []model.Observation{deleted, {}}},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			w := clustertest.New(t, 0)
			w.AddServer(0)
			s := w.Scope()
			s.Operation = c.operation
			world := &sequence{snapshots: c.snapshots}
			live := &liveReader{Reader: w.Management, requests: &requests{}}
			r := &Reconciler{Client: w.Management, Live: live, Observer: world, Actor: world}

			out := r.run(t.Context(), s)
			g.Expect(out.err).NotTo(HaveOccurred())
			g.Expect(world.done).To(ConsistOf(model.FinishDeletion{}))
			g.Expect(world.observed).To(Equal(len(c.snapshots)))
			g.Expect(live.all).To(BeEmpty())
		})
	}
}

// A workload cluster that hangs must not delay a step for servers.
func TestTheNodesOfWorkersComeAfterTheServers(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	world := &sequence{snapshots: []model.Observation{{ControlPlane: model.ControlPlane{Deleting: true}}, {}}}
	r := &Reconciler{Client: w.Management, Live: w.Management, Observer: world, Actor: world, Clusters: clustertest.Unreachable{}, Recorder: events.NewFakeRecorder(100)}
	r.memory.update(client.ObjectKeyFromObject(w.Scope().ControlPlane), func(m *reported) { m.upkeep = upkeepFailures{} })
	result, err := r.reconcile(t.Context(), w.Scope())
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(world.doneAtPass).To(Equal([]int{1}))
	g.Expect(result.RequeueAfter).To(BeNumerically("<=", 3*time.Second))
}
