package act

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/rolloutlimit"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

func (a *Actor) takePlace(ctx context.Context, s *scope.Scope, snap model.Observation) error {
	// Without a limit, a place only records a rollout with health checks.
	isLimited := a.Places != nil && !desired.IsUnlimited(s.ControlPlane)
	if isLimited && !a.Places.Claim(s.ControlPlane) {
		return refuse("the rollout slot is no longer offered")
	}
	cp := s.ControlPlane.DeepCopy()
	metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.RolloutPlaceAnnotation, "true")
	cp.Annotations[controlplanev1.RolloutChangeAnnotation] = rolloutlimit.ChangeOf(cp)
	if from := rolloutlimit.From(s, snap.Machines); from != "" {
		cp.Annotations[controlplanev1.RolloutFromAnnotation] = from
	}
	return a.patchControlPlane(ctx, s, cp)
}

func (a *Actor) releasePlace(ctx context.Context, s *scope.Scope) error {
	cp := s.ControlPlane.DeepCopy()
	delete(cp.Annotations, controlplanev1.RolloutPlaceAnnotation)
	delete(cp.Annotations, controlplanev1.RolloutChangeAnnotation)
	return a.patchControlPlane(ctx, s, cp)
}
