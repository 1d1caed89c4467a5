package bootstrap

import (
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/management/keys"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
	"github.com/drover-project/drover/internal/webhook/admission/reference"
)

// Config validates an RKE2Config. stored is the object before an update, nil for
// a new object. crossNamespace are the other namespaces that may be referenced.
func Config(stored, object *bootstrapv1.RKE2Config, crossNamespace crossnamespace.Allowed) finding.List {
	check := func(c *bootstrapv1.RKE2Config) finding.List {
		machine := render.Input{Role: render.Worker, Config: c.Spec}
		return Settings(field.NewPath("spec"), machine, reference.Policy{Namespace: c.Namespace, CrossNamespace: crossNamespace})
	}
	var found finding.List
	// Controllers often update the metadata of what they own. A check renders all bootstrap data, and can't refuse the stored spec.
	isUpkeep := stored != nil && len(object.OwnerReferences) > 0 && reflect.DeepEqual(stored.Spec, object.Spec)
	if !isUpkeep {
		found = check(object)
	}
	found.WarnAboutKeys(keys.OfConfig(object))
	if stored == nil {
		return found
	}
	return found.Ratchet(func() finding.List { return check(stored) })
}

// Template validates an RKE2ConfigTemplate, like Config. Templates are mutable,
// like KubeadmConfigTemplates: a change applies to new machines.
func Template(stored, object *bootstrapv1.RKE2ConfigTemplate, crossNamespace crossnamespace.Allowed) finding.List {
	check := func(t *bootstrapv1.RKE2ConfigTemplate) finding.List {
		template := field.NewPath("spec", "template")
		found := finding.List{Errors: t.Spec.Template.ObjectMeta.Validate(template.Child("metadata"))}
		machine := render.Input{Role: render.Worker, Shared: true, Config: WithoutPlaceholders(t.Spec.Template.Spec)}
		found.Add(Settings(template.Child("spec"), machine, reference.Policy{Namespace: t.Namespace, CrossNamespace: crossNamespace, Template: true}))
		SharedHostname(&found, template.Child("spec"), &machine.Config)
		SharedAddresses(&found, template.Child("spec"), &machine.Config, &controlplanev1.RKE2ServerConfig{}, "")
		return found
	}
	found := check(object)
	found.WarnAboutKeys(keys.OfConfigTemplate(object))
	if stored == nil {
		return found
	}
	return found.Ratchet(func() finding.List { return check(stored) })
}

// IsConstant reports whether a node name contains no cloud-init variable, and is
// therefore the same on every machine.
func IsConstant(name string) bool {
	return name != "" && !strings.Contains(name, "{{")
}
