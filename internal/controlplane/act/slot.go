package act

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/comparison"
	"github.com/drover-project/drover/internal/controlplane/rolloutlimit"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

func (a *Actor) takeSlot(ctx context.Context, s *scope.Scope, observed model.Observation) error {
	// Without a limit, a rollout slot only records a rollout with health checks.
	isLimited := a.Slots != nil && !desired.IsUnlimited(s.ControlPlane)
	if isLimited && !a.Slots.Claim(s.ControlPlane) {
		return refuse("the rollout slot is no longer offered")
	}
	cp := s.ControlPlane.DeepCopy()
	metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.RolloutPlaceAnnotation, "true")
	cp.Annotations[controlplanev1.RolloutChangeAnnotation] = rolloutlimit.ChangeOf(cp)
	if from := comparison.From(s, observed.Machines); from != "" {
		cp.Annotations[controlplanev1.RolloutFromAnnotation] = from
		delete(cp.Annotations, controlplanev1.RolloutEndedAtAnnotation)
	} else if comparison.RecentFrom(s, a.Now()) == "" {
		delete(cp.Annotations, controlplanev1.RolloutFromAnnotation)
	}
	return a.patchControlPlane(ctx, s, cp)
}

func (a *Actor) releaseSlot(ctx context.Context, s *scope.Scope, observed model.Observation) error {
	cp := s.ControlPlane.DeepCopy()
	hasEnded := metav1.HasAnnotation(cp.ObjectMeta, controlplanev1.RolloutEndedAtAnnotation)
	if !hasEnded && comparison.From(s, observed.Machines) == "" {
		metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.RolloutEndedAtAnnotation, a.Now().UTC().Format(time.RFC3339))
	}
	delete(cp.Annotations, controlplanev1.RolloutPlaceAnnotation)
	delete(cp.Annotations, controlplanev1.RolloutChangeAnnotation)
	return a.patchControlPlane(ctx, s, cp)
}
