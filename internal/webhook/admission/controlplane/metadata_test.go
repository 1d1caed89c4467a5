package controlplane

import (
	"testing"

	"k8s.io/apimachinery/pkg/util/intstr"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/findingtest"
)

func TestBothFormsOfHoldAndOrder(t *testing.T) {
	held := func(field *bool, reason string) *controlPlane {
		return valid(func(cp *controlPlane) {
			cp.Spec.Rollout.Hold = field
			if reason != "" {
				cp.Annotations = map[string]string{controlplanev1.HoldRolloutAnnotation: reason}
			}
		})
	}
	ordered := func(field, annotation string) *controlPlane {
		return valid(func(cp *controlPlane) {
			cp.Status.Wave = &controlplanev1.WaveStatus{}
			if field != "" {
				cp.Spec.Rollout.Order = new(intstr.Parse(field))
			}
			if annotation != "" {
				cp.Annotations = map[string]string{controlplanev1.RolloutOrderAnnotation: annotation}
			}
		})
	}
	stillAnnotated, overrides := "spec.rollout.hold: does not hold rollouts, but the annotation", orderPath.String()+`: "unlimited" overrides spec.rollout.order, which is `
	for name, c := range map[string]struct {
		stored, object *controlPlane
		warnings       []string
	}{
		"the field remains":      {held(new(true), "a"), held(new(true), ""), []string{holdPath.String() + ": is removed, but rollouts are still held"}},
		"the annotation remains": {held(new(true), "a"), held(nil, "a"), []string{stillAnnotated}},
		"false has no effect":    {held(nil, "a"), held(new(false), "a"), []string{stillAnnotated}},
		"both end":               {held(new(true), "a"), held(new(false), ""), nil},
		"a hold beside false":    {held(new(false), ""), held(new(false), "a"), nil},
		"override":               {ordered("5", ""), ordered("5", "unlimited"), []string{overrides + "5"}},
		"created with both":      {nil, ordered("5", "unlimited"), []string{overrides + "5"}},
		"the field is in vain":   {ordered("5", "unlimited"), ordered("6", "unlimited"), []string{overrides + "6"}},
		"another write":          {ordered("5", "unlimited"), ordered("5", "unlimited"), nil},
		"the same order":         {ordered("", "5"), ordered("5", "5"), nil},
		"back to the field":      {ordered("5", "unlimited"), ordered("5", ""), nil},
		"no order remains":       {ordered("", "unlimited"), ordered("", ""), []string{"spec.rollout.order: is not set, so the control plane is now in wave 0"}},
	} {
		t.Run(name, func(t *testing.T) {
			findingtest.Check(t, Validate(c.stored, c.object, nil), want{Warnings: c.warnings})
		})
	}
}
