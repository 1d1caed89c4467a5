// Package manifest reads files as kubectl does, and computes what kubectl apply would make of a control plane, without a
// write.
package manifest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	jsonpatch "github.com/evanphx/json-patch/v5"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	serializer "k8s.io/apimachinery/pkg/runtime/serializer/json"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"
	"k8s.io/apimachinery/pkg/util/validation/field"

	controlplanev1beta1 "github.com/drover-project/drover/api/controlplane/v1beta1"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/unset"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/webhook/conversion"
)

// Manifest contains the objects of files.
type Manifest []Object

// Object is an object with the name of its file.
type Object struct {
	unstructured.Unstructured
	Source string
}

// Find returns the objects of a kind and name that are in a namespace or have no namespace.
func (m Manifest) Find(kind schema.GroupKind, namespace, name string) Manifest {
	return slices.DeleteFunc(slices.Clone(m), func(o Object) bool {
		inOtherNamespace := o.GetNamespace() != "" && o.GetNamespace() != namespace
		return o.GroupVersionKind().GroupKind() != kind || o.GetName() != name || inOtherNamespace
	})
}

// KeepsOmittedFields reports whether kubectl apply removes no field of a control plane, because no manifest was applied
// before.
func KeepsOmittedFields(stored *controlplanev1.RKE2ControlPlane) bool {
	return stored.Annotations[corev1.LastAppliedConfigAnnotation] == ""
}

// Apply returns a copy of a control plane with the spec, labels and annotations that kubectl apply would send. The
// manifest must contain the control plane once, in v1beta1 or v1beta2. An unknown field is an error.
func (m Manifest) Apply(ctx context.Context, stored *controlplanev1.RKE2ControlPlane) (*controlplanev1.RKE2ControlPlane, error) {
	object, err := m.controlPlane(stored)
	if err != nil {
		return nil, err
	}
	last, applied := stored.Annotations[corev1.LastAppliedConfigAnnotation], &controlplanev1.RKE2ControlPlane{}
	switch version := object.GroupVersionKind().GroupVersion(); version {
	case controlplanev1.GroupVersion:
		err = merge(last, object, stored, applied)
	case controlplanev1beta1.GroupVersion:
		applied, err = conversion.EditAsV1Beta1(ctx, stored, func(before, after *controlplanev1beta1.RKE2ControlPlane) error {
			return merge(last, object, before, after)
		})
	default:
		err = fmt.Errorf("apiVersion %s is unknown: use %s", version, controlplanev1.GroupVersion)
	}
	if err != nil {
		return nil, fmt.Errorf("failed to apply RKE2ControlPlane %s of the manifest: %w", stored.Name, err)
	}
	out := stored.DeepCopy()
	out.Spec = applied.Spec
	out.Labels = applied.Labels
	out.Annotations = applied.Annotations
	return out, nil
}

// Refused returns the fields that admission refuses, if they are the cause of an error of Apply.
func Refused(err error) field.ErrorList {
	refusal, _ := errors.AsType[unset.Refusal](err)
	return field.ErrorList(refusal)
}

// Doubts returns the warnings of admission about empty values of a control plane.
func (m Manifest) Doubts(stored *controlplanev1.RKE2ControlPlane) []string {
	object, err := m.controlPlane(stored)
	if err != nil {
		return nil // Apply reports the error.
	}
	return unset.Doubts(object.Object)
}

// controlPlane returns a copy of the manifest's object for a control plane, without a status.
func (m Manifest) controlPlane(stored *controlplanev1.RKE2ControlPlane) (*unstructured.Unstructured, error) {
	found := m.Find(scope.ControlPlaneKind, stored.Namespace, stored.Name)
	switch name := stored.Namespace + "/" + stored.Name; {
	case len(found) == 0:
		return nil, fmt.Errorf("the manifest lacks RKE2ControlPlane %s: %s", name, m.content())
	case len(found) > 1:
		return nil, fmt.Errorf("RKE2ControlPlane %s is in %s and again in %s: kubectl apply would apply one after the other; keep only one",
			name, found[0].Source, found[1].Source)
	}
	object := found[0].DeepCopy()
	delete(object.Object, "status")
	if len(object.GetAnnotations()) == 0 {
		// kubectl always sends an annotation, so its patch never removes those of others.
		object.SetAnnotations(map[string]string{})
	}
	return object, nil
}

// content names the control planes of a manifest, or else its first objects.
func (m Manifest) content() string {
	const mostNamed = 3
	if len(m) == 0 {
		return "there is no object"
	}
	shown := slices.DeleteFunc(slices.Clone(m), func(o Object) bool { return o.GetKind() != scope.ControlPlaneKind.Kind })
	if len(shown) == 0 {
		shown = m
	}
	var names []string
	for _, o := range shown[:min(len(shown), mostNamed)] {
		names = append(names, fmt.Sprintf("%s %s (%s)", o.GetKind(), path.Join(o.GetNamespace(), o.GetName()), o.GetAPIVersion()))
	}
	if more := len(m) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return "the manifest has " + strings.Join(names, ", ")
}

// merge sets the fields of an object, and removes the fields that only the last applied object has.
func merge(last string, object *unstructured.Unstructured, before, after runtime.Object) error {
	current, err := json.Marshal(before)
	if err != nil {
		return err
	}
	modified, err := object.MarshalJSON()
	if err != nil {
		return err
	}
	patch, err := jsonmergepatch.CreateThreeWayJSONMergePatch([]byte(last), modified, current)
	if err != nil {
		return err
	}
	merged, err := jsonpatch.MergePatch(current, patch)
	if err != nil {
		return err
	}
	if merged, err = unset.Drop(merged, after); err != nil {
		return err
	}
	none := runtime.NewScheme()
	_, _, err = serializer.NewSerializerWithOptions(serializer.DefaultMetaFactory, none, none, serializer.SerializerOptions{Strict: true}).Decode(merged, nil, after)
	return err
}
