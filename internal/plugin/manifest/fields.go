package manifest

import (
	"maps"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// ChangedFields returns the sorted paths of the annotations and of the fields of the spec in which two control planes
// differ. A list is one field. The values are left out, because a value may be a secret.
func ChangedFields(before, after *controlplanev1.RKE2ControlPlane) ([]string, error) {
	var trees [2]map[string]any
	for i, cp := range []*controlplanev1.RKE2ControlPlane{before, after} {
		part := &controlplanev1.RKE2ControlPlane{Spec: cp.Spec}
		part.Annotations = maps.Clone(cp.Annotations)
		delete(part.Annotations, corev1.LastAppliedConfigAnnotation)
		var err error
		if trees[i], err = runtime.DefaultUnstructuredConverter.ToUnstructured(part); err != nil {
			return nil, err
		}
	}
	return differing("", trees[0], trees[1]), nil
}

func differing(prefix string, before, after map[string]any) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))
	slices.Sort(keys)
	var out []string
	for _, key := range slices.Compact(keys) {
		was, _ := before[key].(map[string]any)
		is, _ := after[key].(map[string]any)
		switch {
		case len(was)+len(is) > 0:
			out = append(out, differing(prefix+key+".", was, is)...)
		case !reflect.DeepEqual(before[key], after[key]):
			out = append(out, prefix+key)
		}
	}
	return out
}
