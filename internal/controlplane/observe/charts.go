package observe

import (
	"context"
	"slices"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/charts"
)

// pendingChart returns a chart that the next server of a change in place waits for, nil for none.
func pendingChart(ctx context.Context, s *scope.Scope, w workloadView, observed *model.Observation) *model.PendingChart {
	if !isBetweenServers(observed) {
		return nil
	}
	if w.session == nil {
		return &model.PendingChart{Problem: w.problem}
	}
	reader := charts.Reader{
		Client:    w.session.Workload.Client(),
		Ignored:   desired.ListedIn(s.ControlPlane, controlplanev1.IgnoredChartsAnnotation),
		AirGapped: s.ControlPlane.Spec.AgentConfig.AirGapped,
	}
	name, problem, err := reader.Pending(ctx)
	switch {
	case err != nil:
		return &model.PendingChart{Problem: err.Error()}
	case name == "":
		return nil
	default:
		return &model.PendingChart{Name: name, Problem: problem}
	}
}

// isBetweenServers reports whether a change in place has reached a server, and is prepared on the next one.
func isBetweenServers(observed *model.Observation) bool {
	hasChange := func(m model.Machine) bool { return m.UpToDate() && !m.Deleting }
	isPrepared := func(m model.Machine) bool {
		hasPrepared := m.Change != nil && m.Change.Step == model.StepPrepare && m.Change.State == model.ChangeSucceeded
		return hasPrepared && !m.IsDue(model.ForRotation)
	}
	return slices.ContainsFunc(observed.Machines, hasChange) && slices.ContainsFunc(observed.Machines, isPrepared) &&
		!slices.ContainsFunc(observed.Machines, model.Machine.Restarting)
}
