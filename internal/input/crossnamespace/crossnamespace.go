// Package crossnamespace decides in which namespaces a spec may reference Secrets and ConfigMaps. The managers can
// read all of them, so a reference would otherwise give a user what the user may not read.
package crossnamespace

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// Flag is the name of the managers' flag.
const Flag = "allow-cross-namespace-references"

// every is no valid name of a namespace.
const every = "*"

// Allowed are the namespaces that each spec may reference beside its own. Nil allows none. Allowed is a pflag.Value.
type Allowed []string

// All returns the value that allows every namespace.
func All() Allowed { return Allowed{every} }

// IsAll reports whether every namespace may be referenced.
func (a Allowed) IsAll() bool { return slices.Contains(a, every) }

// Resolve returns the namespace of a referenced object, and whether the reference is allowed. own is the namespace of
// the spec. named is the namespace in the reference, empty for none.
func (a Allowed) Resolve(own, named string) (namespace string, allowed bool) {
	namespace = cmp.Or(named, own)
	return namespace, namespace == own || a.IsAll() || slices.Contains(a, namespace)
}

// Remedy returns how an administrator allows references to a namespace.
func (a Allowed) Remedy(namespace string) string {
	if len(a) == 0 {
		return "start the managers with --" + Flag + "=" + namespace
	}
	return "add " + namespace + " to the managers' flag --" + Flag
}

// Set replaces the value by a boolean, for all namespaces or none, or by a list of namespaces with commas.
func (a *Allowed) Set(text string) error {
	if all, err := strconv.ParseBool(text); err == nil {
		*a = nil
		if all {
			*a = All()
		}
		return nil
	}
	names := strings.Split(text, ",")
	for i, name := range names {
		names[i] = strings.TrimSpace(name)
		if _, err := strconv.ParseBool(names[i]); err == nil {
			return fmt.Errorf("%q is a boolean in a list of namespaces: %s", name, usage)
		}
		if len(validation.IsDNS1123Label(names[i])) > 0 {
			return fmt.Errorf("%q is no name of a namespace: %s", name, usage)
		}
	}
	*a = names
	return nil
}

const usage = "use true, false, or namespaces with commas, such as shared,registry"

// String returns the text that Set accepts.
func (a Allowed) String() string {
	if len(a) == 0 || a.IsAll() {
		return strconv.FormatBool(a.IsAll())
	}
	return strings.Join(a, ",")
}

// Type returns the name of the value in the help.
func (Allowed) Type() string { return "namespaces" }
