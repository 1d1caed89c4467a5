package reference_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
	"github.com/drover-project/drover/internal/webhook/admission/reference"
	"github.com/drover-project/drover/test/support/findingtest"
)

var path = field.NewPath("spec", "ref")

func TestObject(t *testing.T) {
	for name, c := range map[string]struct {
		ref            *corev1.ObjectReference
		crossNamespace crossnamespace.Allowed
		want           []string
	}{
		"not set":             {},
		"own namespace":       {ref: &corev1.ObjectReference{Name: "login"}},
		"own, by name":        {ref: &corev1.ObjectReference{Name: "login.example", Namespace: "own"}},
		"another":             {ref: &corev1.ObjectReference{Name: "login", Namespace: "other"}, want: []string{`spec.ref.namespace: Invalid value: "other": references to a Secret in another namespace are not allowed, because users could read objects without permission: copy the Secret to namespace own and remove this field, or start the managers with --allow-cross-namespace-references`}},
		"another, allowed":    {ref: &corev1.ObjectReference{Name: "login", Namespace: "other"}, crossNamespace: crossnamespace.All()},
		"another, listed":     {ref: &corev1.ObjectReference{Name: "login", Namespace: "other"}, crossNamespace: crossnamespace.Allowed{"shared", "other"}},
		"another, not listed": {ref: &corev1.ObjectReference{Name: "login", Namespace: "other"}, crossNamespace: crossnamespace.Allowed{"shared"}, want: []string{`spec.ref.namespace: Invalid value: "other": references to a Secret in another namespace are not allowed`}},
		"empty":               {ref: &corev1.ObjectReference{}, want: []string{"spec.ref.name: Required value: set the name of the Secret, or remove the reference"}},
		"only a namespace":    {ref: &corev1.ObjectReference{Namespace: "own"}, want: []string{"spec.ref.name: Required value: set the name of"}},
		"no name":             {ref: &corev1.ObjectReference{Name: "Log in"}, want: []string{`spec.ref.name: Invalid value: "Log in": the name is invalid for a Secret: a lowercase RFC 1123 subdomain`}},
		"no namespace name":   {ref: &corev1.ObjectReference{Name: "login", Namespace: "a.b"}, crossNamespace: crossnamespace.All(), want: []string{`spec.ref.namespace: Invalid value: "a.b": the name is invalid for a namespace: must not contain dots`}},
	} {
		t.Run(name, func(t *testing.T) {
			var l finding.List
			policy := reference.Policy{Namespace: "own", CrossNamespace: c.crossNamespace}
			policy.Object(&l, path, reference.Secret, c.ref)
			findingtest.Check(t, l, findingtest.Want{Errors: c.want})
		})
	}
}

func TestValue(t *testing.T) {
	var l finding.List
	policy := reference.Policy{Namespace: "own"}
	policy.Value(&l, path, reference.ConfigMap, corev1.ObjectReference{})
	findingtest.Check(t, l, findingtest.Want{})
	policy.Value(&l, path, reference.ConfigMap, corev1.ObjectReference{Kind: "ConfigMap"})
	findingtest.Check(t, l, findingtest.Want{Errors: []string{"spec.ref.name: Required value: set the name of the"}})
}

func TestKey(t *testing.T) {
	for name, c := range map[string]struct {
		ref  *bootstrapv1.FileSourceRef
		want []string
	}{
		"not set":  {},
		"complete": {ref: &bootstrapv1.FileSourceRef{Name: "a", Key: "file.yaml"}},
		"empty": {ref: &bootstrapv1.FileSourceRef{}, want: []string{
			"spec.ref.name: Required value", "spec.ref.key: Required value: set the key of the ConfigMap that contains the content"}},
		"no key": {ref: &bootstrapv1.FileSourceRef{Name: "a", Key: "etc/file"}, want: []string{
			`spec.ref.key: Invalid value: "etc/file": the key is invalid for a ConfigMap`}},
		"another namespace": {ref: &bootstrapv1.FileSourceRef{Name: "a", Key: "b", Namespace: "other"}, want: []string{
			`spec.ref.namespace: Invalid value: "other": references to a ConfigMap in another namespace`}},
	} {
		t.Run(name, func(t *testing.T) {
			var l finding.List
			reference.Policy{Namespace: "own"}.Key(&l, path, reference.ConfigMap, c.ref)
			findingtest.Check(t, l, findingtest.Want{Errors: c.want})
		})
	}
}
