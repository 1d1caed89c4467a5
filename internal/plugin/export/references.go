package export

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
)

var (
	secretKind    = schema.GroupKind{Kind: "Secret"}
	configMapKind = schema.GroupKind{Kind: "ConfigMap"}
	clusterKind   = clusterv1.GroupVersion.WithKind(clusterv1.ClusterKind).GroupKind()
	classKind     = clusterv1.GroupVersion.WithKind(clusterv1.ClusterClassKind).GroupKind()
	poolKind      = clusterv1.GroupVersion.WithKind("MachinePool").GroupKind()
)

// target names an object.
type target struct {
	kind schema.GroupKind
	key  client.ObjectKey
}

func targetOf(o *unstructured.Unstructured) target {
	return target{o.GroupVersionKind().GroupKind(), client.ObjectKeyFromObject(o)}
}

// String returns the kind, the namespace if known, and the name.
func (t target) String() string { return t.kind.Kind + " " + strings.TrimPrefix(t.key.String(), "/") }

// treatment is what the export does with a reference.
type treatment int

const (
	// required objects must exist.
	required treatment = iota
	// presumed objects are included if they exist. The meaning of another provider's field is a guess.
	presumed
	// alone objects must exist, and their references are not followed: patches of a ClusterClass may replace
	// the references of its templates, and the objects that were made from the templates have the results.
	alone
	// outside objects are only named in a warning.
	outside
)

// reference is a field that names an object.
type reference struct {
	target
	field     string
	treatment treatment
}

// referencesOf returns the references in the spec of an object, in a fixed order.
func referencesOf(o *unstructured.Unstructured) []reference {
	from, classify := targetOf(o), foreignReference
	if ours(from.kind) {
		classify = ownReference
	}
	var out []reference
	var walk func(path, name string, value any)
	walk = func(path, name string, value any) {
		if ref, ok := classify(from, name, value); ok {
			ref.field = path
			out = append(out, ref)
			return
		}
		switch value := value.(type) {
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(value)) {
				// These fields contain any values of users.
				isFreeForm := from.kind.Group == clusterKind.Group && slices.Contains([]string{"variables", "patches", "metadata"}, key)
				if !isFreeForm {
					walk(path+"."+key, key, value[key])
				}
			}
		case []any:
			for i, item := range value {
				walk(fmt.Sprintf("%s[%d]", path, i), name, item)
			}
		}
	}
	walk("spec", "spec", o.Object["spec"])
	return out
}

// ours reports whether a kind is one of Cluster API's core or of Drover, whose fields are known.
func ours(kind schema.GroupKind) bool {
	config := kind.Group == bootstrapv1.GroupVersion.Group && strings.HasPrefix(kind.Kind, "RKE2Config")
	return config || kind == scope.ControlPlaneKind || kind.Group == clusterKind.Group
}

// ownReference recognizes the references of Cluster API and Drover.
func ownReference(from target, field string, value any) (reference, bool) {
	fields, _ := value.(map[string]any)
	ref := reference{target: target{key: client.ObjectKey{Namespace: cmp.Or(text(fields, "namespace"), from.key.Namespace), Name: text(fields, "name")}}}
	switch field {
	case "classRef":
		ref.kind = classKind
	case "infrastructureRef", "controlPlaneRef", "configRef", "templateRef":
		group, _, _ := strings.Cut(cmp.Or(text(fields, "apiGroup"), text(fields, "apiVersion")), "/")
		ref.kind = schema.GroupKind{Group: group, Kind: text(fields, "kind")}
		if from.kind == classKind {
			ref.treatment = alone
		}
	case "bootstrap":
		// With a configRef, the Secret is the result of the bootstrap provider.
		if fields["configRef"] == nil {
			ref.kind = secretKind
			ref.key.Name = text(fields, "dataSecretName")
		}
	default:
		ref.kind = kindByField(field)
	}
	return ref, ref.kind.Kind != "" && ref.key.Name != ""
}

// foreignReference recognizes the usual forms of references in the objects of other providers. Only Secrets and
// ConfigMaps of the same namespace are included: no admission of Drover keeps such a field from naming any Secret.
func foreignReference(from target, field string, value any) (reference, bool) {
	fields, _ := value.(map[string]any)
	ref := reference{target: target{kindByField(field), client.ObjectKey{Namespace: text(fields, "namespace"), Name: text(fields, "name")}}, treatment: outside}
	switch name, _ := value.(string); {
	case strings.HasSuffix(strings.ToLower(field), "secretname"):
		ref.kind = secretKind
		ref.key.Name = name
	case text(fields, "kind") != "":
		ref.kind = schema.GroupKind{Kind: text(fields, "kind")}
	case field == "identityRef", field == "credentialsRef":
		ref.kind = secretKind
	}
	local := ref.key.Namespace == "" || ref.key.Namespace == from.key.Namespace
	if local && (ref.kind == secretKind || ref.kind == configMapKind) {
		ref.key.Namespace = from.key.Namespace
		ref.treatment = presumed
	}
	return ref, ref.kind.Kind != "" && ref.key.Name != ""
}

// kindByField returns the kind that the name of a field stands for, empty for none.
func kindByField(field string) schema.GroupKind {
	switch name := strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(field), "reference"), "ref"); {
	case strings.HasSuffix(name, "secret"):
		return secretKind
	case strings.HasSuffix(name, "configmap"), field == "resolvConf":
		return configMapKind
	default:
		return schema.GroupKind{}
	}
}

// text returns a field, empty if the field is not a text.
func text(fields map[string]any, path ...string) string {
	value, _, _ := unstructured.NestedString(fields, path...)
	return value
}
