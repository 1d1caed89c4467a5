package export

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/internal/webhook/admission/controlplane"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// warnAboutRefusals names the stored values that Drover's webhooks refuse in a new object. The values are left out,
// because they may be secret.
func (r *collector) warnAboutRefusals() error {
	for _, o := range r.export.Objects {
		refused, err := refusals(o)
		if err != nil {
			return fmt.Errorf("failed to decode %s: %w", targetOf(o), err)
		}
		for _, e := range refused {
			r.warn("A new management cluster refuses %s because of %s. Correct the field, and export again.", targetOf(o), e.Field)
		}
	}
	return nil
}

func refusals(o *unstructured.Unstructured) (field.ErrorList, error) {
	switch o.GroupVersionKind() {
	case controlplanev1.GroupVersion.WithKind("RKE2ControlPlane"):
		return validateAsNew(o, controlplane.Validate)
	case controlplanev1.GroupVersion.WithKind("RKE2ControlPlaneTemplate"):
		return validateAsNew(o, controlplane.ValidateTemplate)
	case bootstrapv1.GroupVersion.WithKind("RKE2Config"):
		return validateAsNew(o, bootstrap.Config)
	case bootstrapv1.GroupVersion.WithKind("RKE2ConfigTemplate"):
		return validateAsNew(o, bootstrap.Template)
	default:
		return nil, nil
	}
}

// validateAsNew allows references to other namespaces, which have their own warning.
func validateAsNew[T any](o *unstructured.Unstructured, validate func(stored, object *T, crossNamespace crossnamespace.Allowed) finding.List) (field.ErrorList, error) {
	typed := new(T)
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, typed); err != nil {
		return nil, err
	}
	return validate(nil, typed, crossnamespace.All()).Errors, nil
}
