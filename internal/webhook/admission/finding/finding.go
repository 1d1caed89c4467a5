// Package finding contains the result of admission rules: errors, for which an
// object is rejected, and warnings.
package finding

import (
	"fmt"
	"regexp"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/drover-project/drover/internal/management/keys"
)

// List contains the errors and warnings about one object. The zero value means
// that the object is valid.
type List struct {
	// Errors are the reasons to reject the object.
	Errors field.ErrorList
	// Warnings are returned to the client. Each warning begins with the field.
	Warnings []string
}

// Refuse adds an error.
func (l *List) Refuse(err *field.Error) {
	l.Errors = append(l.Errors, err)
}

// Warn adds a warning about a field.
func (l *List) Warn(path *field.Path, format string, args ...any) {
	l.Warnings = append(l.Warnings, path.String()+": "+fmt.Sprintf(format, args...))
}

// WarnAboutKeys adds a warning for each label or annotation.
func (l *List) WarnAboutKeys(found []keys.Finding) {
	for _, f := range found {
		l.Warnings = append(l.Warnings, f.String())
	}
}

// Add adds all findings of another list.
func (l *List) Add(other List) {
	l.Errors = append(l.Errors, other.Errors...)
	l.Warnings = append(l.Warnings, other.Warnings...)
}

// Ratchet converts errors that already apply to the stored object into warnings,
// because the rule may be newer than the object, and the other fields must
// remain changeable. checkStored is only called if there is an error.
func (l List) Ratchet(checkStored func() List) List {
	if len(l.Errors) == 0 {
		return l
	}
	known := map[string]int{}
	for _, err := range checkStored().Errors {
		known[identity(err)]++
	}
	out := List{Warnings: l.Warnings}
	for _, err := range l.Errors {
		if id := identity(err); known[id] > 0 {
			known[id]--
			out.Warnings = append(out.Warnings, "accepted because the stored object has the same error: "+err.Error())
			continue
		}
		out.Errors = append(out.Errors, err)
	}
	return out
}

// InTemplate is the reason for Soften if patches of a ClusterClass can change the
// value.
const InTemplate = "accepted because the object is a template"

// Soften converts all errors into warnings that begin with the given reason.
func (l List) Soften(reason string) List {
	out := List{Warnings: l.Warnings}
	for _, err := range l.Errors {
		out.Warnings = append(out.Warnings, reason+": "+err.Error())
	}
	return out
}

// Since returns the findings without the warnings that are also in before.
func (l List) Since(before List) List {
	known := map[string]bool{}
	for _, warning := range before.Warnings {
		known[warning] = true
	}
	out := List{Errors: l.Errors}
	for _, warning := range l.Warnings {
		if !known[warning] {
			out.Warnings = append(out.Warnings, warning)
		}
	}
	return out
}

var index = regexp.MustCompile(`\[\d+\]`)

// identity returns the same text for the same error in two versions of an
// object. List indexes are ignored, because a new item moves the following
// items.
func identity(err *field.Error) string {
	return index.ReplaceAllString(err.Error(), "[]")
}
