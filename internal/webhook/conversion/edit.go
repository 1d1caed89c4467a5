package conversion

import (
	"context"

	controlplanev1beta1 "github.com/drover-project/drover/api/controlplane/v1beta1"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// EditAsV1Beta1 returns a control plane after an edit of its v1beta1 form, as the API server would store the result.
func EditAsV1Beta1(ctx context.Context, stored *controlplanev1.RKE2ControlPlane,
	edit func(before, after *controlplanev1beta1.RKE2ControlPlane) error) (*controlplanev1.RKE2ControlPlane, error) {
	var before, after controlplanev1beta1.RKE2ControlPlane
	if err := controlPlaneFromHub(ctx, stored, &before); err != nil {
		return nil, err
	}
	if err := edit(&before, &after); err != nil {
		return nil, err
	}
	out := &controlplanev1.RKE2ControlPlane{}
	return out, controlPlaneToHub(ctx, &after, out)
}
