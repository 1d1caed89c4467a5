package desired

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/model"
)

// Difference is one reason why a Machine is outdated.
type Difference struct {
	Part model.Part
	// Text is the short reason for messages.
	Text string
	// ReplacementReasons name the fields that need a replacement. Without any, the difference can be made in place.
	// The list is complete only if the control plane allows changes in place.
	ReplacementReasons []string
}

// Differences returns the differences between a Machine and the spec of the control
// plane. If an object or an annotation is missing or
// invalid, the comparison counts as equal, because Drover never replaces a
// server on a guess. config and infra may be nil. now is the time for reasons
// that depend on the time. See also EndpointDifferences and BootDifferences.
func Differences(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, config *bootstrapv1.RKE2Config, infra *unstructured.Unstructured, now time.Time) []Difference {
	var out []Difference
	add := func(part model.Part, text string, replacementReasons ...string) {
		if text != "" {
			out = append(out, Difference{part, text, replacementReasons})
		}
	}
	if m.Spec.Version != cp.Spec.Version {
		add(model.PartVersion, fmt.Sprintf("version %s, desired %s", cmp.Or(m.Spec.Version, "none"), cp.Spec.Version))
	}
	add(model.PartServerConfig, serverConfigDiffers(cp, m))
	if config != nil {
		add(model.PartConfig, configDiffers(cp, m, config))
	}
	if infra != nil {
		add(model.PartInfrastructure, templateDiffers(cp, infra), "spec.machineTemplate.spec.infrastructureRef"+needsReplacement)
	}
	for _, d := range dues(cp, m, config) {
		switch {
		case d.at.After(now):
		case d.inPlace:
			add(d.part, d.reason)
		default:
			add(d.part, d.reason, d.field+needsReplacement)
		}
	}
	if cp.Spec.Rollout.InPlace.Mode.Enabled() { // the reasons may need two rendered configurations
		addReplacementReasons(out, cp, m, config)
	}
	return out
}

// Texts returns the texts of differences.
func Texts(differences []Difference) []string {
	var texts []string
	for _, d := range differences {
		texts = append(texts, d.Text)
	}
	return texts
}

// serverConfigDiffers compares the decoded configurations, so that key order,
// zero values and unknown fields do not matter.
func serverConfigDiffers(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) string {
	recorded, known := RecordedServerConfig(m)
	if !known {
		return ""
	}
	fields := differingFields(address.InServer(ServerConfig(cp, recorded)), address.InServer(ServerConfig(cp, cp.Spec.ServerConfig)))
	if len(fields) == 0 {
		return ""
	}
	return "server configuration changed: " + strings.Join(fields, ", ")
}

// RecordedServerConfig returns the server configuration that a Machine was
// created with. The second result is false without a valid record.
func RecordedServerConfig(m *clusterv1.Machine) (controlplanev1.RKE2ServerConfig, bool) {
	var config controlplanev1.RKE2ServerConfig
	text, ok := m.Annotations[controlplanev1.ServerConfigurationAnnotation]
	if !ok || json.Unmarshal([]byte(text), &config) != nil {
		return controlplanev1.RKE2ServerConfig{}, false
	}
	return config, true
}

func configDiffers(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, config *bootstrapv1.RKE2Config) string {
	want := desiredConfig(cp, m, config)
	fields := differingFields(normalized(AfterBoot(config.Spec, want)), normalized(want))
	if len(fields) == 0 {
		return ""
	}
	return "RKE2 configuration changed: " + strings.Join(fields, ", ")
}

func templateDiffers(cp *controlplanev1.RKE2ControlPlane, infra *unstructured.Unstructured) string {
	name, hasName := infra.GetAnnotations()[clusterv1.TemplateClonedFromNameAnnotation]
	kind, hasKind := infra.GetAnnotations()[clusterv1.TemplateClonedFromGroupKindAnnotation]
	if !hasName || !hasKind {
		return ""
	}
	ref := cp.Spec.MachineTemplate.Spec.InfrastructureRef
	wantKind := schema.GroupKind{Group: ref.APIGroup, Kind: ref.Kind}.String()
	switch {
	case kind != wantKind:
		return fmt.Sprintf("infrastructure template %s %s, desired %s %s", kind, name, wantKind, ref.Name)
	case name != ref.Name && !AcceptsTemplate(cp, name):
		return fmt.Sprintf("infrastructure template %s, desired %s", name, ref.Name)
	default:
		return ""
	}
}

// AcceptsTemplate reports whether the servers of a previous infrastructure template may stay.
func AcceptsTemplate(cp *controlplanev1.RKE2ControlPlane, name string) bool {
	return slices.Contains(ListedIn(cp, controlplanev1.AcceptedTemplatesAnnotation), name)
}

// ListedIn returns the names in an annotation. Commas or spaces separate the names.
func ListedIn(cp *controlplanev1.RKE2ControlPlane, annotation string) []string {
	return strings.Fields(strings.ReplaceAll(cp.Annotations[annotation], ",", " "))
}
