package controlplane

import (
	"strings"

	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// healthCheck refuses a check that could never hold.
func healthCheck(l *finding.List, path *field.Path, c controlplanev1.HealthCheck) {
	if gv, err := schema.ParseGroupVersion(c.APIVersionOrDefault()); err != nil || len(validation.IsDNS1035Label(gv.Version)) > 0 {
		l.Refuse(field.Invalid(path.Child("apiVersion"), c.APIVersion, "use the apiVersion of the objects, such as apps/v1 or v1"))
	}
	if c.Namespace != "" && len(validation.IsDNS1123Label(c.Namespace)) > 0 {
		l.Refuse(field.Invalid(path.Child("namespace"), c.Namespace, "use the name of one namespace, or remove the field for all namespaces"))
	}
	if strings.ContainsAny(c.ObjectName, "/*% ") {
		l.Refuse(field.Invalid(path.Child("objectName"), c.ObjectName, "use the name of one object, without its namespace"))
	}
	if strings.ContainsAny(c.Condition, "= ") {
		l.Refuse(field.Invalid(path.Child("condition"), c.Condition, "use only the type of a condition that must be True, such as Ready"))
	}
	if (c.ObjectName == "") == (c.Selector == nil) {
		l.Refuse(field.Invalid(path, c.Name, "set either objectName or selector"))
	}
	for _, err := range metavalidation.ValidateLabelSelector(c.Selector, metavalidation.LabelSelectorValidationOptions{}, path.Child("selector")) {
		l.Refuse(err)
	}
	switch {
	case c.Condition == "" && !c.SelectsPodOwners():
		l.Refuse(field.Invalid(path.Child("kind"), c.Kind, "use Deployment, StatefulSet or DaemonSet of apps/v1, or set apiVersion and condition"))
	case c.Condition != "" && c.APIVersion == "" && !c.SelectsPodOwners():
		l.Refuse(field.Required(path.Child("apiVersion"), "set the apiVersion of "+c.Kind+", such as v1 or cert-manager.io/v1"))
	case c.Condition != "" && c.MaxUnavailable > 0:
		l.Refuse(field.Forbidden(path.Child("maxUnavailable"), "has no effect beside condition: remove one of the two fields"))
	}
}
