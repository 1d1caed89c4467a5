package soak

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/webhook/admission/controlplane"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// A mistake that admission refuses ends every scenario and every soak run that makes the mistake.
func TestAdmissionAcceptsEveryMistake(t *testing.T) {
	for component, m := range harness.Mistakes {
		t.Run(component, func(t *testing.T) {
			manifest := harness.Spec{Name: "test", Servers: 1, MaxSurge: 1, Version: harness.VersionOld}.PlaneObject().(*unstructured.Unstructured).Object
			stored := defaultedPlane(t, manifest)
			m.AddTo(manifest["spec"].(harness.Fields))
			if refusals := controlplane.Validate(stored, defaultedPlane(t, manifest), nil).Errors; len(refusals) > 0 {
				t.Error(refusals.ToAggregate())
			}
		})
	}
}

func defaultedPlane(t *testing.T, manifest harness.Fields) *controlplanev1.RKE2ControlPlane {
	t.Helper()
	plane := &controlplanev1.RKE2ControlPlane{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(manifest, plane, true); err != nil {
		t.Fatal(err)
	}
	controlplane.Default(&plane.Spec)
	return plane
}
