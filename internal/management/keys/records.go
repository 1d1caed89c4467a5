package keys

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/drover-project/drover/internal/management/desired"
)

// userTools begin the names of the field managers that write what a user has typed. Any other writer may be Drover, a
// controller of Cluster API, clusterctl or a tool for backups.
var userTools = []string{"kubectl", "helm", "flux", "kustomize-controller", "argocd"}

// EditedRecords returns a finding for each of Drover's records that a user adds or changes. stored is the metadata
// before an update, and empty for a new object.
func EditedRecords(stored, object metav1.Object, kind Kind) []Finding {
	// An export has the prefix, and keeps records on purpose.
	if _, isExport := object.GetAnnotations()[desired.SnapshotPrefixAnnotation]; isExport && stored.GetName() == "" {
		return nil
	}
	var out []Finding
	labels, annotations := writtenByUser(object)
	_, labels = partition(labels, stored.GetLabels())
	_, annotations = partition(annotations, stored.GetAnnotations())
	for _, k := range known {
		written := annotations
		if k.isLabel {
			written = labels
		}
		if _, isSet := written[k.name]; isSet && k.isRecord && k.appliesTo([]Kind{kind}) {
			out = append(out, Finding{
				Path: field.NewPath("metadata", k.sort()+"s").Key(k.name), Key: k.name,
				Message: "only Drover sets this " + k.sort() + ", and acts on its value: do not set, change or copy the key",
			})
		}
	}
	return out
}

// writtenByUser returns the labels and annotations that belong to a user's tool. The API server updates the managed
// fields before admission.
func writtenByUser(o metav1.Object) (labels, annotations map[string]string) {
	// The decoder adds the keys of each entry to the maps.
	var owned struct {
		Metadata struct {
			Labels      map[string]any `json:"f:labels"`
			Annotations map[string]any `json:"f:annotations"`
		} `json:"f:metadata"`
	}
	for _, entry := range o.GetManagedFields() {
		isUser := slices.ContainsFunc(userTools, func(tool string) bool { return strings.HasPrefix(entry.Manager, tool) })
		if isUser && entry.FieldsV1 != nil {
			_ = json.Unmarshal(entry.FieldsV1.GetRawBytes(), &owned) // the API server has checked the format
		}
	}
	only := func(all map[string]string, owned map[string]any) map[string]string {
		out := maps.Clone(all)
		maps.DeleteFunc(out, func(name, _ string) bool { return owned["f:"+name] == nil })
		return out
	}
	return only(o.GetLabels(), owned.Metadata.Labels), only(o.GetAnnotations(), owned.Metadata.Annotations)
}
