package controlplane

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/findingtest"
)

func TestHealthChecks(t *testing.T) {
	type check = controlplanev1.HealthCheck
	const path = "spec.rollout.healthChecks[0]"
	all := &metav1.LabelSelector{}
	for _, c := range []struct {
		check check
		error string
	}{
		{check{Kind: "Deployment", Namespace: "shop", ObjectName: "web", MaxUnavailable: 1}, ""},
		{check{Kind: "Deployment", Selector: all, Condition: "Available"}, ""},
		{check{APIVersion: "v1", Kind: "Node", Selector: all, Condition: "Ready"}, ""},
		{check{Kind: "Deployment"}, `: Invalid value: "shop": set either objectName or selector`},
		{check{Kind: "Deployment", ObjectName: "web", Selector: all}, `: Invalid value: "shop": set either objectName or selector`},
		{check{Kind: "deployment", Selector: all}, `.kind: Invalid value: "deployment": use Deployment`},
		{check{Kind: "Deployment", ObjectName: "shop/web"}, ".objectName: Invalid value"},
		{check{Kind: "Deployment", Namespace: "*", Selector: all}, ".namespace: Invalid value"},
		{check{Kind: "Certificate", Selector: all, Condition: "Ready"}, ".apiVersion: Required value"},
		{check{APIVersion: "cert-manager.io", Kind: "Certificate", Selector: all, Condition: "Ready"}, ".apiVersion: Invalid value"},
		{check{APIVersion: "v1", Kind: "Node", Selector: all, Condition: "Ready=True"}, ".condition: Invalid value"},
		{check{Kind: "Deployment", Selector: all, Condition: "Available", MaxUnavailable: 1}, ".maxUnavailable: Forbidden"},
		{check{Kind: "Deployment", Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "a b"}}}, ".selector.matchLabels: Invalid value"},
	} {
		var expected want
		c.check.Name = "shop"
		if c.error != "" {
			expected.Errors = []string{path + c.error}
		}
		findingtest.Check(t, Validate(nil, valid(func(cp *controlPlane) { cp.Spec.Rollout.HealthChecks = []check{c.check} }), nil), expected)
	}
	mistyped := valid(func(cp *controlPlane) {
		cp.Annotations = map[string]string{controlplanev1.IgnoredHealthChecksAnnotation: "sohp"}
	})
	findingtest.Check(t, Validate(nil, mistyped, nil), want{Warnings: []string{
		`metadata.annotations[rke2.controlplane.cluster.x-k8s.io/ignored-health-checks]: spec.rollout.healthChecks has no check with the name "sohp"`,
	}})
}
