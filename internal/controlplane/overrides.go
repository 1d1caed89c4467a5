package controlplane

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/written"
	"github.com/drover-project/drover/internal/model"
)

// recordOverrides stores and reports the drains that have ended against a PDB, also in the scope. The record comes
// before the next action, which may remove the Machine and the pods.
func (r *Reconciler) recordOverrides(ctx context.Context, s *scope.Scope, observed model.Observation) error {
	overrides, added := report.Overrides(s.ControlPlane.Status.PDBOverrides, observed)
	if equality.Semantic.DeepEqual(overrides, s.ControlPlane.Status.PDBOverrides) {
		return nil
	}
	updated := s.ControlPlane.DeepCopy()
	updated.Status.PDBOverrides = overrides
	if err := r.Client.Status().Patch(ctx, updated, optimistic.From(s.ControlPlane)); err != nil {
		return fmt.Errorf("failed to update status.pdbOverrides: %w", err)
	}
	s.ControlPlane = updated
	measured.showObjects(s, false)
	for _, drain := range added {
		measured.countOverride(drain.InPlace)
		note := "A PDB is overridden: " + report.DescribeOverride(drain) + ". To let drains wait, set nodeDrainTimeoutSeconds to 0, and exclude no Machine from drains."
		action := "Drain " + drain.Machine
		if drain.InPlace { // events with the same action are merged, and keep the first text
			action += " in place"
		}
		r.Recorder.Eventf(updated, nil, corev1.EventTypeWarning, report.PDBOverriddenEvent, action, "%s", note)
		if m := s.Machines[drain.Machine]; m != nil {
			r.Recorder.Eventf(m, updated, corev1.EventTypeWarning, report.PDBOverriddenEvent, action, "%s", note)
		}
		ctrl.LoggerFrom(ctx).Info("A PDB is overridden", "cause", report.DescribeOverride(drain))
	}
	return written.Await(ctx, r.Client, updated)
}
