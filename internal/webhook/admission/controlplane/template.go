package controlplane

import (
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/validation/field"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/management/keys"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
	"github.com/drover-project/drover/internal/webhook/admission/reference"
)

// ValidateTemplate validates a template, like Validate. Templates are mutable,
// as in the existing RKE2 provider. A warning describes the consequences of a
// change.
func ValidateTemplate(stored, object *controlplanev1.RKE2ControlPlaneTemplate, crossNamespace crossnamespace.Allowed) finding.List {
	found := checkTemplate(object, crossNamespace)
	if stored == nil {
		return found
	}
	found = found.Ratchet(func() finding.List { return checkTemplate(stored, crossNamespace) })
	path := field.NewPath("spec", "template", "spec")
	if !apiequality.Semantic.DeepEqual(stored.Spec.Template.Spec, object.Spec.Template.Spec) {
		found.Warn(path, "the change immediately applies to all Clusters whose ClusterClass uses this template: "+
			"to change one Cluster at a time, create a template with a new name and reference the new template in the ClusterClass")
	}
	return found
}

// checkTemplate returns errors in settings as warnings: only ClusterClasses use the
// template, their patches can change every value, and the control planes that are
// created from the template are validated.
func checkTemplate(t *controlplanev1.RKE2ControlPlaneTemplate, crossNamespace crossnamespace.Allowed) finding.List {
	template := field.NewPath("spec", "template")
	l := finding.List{Errors: t.Spec.Template.ObjectMeta.Validate(template.Child("metadata"))}
	l.WarnAboutKeys(keys.OfControlPlaneTemplate(t))
	spec := bootstrap.WithoutPlaceholders(t.Spec.Template.Spec)
	common := templateSettings(&spec)
	found := common.check(template.Child("spec"), version.Version{}, reference.Policy{Namespace: t.Namespace, CrossNamespace: crossNamespace, Template: true})
	bootstrap.SharedAddresses(&found, template.Child("spec"), common.config, common.server, common.registrationAddress)
	l.Add(found.Soften(finding.InTemplate))
	return l
}
