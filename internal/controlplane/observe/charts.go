package observe

import (
	"context"
	"slices"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/charts"
)

// pendingChart returns a chart that the next server waits for, nil for none.
func pendingChart(ctx context.Context, s *scope.Scope, w workloadView, observed *model.Observation) *model.PendingChart {
	if !isBetweenRestarts(observed) && !isBeforeDeletion(observed) {
		return nil
	}
	if w.session == nil {
		return &model.PendingChart{Problem: w.problem}
	}
	return charts.For(w.session.Workload.Client(), s.ControlPlane, observed).Pending(ctx)
}

// isBetweenRestarts reports whether a change in place has reached a server, and is prepared on the next one.
func isBetweenRestarts(observed *model.Observation) bool {
	hasChange := func(m model.Machine) bool { return m.UpToDate() && !m.Deleting }
	isPrepared := func(m model.Machine) bool { return m.HasPrepared() && !m.IsDue(model.ForRotation) }
	return slices.ContainsFunc(observed.Machines, hasChange) && slices.ContainsFunc(observed.Machines, isPrepared) &&
		!slices.ContainsFunc(observed.Machines, model.Machine.Restarting)
}

// isBeforeDeletion reports whether a new release has reached a server, and the next step may delete one with another release.
func isBeforeDeletion(observed *model.Observation) bool {
	hasRelease := func(m model.Machine) bool { return m.RunningVersion() == observed.ControlPlane.Version }
	var upgraded, others int
	for _, m := range observed.Machines {
		switch {
		case m.Restarting():
			return false
		case m.Deleting:
		case !hasRelease(m):
			others++
		case m.NodeName != "":
			upgraded++
		}
	}
	mayDelete := upgraded+others > observed.ControlPlane.Replicas || observed.ControlPlane.MaxSurge == 0
	return upgraded > 0 && others > 0 && mayDelete
}
