package controlplane

import (
	"context"
	"fmt"
	"net/http"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
)

// scaler validates requests to the scale subresource, which the other webhooks
// do not receive.
type scaler struct {
	reader         client.Reader
	decoder        admission.Decoder
	crossNamespace crossnamespace.Allowed
}

// Handle validates the request like an update of the control plane, and returns
// only the findings about the number of servers.
func (s *scaler) Handle(ctx context.Context, req admission.Request) admission.Response {
	scale := &autoscalingv1.Scale{}
	if err := s.decoder.DecodeRaw(req.Object, scale); err != nil {
		return admission.Errored(http.StatusBadRequest, err)
	}
	key := client.ObjectKey{Namespace: req.Namespace, Name: req.Name}
	stored := &controlplanev1.RKE2ControlPlane{}
	if err := s.reader.Get(ctx, key, stored); apierrors.IsNotFound(err) {
		return admission.Allowed("") // the API server returns the error
	} else if err != nil {
		return admission.Errored(http.StatusInternalServerError, fmt.Errorf("failed to get RKE2ControlPlane %s: %w", key, err))
	}
	if !stored.DeletionTimestamp.IsZero() {
		return admission.Allowed("")
	}
	object := stored.DeepCopy()
	object.Spec.Replicas = ptr.To(scale.Spec.Replicas)
	found := Validate(stored, object, s.crossNamespace).Since(Validate(stored, stored, s.crossNamespace))
	response := admission.Allowed("")
	if len(found.Errors) > 0 {
		err := apierrors.NewInvalid(controlplanev1.GroupVersion.WithKind("RKE2ControlPlane").GroupKind(), req.Name, found.Errors)
		response = admission.Denied("")
		response.Result = &err.ErrStatus
	}
	return response.WithWarnings(found.Warnings...)
}
