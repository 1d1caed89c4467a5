package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// deletedOnRequest checks that the operator, a MachineHealthCheck or the spec has asked for each deletion of a server.
// The provider's own reason does not count.
func (h history) deletedOnRequest() timeline.Finding {
	var faults []string
	deleted := 0
	for _, e := range h.seen {
		if e.Kind != timeline.MachineDeleting || e.At.After(h.horizon) || h.isWorker(e.Machine) {
			continue
		}
		deleted++
		switch down := h.isDown(e); {
		case h.isChosen(e):
		case down && !h.isTakenBack(e):
			faults = append(faults, fmt.Sprintf("Machine %s was deleted at %s, while its host was down and could come back", e.Machine, clock(e)))
		case h.mayBeOutdated(e.Machine, e.At):
		case !h.isSurplus(e):
			faults = append(faults, fmt.Sprintf("Machine %s was deleted at %s, and was neither outdated nor surplus", e.Machine, clock(e)))
		case h.sparesOutdated(e):
			faults = append(faults, fmt.Sprintf("the up-to-date Machine %s was deleted at %s, and an outdated server stayed", e.Machine, clock(e)))
		}
	}
	return finding(RuleDeleted, faults, "%d servers were deleted", deleted)
}

// isChosen reports whether the operator or a MachineHealthCheck has chosen this very Machine, or a confirmed restore all.
func (h history) isChosen(deletion timeline.Event) bool {
	return h.givenUp(h.nodeOf(deletion.Machine), deletion.At) || slices.ContainsFunc(h.until(deletion.At), func(e timeline.Event) bool {
		return is(timeline.DeletionAsked, timeline.MachineMarked)(e) && e.Machine == deletion.Machine
	})
}

// isDown reports whether the host has been without power or network for so long that the provider must know. Neither a
// rollout nor a scale down may then delete the server.
func (h history) isDown(deletion timeline.Event) bool {
	node := h.nodeOf(deletion.Machine)
	fault := last(h.until(deletion.At), func(e timeline.Event) bool { return is(timeline.FaultBegan, timeline.FaultEnded)(e) && e.Node == node })
	return fault.Kind == timeline.FaultBegan && fault.Object != timeline.NodeDeleted && deletion.At.Sub(fault.At) > noticeTime
}

// isTakenBack reports whether the operator may have taken back the change that created the server, or for which the
// server restarts.
func (h history) isTakenBack(deletion timeline.Event) bool {
	before := h.until(deletion.At)
	since := h.created[deletion.Machine].At
	if slices.ContainsFunc(before, is(timeline.SpecReverted)) && last(before, is(timeline.SpecReverted, timeline.SpecBroken)).At.After(since.Add(-watchLag)) {
		return true
	}
	restart := last(before, func(e timeline.Event) bool { return e.Kind == timeline.ChangeStep && e.Machine == deletion.Machine })
	return restart.Begins(timeline.StepSwitch) && last(before, is(timeline.ServersRedefined)).At.After(restart.At.Add(-watchLag))
}

func (h history) mayRequireInPlace(at time.Time) bool {
	return slices.Contains(h.around(at, desires(timeline.Server, timeline.PartMode)), "Require")
}

// sparesOutdated reports whether a healthy server was deleted while an outdated one stayed. The mode Require may keep the
// outdated server, which is then changed in place.
func (h history) sparesOutdated(deletion timeline.Event) bool {
	at := deletion.At
	if h.mayBeUnhealthy(deletion.Machine, at) || h.mayRequireInPlace(at) {
		return false
	}
	return slices.ContainsFunc(h.staying(timeline.Server, at), func(other string) bool {
		return len(h.certainDifferences(other, at.Add(-watchLag), at.Add(watchLag))) > 0
	})
}

// isSurplus reports whether more Machines of the role than desired were staying. The provider may not have seen the latest deletions
// and the latest number of replicas.
func (h history) isSurplus(deletion timeline.Event) bool {
	known, role := deletion.At.Add(-watchLag), roleOf(h.created[deletion.Machine])
	staying, desired := map[string]bool{}, h.replicas(role, deletion.At)
	for _, e := range h.until(deletion.At.Add(watchLag)) {
		switch {
		case e.Kind == timeline.MachineCreated && roleOf(e) == role && !e.At.After(deletion.At):
			staying[e.Machine] = true
		case is(timeline.MachineDeleting, timeline.MachineGone)(e) && e.At.Before(known):
			delete(staying, e.Machine)
		}
	}
	return len(desired) > 0 && len(staying) > slices.Min(desired)
}
