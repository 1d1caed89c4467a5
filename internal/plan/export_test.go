package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// WaitsForChanges returns a rule that holds each change of the spec, and knows nothing of renewals.
func WaitsForChanges(cause model.WaitCause) Rule {
	changesSpec := func(m *model.Machine) bool { return m.Outdated[0] != m.Renewal }
	return Rule{Name: "wait_for_backup", decide: func(v *view) (model.Decision, bool) {
		if slices.ContainsFunc(v.outdated(), changesSpec) {
			return wait(model.Wait{Cause: cause, Message: "a backup runs"})
		}
		return pass()
	}}
}
