package controlplane

import (
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// Keep gives the values of an updated control plane the notation in which the values are stored.
func Keep(stored, object *controlplanev1.RKE2ControlPlane) finding.List {
	return bootstrap.FormatUserData(&stored.Spec.RKE2ConfigSpec, &object.Spec.RKE2ConfigSpec, desired.Adopted(stored))
}
