package compat

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// slip is a common mistake in manifests that every provider refuses.
type slip struct {
	// sentence is the part of the refusal that identifies the mistake.
	sentence string
	// why describes the mistake for the table.
	why string
	// mend corrects an object. nil if no correction is necessary.
	mend func(o *unstructured.Unstructured)
}

// slips contains all known mistakes.
var slips = []slip{
	{sentence: "unknown field", why: "this version of the API has no such field, so it has no effect; `kubectl apply --validate=warn` takes the object"},
	{sentence: "no matches for kind", why: "the API version has been removed", mend: useOldVersion},
	{sentence: "apiGroup: Invalid value", why: "an apiGroup has a version in it", mend: useGroups},
	{sentence: "apiGroup: Required value", why: "references have an apiVersion, as in v1beta1, where v1beta2 wants an apiGroup", mend: useGroups},
	{sentence: "spec.version: Required value", why: "there is no version", mend: func(o *unstructured.Unstructured) { set(o, version+build, "version") }},
	{sentence: "infrastructureRef is required", why: "there is no infrastructure template in this field", mend: addTemplate},
	{sentence: "spec.serverConfig.cni: Invalid value: cniMultusEnable", why: "Multus needs another network plugin beside it", mend: func(o *unstructured.Unstructured) { set(o, "calico", "serverConfig", "cni") }},
}

// set sets a field of the spec.
func set(o *unstructured.Unstructured, value any, path ...string) {
	// An error means that the field cannot exist in the object. The object is then refused again.
	_ = unstructured.SetNestedField(o.Object, value, append([]string{"spec"}, path...)...)
}

func useOldVersion(o *unstructured.Unstructured) {
	o.SetGroupVersionKind(o.GroupVersionKind().GroupKind().WithVersion(oldVersion))
}

// addTemplate sets the reference to the infrastructure template. In the new version, the reference has moved.
func addTemplate(o *unstructured.Unstructured) {
	reference, found, err := unstructured.NestedMap(o.Object, "spec", "infrastructureRef")
	if err != nil || !found {
		reference = map[string]any{"apiVersion": infrastructureGroup + "/" + newVersion, "kind": standInTemplate.kind.Kind, "name": standInTemplate.name}
	}
	if o.GroupVersionKind().Version == oldVersion {
		set(o, reference, "infrastructureRef")
		return
	}
	useGroup(reference)
	set(o, map[string]any{"spec": map[string]any{"infrastructureRef": reference}}, "machineTemplate")
}

// findSlip returns the mistake that explains a refusal, or nil.
func findSlip(refusal string) *slip {
	i := slices.IndexFunc(slips, func(s slip) bool { return strings.Contains(refusal, s.sentence) })
	if i < 0 {
		return nil
	}
	return &slips[i]
}

// mended returns the corrected object.
func (s *slip) mended(o *unstructured.Unstructured) *unstructured.Unstructured {
	o = o.DeepCopy()
	if s.mend != nil {
		s.mend(o)
	}
	return o
}

// quoted is the maximum number of characters of a quoted message.
const quoted = 200

func shortened(text string, most int) string {
	if runes := []rune(text); len(runes) > most {
		return string(runes[:most]) + "…"
	}
	return text
}

// explained returns a note about a justified refusal.
func (s *slip) explained(o outcome) string {
	said := o.refusal
	for part := range strings.SplitSeq(said, "; ") {
		if strings.Contains(part, s.sentence) {
			said = part
			break
		}
	}
	return fmt.Sprintf("%s refused, as with every provider: %s (%s)", o.object.GetKind(), s.why, shortened(said, quoted))
}

// useGroups makes every reference of an object name an API group without a version.
func useGroups(o *unstructured.Unstructured) {
	visit(o.Object["spec"], "", func(field string, m map[string]any) {
		if _, ok := m["kind"].(string); ok && strings.HasSuffix(field, "Ref") {
			useGroup(m)
		}
	})
}

func useGroup(reference map[string]any) {
	if group := groupVersionOf(reference).Group; group != "" {
		reference["apiGroup"] = group
		delete(reference, "apiVersion")
	}
}
