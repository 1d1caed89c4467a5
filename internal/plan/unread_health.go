package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// mayBeHealthy reports whether a server is healthy as far as it could be read. A step that needs a healthy server asks
// IsHealthy. A step that creates or deletes a Machine because a server is not healthy asks here.
func (v *view) mayBeHealthy(m *model.Machine) bool {
	_, unread := v.UnreadHealth(m)
	return unread || v.IsHealthy(m)
}

// unreadWait returns the wait of a leaving server for another server whose health could not be read.
func (v *view) unreadWait(m *model.Machine) (model.Wait, bool) {
	for _, other := range slices.Concat(v.staying, v.leaving) {
		if reason, unread := v.UnreadHealth(other); unread && other != m {
			return model.Wait{
				Cause: model.CauseUnreachable, Remedies: []model.WaitRemedy{model.RemedyReconnect, model.RemedyRepairServer},
				Machine:  m.Name,
				Message:  fmt.Sprintf("Machine %s can't leave: the health of Machine %s is unknown (%s)", m.Name, other.Name, reason),
				Blockers: []model.Blocker{machineBlocker(other, "wait until Drover can read the health of the server, or repair the server")},
				Recheck:  shortly,
			}, true
		}
	}
	return model.Wait{}, false
}
