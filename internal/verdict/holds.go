package verdict

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

// Holds returns a sentence for each hold, also if nothing waits for it, and one for the work that a hold or a pause
// delays. reason is that of the hold of rollouts, empty for none.
func (v Verdict) Holds(reason string, isPaused bool) []string {
	var out []string
	if reason != "" {
		out = append(out, "rollouts are held: "+reason)
	}
	for _, name := range v.PausedMachines {
		out = append(out, "Machine "+name+" is paused")
	}
	if isHeld := isPaused || len(out) > 0 || v.Cause == model.CauseHold; isHeld && len(v.Pending) > 0 {
		out = append(out, "pending: "+strings.Join(v.Pending, ", "))
	}
	return out
}

// mostPausedMachines is a limit of the status schema.
const mostPausedMachines = 16

func pausedMachines(s *model.Observation) []string {
	var out []string
	for _, m := range s.Machines {
		if m.Paused && len(out) < mostPausedMachines {
			out = append(out, m.Name)
		}
	}
	return out
}

// pending returns the work that rollouts have left.
func pending(s *model.Observation) []string {
	if s.IsDeleted() {
		return nil
	}
	var out []string
	add := func(work string, n int, node string) {
		if n > 1 {
			node += "s"
		}
		if n > 0 {
			out = append(out, fmt.Sprintf("%s of %d %s", work, n, node))
		}
	}
	servers := func(is func(model.Machine) bool) int {
		return s.CountMachines(func(m model.Machine) bool { return !m.Deleting && is(m) })
	}
	add("the change", servers(func(m model.Machine) bool {
		return slices.ContainsFunc(m.Outdated, func(difference string) bool { return difference != m.Renewal })
	}), "server")
	add("the renewal of the certificates", servers(func(m model.Machine) bool { return m.Renewal != "" }), "server")
	add("the renewal of the certificates", s.WorkerRestarts.Renewals.Left, "worker")
	add("the reboot", servers(func(m model.Machine) bool { return m.IsDue(model.ForReboot) }), "server")
	add("the reboot", s.WorkerRestarts.Reboots.Left, "worker")
	groups := slices.DeleteFunc(slices.Clone(s.Workers.Groups), func(g model.WorkerGroup) bool { return g.Stage != model.GroupDue })
	for _, g := range groups[:min(len(groups), mostGroups)] {
		out = append(out, "the upgrade of "+g.Title())
	}
	add("the upgrade", len(groups)-mostGroups, "further group")
	return out
}
