package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

// RequireChangeInPlace is the name of the rule that names what the mode Require can't change.
const RequireChangeInPlace = "require_change_in_place"

// requireChangeInPlace names each outdated server that only a replacement would change,
// when no other server is left to be changed in place.
var requireChangeInPlace = Rule{
	Name:           RequireChangeInPlace,
	Activity:       RollingOut,
	SubjectRunbook: model.RunbookInPlaceFails,
	Why:            "With the mode Require, no server is replaced for a change: there may be no spare host, or the hosts may have local data.",
	Next:           "outdated servers are changed in place",
	Options: []Option{
		{text: "set the named fields back"},
		{text: "to replace the servers, set spec.rollout.inPlace.mode to Prefer; a single server also needs maxSurge 1 and a second host"},
	},
	decide: func(v *view) (model.Decision, bool) {
		if v.ControlPlane.InPlace != model.InPlaceRequire || len(v.toChange()) > 0 {
			return pass()
		}
		var waits []model.Wait
		for _, m := range slices.SortedFunc(slices.Values(v.outdated()), v.compareRestarts) {
			if !v.changesInPlace(m) {
				waits = append(waits, v.notInPlace(m))
			}
		}
		if len(waits) == 0 {
			return pass()
		}
		return wait(waits...)
	},
}

func (v *view) notInPlace(m *model.Machine) model.Wait {
	why := strings.Join(v.replacementReasons(m), "; ")
	blocker := v.controlPlaneBlocker("correct what the message names, or set spec.rollout.inPlace.mode to Prefer")
	switch {
	case why == "":
		why = "the server is unhealthy and runs no tasks"
		blocker = machineBlocker(m, v.repairAdvice())
	case v.hasNoSpareHost():
		blocker.Unblock = "set the named fields back"
	}
	return forOperator(model.Wait{
		Machine: m.Name, Blockers: []model.Blocker{blocker},
		Message: fmt.Sprintf("Machine %s can't be changed in place, and the mode Require replaces no server: %s", m.Name, why),
	}, model.CausePrerequisite, model.RemedyChangeSpec)
}
