package desired_test

import (
	"math"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
)

func annotatedWith(key string, value *string) *controlplanev1.RKE2ControlPlane {
	cp := &controlplanev1.RKE2ControlPlane{}
	if value != nil {
		cp.Annotations = map[string]string{key: *value}
	}
	return cp
}

func TestEitherHoldHolds(t *testing.T) {
	for name, c := range map[string]struct {
		field      *bool
		annotation *string
		reason     string
		by         model.HoldSetting
	}{
		"neither":                     {},
		"false":                       {field: new(false)},
		"field":                       {new(true), nil, "spec.rollout.hold is true", model.HeldByField},
		"annotation":                  {nil, new("freeze"), "freeze", model.HeldByAnnotation},
		"annotation without a reason": {nil, new(" "), "no reason is given", model.HeldByAnnotation},
		"annotation against false":    {new(false), new("freeze"), "freeze", model.HeldByAnnotation},
		"both":                        {new(true), new("freeze"), "freeze", model.HeldByBoth},
	} {
		cp := annotatedWith(controlplanev1.HoldRolloutAnnotation, c.annotation)
		cp.Spec.Rollout.Hold = c.field
		if reason, by := desired.Hold(cp); reason != c.reason || by != c.by {
			t.Errorf("%s: %q by %q, want %q by %q", name, reason, by, c.reason, c.by)
		}
	}
}

func TestAnnotationOverridesOrder(t *testing.T) {
	number, unlimited := new(intstr.FromInt32(-7)), new(intstr.FromString("unlimited"))
	for name, c := range map[string]struct {
		field               *intstr.IntOrString
		annotation          *string
		order               int64
		isUnlimited, hasOne bool
	}{
		"neither":               {},
		"zero":                  {new(intstr.FromInt32(0)), nil, 0, false, true},
		"field":                 {number, nil, -7, false, true},
		"unlimited field":       {unlimited, nil, math.MaxInt64, true, true},
		"annotation":            {nil, new("3"), 3, false, true},
		"number over number":    {number, new("3"), 3, false, true},
		"number over unlimited": {unlimited, new("3"), 3, false, true},
		"unlimited over number": {number, new("unlimited"), math.MaxInt64, true, true},
		"invalid over number":   {number, new("first"), math.MaxInt64, false, true},
	} {
		cp := annotatedWith(controlplanev1.RolloutOrderAnnotation, c.annotation)
		cp.Spec.Rollout.Order = c.field
		if desired.Order(cp) != c.order || desired.IsUnlimited(cp) != c.isUnlimited || desired.HasOrder(cp) != c.hasOne {
			t.Errorf("%s: order %d, unlimited %t, set %t", name, desired.Order(cp), desired.IsUnlimited(cp), desired.HasOrder(cp))
		}
	}
}

func TestHoldAndOrderOutdateNoMachine(t *testing.T) {
	cp := &controlplanev1.RKE2ControlPlane{Spec: controlplanev1.RKE2ControlPlaneSpec{Version: "v1.36.3+rke2r1"}}
	cluster := &clusterv1.Cluster{}
	machine, err := desired.Machine(cp, cluster, "a", "")
	if err != nil {
		t.Fatal(err)
	}
	config := desired.Config(cp, cluster, "a")
	cp.Spec.Rollout = controlplanev1.RolloutSpec{Hold: new(true), Order: new(intstr.FromInt32(3)), RevertWindowSeconds: new(int32(0))}
	if differences := desired.Differences(cp, machine, config, nil, time.Now()); len(differences) > 0 {
		t.Errorf("the Machine is outdated: %v", desired.Texts(differences))
	}
}
