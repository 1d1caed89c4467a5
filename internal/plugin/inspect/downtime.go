package inspect

import (
	"context"
	"slices"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload"
)

// DefaultCall is the default of --workload-call-timeout.
const DefaultCall = workload.DialTimeout

// BriefCall is the time for a request to a workload cluster that is expected to be down.
const BriefCall = 2 * time.Second

// Observe returns an Observation. While a restore or a restart has stopped the workload cluster, a short
// timeout replaces the default. A cluster that responds is then observed as usual.
func (s *Session) Observe(ctx context.Context, sc *scope.Scope) (model.Observation, error) {
	timeouts := workload.TimeoutsOf(ctx)
	triesBriefly := timeouts.Call == DefaultCall && (awaitsRestoredServer(sc) || onlyServerRestarts(sc))
	if !triesBriefly {
		return s.observer.Observe(ctx, sc)
	}
	timeouts.Call = BriefCall
	first, err := s.observer.Observe(workload.WithTimeouts(ctx, timeouts), sc)
	if err != nil || !first.WorkloadObserved() {
		return first, err
	}
	return s.observer.Observe(ctx, sc)
}

// awaitsRestoredServer reports whether a restore has started whose server has no Node yet.
func awaitsRestoredServer(sc *scope.Scope) bool {
	if !sc.Operation.Is(record.Restores) || sc.ControlPlane.Annotations[controlplanev1.RestoreAnnotation] != sc.Operation.Name {
		return false
	}
	return !slices.ContainsFunc(sc.Machines.UnsortedList(), func(m *clusterv1.Machine) bool {
		return m.Annotations[controlplanev1.RestoreAnnotation] == sc.Operation.Name && m.Status.NodeRef.IsDefined()
	})
}

// onlyServerRestarts reports whether the only server applies a change within the expected time.
func onlyServerRestarts(sc *scope.Scope) bool {
	if len(sc.Machines) != 1 {
		return false
	}
	r, _ := restart.RecordOf(sc.Machines.Oldest())
	return r.Step == model.StepSwitch && r.State == model.ChangeRunning && time.Since(r.Since.Time) <= r.OverdueAfter()
}
