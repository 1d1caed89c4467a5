package desired

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/render"
)

// Adopted reports whether another provider created the first server of the
// cluster. Its servers run with that provider's interpretation of the settings.
func Adopted(cp metav1.Object) bool {
	return cp.GetAnnotations()[controlplanev1.FirstServerByAnnotation] != controlplanev1.FirstServerByDrover
}

// ServerConfig returns the server configuration with the defaults of this
// cluster. The TLS verification of S3 endpoints is on by default. Adopted
// clusters were created with the opposite default, and their endpoints may have
// certificates that can't be verified.
func ServerConfig(cp *controlplanev1.RKE2ControlPlane, config controlplanev1.RKE2ServerConfig) controlplanev1.RKE2ServerConfig {
	out := *config.DeepCopy()
	backup := &out.Etcd.BackupConfig
	if s3 := backup.S3; s3 != nil && s3.EnforceSSLVerify == nil {
		s3.EnforceSSLVerify = ptr.To(!Adopted(cp))
	}
	if !ptr.Deref(backup.DisableAutomaticSnapshots, false) {
		backup.DisableAutomaticSnapshots = nil
	}
	return out
}

// IsAdopted reports whether another provider created the Machine.
func IsAdopted(m *clusterv1.Machine) bool {
	return m.Annotations[controlplanev1.MadeByAnnotation] != controlplanev1.MadeByDrover
}

// normalized returns the spec with explicit defaults, so that defaulting is not
// a difference.
func normalized(spec bootstrapv1.RKE2ConfigSpec) bootstrapv1.RKE2ConfigSpec {
	s := *spec.DeepCopy()
	if s.AgentConfig.Format == "" {
		s.AgentConfig.Format = bootstrapv1.CloudConfig
	}
	if !ptr.Deref(s.GzipUserData, false) {
		s.GzipUserData = nil
	}
	s.AgentConfig = address.InAgent(s.AgentConfig)
	for key, value := range s.AgentConfig.ExtraConfig {
		// prune removes a key without items.
		value.Raw = mustJSON(slices.DeleteFunc(effective.ExtraItems(value.Raw), func(item string) bool { return item == "" }))
		s.AgentConfig.ExtraConfig[key] = value
	}
	s.AgentConfig.AdditionalUserData.Data = normalizedUserData(s.AgentConfig.AdditionalUserData.Data)
	return s
}

// NormalizedConfig returns a config as normalized JSON. Configs with the same
// effect have the same result.
func NormalizedConfig(spec bootstrapv1.RKE2ConfigSpec) []byte {
	return prunedJSON(normalized(spec))
}

// NormalizedConfigWithBrackets returns the NormalizedConfig of the two oldest builds,
// which have kept the brackets of IPv6 addresses in noProxy.
func NormalizedConfigWithBrackets(spec bootstrapv1.RKE2ConfigSpec) []byte {
	s := normalized(spec)
	s.AgentConfig.Proxy = spec.AgentConfig.Proxy
	return prunedJSON(s)
}

func prunedJSON(spec bootstrapv1.RKE2ConfigSpec) []byte {
	var tree any
	if err := json.Unmarshal(mustJSON(spec), &tree); err != nil {
		panic(fmt.Sprintf("config is not JSON: %v", err))
	}
	tree, _ = prune(tree)
	return mustJSON(tree)
}

// normalizedUserData parses the values as YAML and removes keys without effect.
// The webhook of another provider removed these keys and changed the indentation
// with each request.
func normalizedUserData(data map[string]string) map[string]string {
	out := map[string]string{}
	fit := render.UserDataFit(data)
	for key, text := range data {
		if key == "write_files" || key == "runcmd" || key == "ntp" {
			continue
		}
		out[key] = strings.TrimSpace(text)
		var value any
		if fit && yaml.Unmarshal([]byte(text), &value) == nil {
			out[key] = string(mustJSON(value))
		}
	}
	return out
}

// withAdditions returns have if have contains all elements of want in order,
// possibly with other elements between them. Otherwise want is returned.
func withAdditions[T any](have, want []T) []T {
	rest := want
	for _, item := range have {
		if len(rest) > 0 && bytes.Equal(mustJSON(item), mustJSON(rest[0])) {
			rest = rest[1:]
		}
	}
	if len(rest) == 0 {
		return have
	}
	return want
}

// differingFields returns the names of the top-level JSON fields in which two
// values of the same type differ, sorted.
func differingFields(a, b any) []string {
	if reflect.DeepEqual(a, b) {
		return nil // the usual case needs no JSON
	}
	left, right := fields(a), fields(b)
	var out []string
	for key, value := range left {
		if !bytes.Equal(value, right[key]) {
			out = append(out, key)
		}
	}
	for key := range right {
		if _, ok := left[key]; !ok {
			out = append(out, key)
		}
	}
	slices.Sort(out)
	return out
}

// fields returns the top-level JSON fields of a value. Fields that are empty at
// every depth are omitted, because an empty object and a missing object are
// equal here.
func fields(v any) map[string][]byte {
	var tree map[string]any
	if err := json.Unmarshal(mustJSON(v), &tree); err != nil {
		panic(fmt.Sprintf("value of type %T is not a JSON object: %v", v, err))
	}
	dropEmptyItems(tree)
	out := map[string][]byte{}
	for key, value := range tree {
		if kept, ok := prune(value); ok {
			out[key] = mustJSON(kept)
		}
	}
	return out
}

// dropEmptyItems removes the items that the renderer omits. NormalizedConfig
// keeps these items, because its digest is stored.
func dropEmptyItems(object map[string]any) {
	for key, value := range object {
		switch v := value.(type) {
		case map[string]any:
			dropEmptyItems(v)
		case []any:
			if slices.Contains([]string{"nodeLabels", "nodeTaints", "tlsSan", "extraArgs"}, key) {
				object[key] = slices.DeleteFunc(v, func(item any) bool { return strings.TrimSpace(fmt.Sprint(item)) == "" })
			}
		}
	}
}

// prune removes empty objects, empty lists and nulls. Booleans and numbers
// remain, because false behind a pointer differs from a missing value. Elements
// of a list remain, because their position matters.
func prune(v any) (any, bool) {
	switch t := v.(type) {
	case nil:
		return nil, false
	case map[string]any:
		for key, value := range t {
			kept, ok := prune(value)
			if !ok {
				delete(t, key)
				continue
			}
			t[key] = kept
		}
		return t, len(t) > 0
	case []any:
		for i := range t {
			t[i], _ = prune(t[i])
		}
		return t, len(t) > 0
	default:
		return t, true
	}
}

// mustJSON marshals API values, for which marshalling can't fail.
func mustJSON(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("marshal %T: %v", v, err))
	}
	return b
}
