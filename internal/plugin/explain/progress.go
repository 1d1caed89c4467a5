package explain

import (
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// ReportedStep returns the step of a deleted Machine by the waits that the manager has reported for the Machine.
func ReportedStep(m model.Machine, waits []model.Wait) plan.Step {
	return stepOf(m, model.Decision{Waits: waits})
}
