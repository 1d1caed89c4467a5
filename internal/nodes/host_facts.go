package nodes

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan/node"
)

// hosts describes the workers of one list of Machines.
type hosts struct {
	s                           *scope.Scope
	hasServer, hasDeletedServer bool
	live, cached                client.Reader
}

func hostsOf(s *scope.Scope, machines []clusterv1.Machine, live, cached client.Reader) hosts {
	h := hosts{s: s, live: live, cached: cached}
	for i := range machines {
		if m := &machines[i]; !workers.Is(m) {
			h.hasServer = h.hasServer || m.DeletionTimestamp.IsZero()
			h.hasDeletedServer = h.hasDeletedServer || !m.DeletionTimestamp.IsZero()
		}
	}
	return h
}

// facts keeps a host that can't be read.
func (h hosts) facts(ctx context.Context, m *clusterv1.Machine) node.HostFacts {
	facts, _ := h.read(ctx, m)
	return facts
}

// read returns no facts for a server. It looks at the host only in the short time in which that decides something.
func (h hosts) read(ctx context.Context, m *clusterv1.Machine) (node.HostFacts, error) {
	if !workers.Is(m) {
		return node.HostFacts{}, nil
	}
	f := node.HostFacts{
		Restores:         restores(h.s),
		HasServer:        h.hasServer,
		HasDeletedServer: h.hasDeletedServer,
		Paused:           workers.Worker{Machine: m}.Frozen() != "",
		Deleted:          !m.DeletionTimestamp.IsZero(),
		HasNode:          m.Status.NodeRef.IsDefined() && !isDeleted(h.s),
		IsGivenUp:        metav1.HasAnnotation(m.ObjectMeta, clusterv1.ExcludeNodeDrainingAnnotation),
		HasHooks:         workers.HasHostHooks(m),
	}
	if f.HasServer || !f.Deleted || !f.HasNode {
		return f, nil
	}
	// The status of the Machine does not tell: a hook that comes late hides how far the deletion is.
	host := scope.LookUp(ctx, h.live, h.cached, m.Spec.InfrastructureRef, m.Namespace)
	isHostDeleted := host.Missing || (host.Object != nil && host.Object.GetDeletionTimestamp() != nil)
	f.IsGivenUp = f.IsGivenUp || isHostDeleted
	f.FreesOnlyHost = isHostDeleted && workers.HasUniqueNode(m)
	return f, host.Err
}

// FirstToGo returns a worker that has to go before the server of a restore is created, nil for none.
func FirstToGo(ctx context.Context, s *scope.Scope, live, cached client.Reader) (*model.GoingWorker, error) {
	machines, err := s.AllMachines(ctx, live)
	if err != nil {
		return nil, err
	}
	all := hostsOf(s, machines, live, cached)
	for i := range machines {
		m := &machines[i]
		facts, err := all.read(ctx, m)
		switch {
		case err != nil:
			return &model.GoingWorker{Machine: m.Name, Paused: facts.Paused, Step: err.Error()}, nil //nolint:nilerr // the wait names the error
		case facts.HoldsRestoredServer():
			return &model.GoingWorker{Machine: m.Name, Paused: facts.Paused, Step: conditions.GetMessage(m, clusterv1.MachineDeletingCondition)}, nil
		}
	}
	return nil, nil
}

// MayHoldRestoredServer reports whether FirstToGo is likely to return a Machine if a restore starts now.
func MayHoldRestoredServer(m *clusterv1.Machine) bool {
	if !workers.Is(m) || workers.Stays(m) || !m.Status.NodeRef.IsDefined() {
		return false
	}
	if conditions.GetReason(m, clusterv1.MachineDeletingCondition) == clusterv1.MachineDeletingWaitingForInfrastructureDeletionReason {
		return !workers.HasUniqueNode(m)
	}
	return metav1.HasAnnotation(m.ObjectMeta, clusterv1.ExcludeNodeDrainingAnnotation)
}
