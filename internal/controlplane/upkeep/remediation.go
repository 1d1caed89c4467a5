package upkeep

import (
	"context"
	"fmt"

	"sigs.k8s.io/cluster-api/util/collections"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
)

// remediationFinished removes the record of a replacement from the control plane
// if the new server has the record, if the unhealthy server stays because it is
// healthy again, or if there are enough servers.
func (u *Upkeep) remediationFinished(ctx context.Context, s *scope.Scope) error {
	text, exists := s.ControlPlane.Annotations[controlplanev1.RemediationInProgressAnnotation]
	if !exists {
		return nil
	}
	if record, ok := desired.RemediationInProgress(s.ControlPlane); ok && (replacementIsPending(s, record) || keepsSlot(s, record)) {
		return nil
	}
	updated := s.ControlPlane.DeepCopy()
	delete(updated.Annotations, controlplanev1.RemediationInProgressAnnotation)
	if err := u.Client.Patch(ctx, updated, optimistic.From(s.ControlPlane)); err != nil {
		return fmt.Errorf("failed to remove the record %s: %w", text, err)
	}
	s.ControlPlane = updated
	return nil
}

// replacementIsPending reports whether the replacement of the record is not
// created yet.
func replacementIsPending(s *scope.Scope, record controlplanev1.LastRemediationStatus) bool {
	if desired.HasReplacement(record, s.Machines) {
		return false
	}
	replaced, exists := s.Machines[record.Machine]
	if exists && desired.Stays(replaced) {
		return desired.Marked(replaced)
	}
	return staying(s) < int(s.ControlPlane.Spec.ReplicasOrDefault())
}

// keepsSlot reports whether the control plane needs the record to keep its rollout slot. That is the case between the
// deletion of an unhealthy server and the creation of its replacement: only the record then shows that the new server
// of a rollout has failed, and without it a rollout that waits would give up its slot.
func keepsSlot(s *scope.Scope, record controlplanev1.LastRemediationStatus) bool {
	replaced, exists := s.Machines[record.Machine]
	isLeavingOrGone := !exists || !desired.Stays(replaced)
	return recorded(s.ControlPlane, controlplanev1.RolloutPlaceAnnotation) && !desired.HasReplacement(record, s.Machines) && isLeavingOrGone
}

// staying counts the servers that need no replacement. A marked server may outlive its first replacement.
func staying(s *scope.Scope) int {
	return len(s.Machines.Filter(desired.Stays, collections.Not(desired.Marked)))
}
