// Package reference contains the rules for references to Secrets and ConfigMaps:
// the names must be valid, and the objects must be in an allowed namespace.
package reference

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// Kinds of referenced objects.
const (
	Secret    = "Secret"
	ConfigMap = "ConfigMap"
)

// Policy configures which references are allowed.
type Policy struct {
	// Namespace is the namespace of the object, and the default namespace of its
	// references.
	Namespace string
	// CrossNamespace are the other namespaces that may be referenced.
	CrossNamespace crossnamespace.Allowed
	// Template makes every error a warning: patches of a ClusterClass can change the
	// references, and the Cluster can be in another namespace than the template.
	Template bool
}

func (p Policy) refuse(l *finding.List, err *field.Error) {
	found := finding.List{Errors: field.ErrorList{err}}
	if p.Template {
		found = found.Soften(finding.InTemplate)
	}
	l.Add(found)
}

// Object validates a reference to an object. Nil means not set.
func (p Policy) Object(l *finding.List, path *field.Path, kind string, ref *corev1.ObjectReference) {
	if ref == nil {
		return
	}
	p.check(l, path, kind, ref.Name, ref.Namespace)
}

// Value validates a reference that is not a pointer. Empty means not set.
func (p Policy) Value(l *finding.List, path *field.Path, kind string, ref corev1.ObjectReference) {
	if ref != (corev1.ObjectReference{}) {
		p.Object(l, path, kind, &ref)
	}
}

// Key validates a reference to one key of an object. Nil means not set.
func (p Policy) Key(l *finding.List, path *field.Path, kind string, ref *bootstrapv1.FileSourceRef) {
	if ref == nil {
		return
	}
	p.check(l, path, kind, ref.Name, ref.Namespace)
	at := path.Child("key")
	if ref.Key == "" {
		p.refuse(l, field.Required(at, "set the key of the "+kind+" that contains the content"))
		return
	}
	if faults := validation.IsConfigMapKey(ref.Key); len(faults) > 0 {
		p.refuse(l, field.Invalid(at, ref.Key, "the key is invalid for a "+kind+": "+strings.Join(faults, "; ")))
	}
}

func (p Policy) check(l *finding.List, path *field.Path, kind, name, namespace string) {
	at := path.Child("name")
	if name == "" {
		p.refuse(l, field.Required(at, "set the name of the "+kind+", or remove the reference"))
	} else if faults := validation.IsDNS1123Subdomain(name); len(faults) > 0 {
		p.refuse(l, field.Invalid(at, name, "the name is invalid for a "+kind+": "+strings.Join(faults, "; ")))
	}
	if namespace == "" || namespace == p.Namespace {
		return
	}
	at = path.Child("namespace")
	if faults := validation.IsDNS1123Label(namespace); len(faults) > 0 {
		p.refuse(l, field.Invalid(at, namespace, "the name is invalid for a namespace: "+strings.Join(faults, "; ")))
		return
	}
	if _, allowed := p.CrossNamespace.Resolve(p.Namespace, namespace); !allowed {
		p.refuse(l, field.Invalid(at, namespace, "references to a "+kind+" in another namespace are not allowed, because users could read objects without permission: "+
			"copy the "+kind+" to namespace "+p.Namespace+" and remove this field, or "+p.CrossNamespace.Remedy(namespace)))
	}
}
