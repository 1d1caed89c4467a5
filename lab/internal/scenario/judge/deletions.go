package judge

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// deletedOnRequest checks that the operator, a MachineHealthCheck or the spec has asked for each deletion of a server.
// The provider's own reason does not count.
func (h history) deletedOnRequest() timeline.Finding {
	var faults []string
	deleted := 0
	for _, e := range h.seen {
		if e.Kind != timeline.MachineDeleting || e.At.After(h.horizon) || h.creationOf(e.Machine).Role == timeline.Worker {
			continue
		}
		deleted++
		switch down := h.isDown(e); {
		case h.isChosen(e):
		case down && !h.isTakenBack(e):
			faults = append(faults, fmt.Sprintf("Machine %s was deleted at %s, while its host was down and could come back", e.Machine, clock(e)))
		case !h.isOutdated(e) && !h.isSurplus(e):
			faults = append(faults, fmt.Sprintf("Machine %s was deleted at %s, and was neither outdated nor surplus", e.Machine, clock(e)))
		}
	}
	return finding(RuleDeleted, faults, "%d servers were deleted", deleted)
}

func (h history) creationOf(machine string) timeline.Event {
	return last(h.seen, func(e timeline.Event) bool { return e.Kind == timeline.MachineCreated && e.Machine == machine })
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
	since := h.creationOf(deletion.Machine).At
	if slices.ContainsFunc(before, is(timeline.SpecReverted)) && last(before, is(timeline.SpecReverted, timeline.SpecBroken)).At.After(since.Add(-watchLag)) {
		return true
	}
	restart := last(before, func(e timeline.Event) bool { return e.Kind == timeline.ChangeStep && e.Machine == deletion.Machine })
	return restart.Begins(timeline.StepSwitch) && last(before, is(timeline.ServersRedefined)).At.After(restart.At.Add(-watchLag))
}

// isOutdated reports whether the spec of the servers has changed during the life of the Machine.
func (h history) isOutdated(deletion timeline.Event) bool {
	change := last(h.until(deletion.At.Add(watchLag)), is(timeline.ServersRedefined))
	return change.Kind != "" && change.At.After(h.creationOf(deletion.Machine).At.Add(-watchLag))
}

// isSurplus reports whether more servers than desired were staying. The provider may not have seen the latest deletions
// and the latest number of replicas.
func (h history) isSurplus(deletion timeline.Event) bool {
	known := deletion.At.Add(-watchLag)
	staying, desired := map[string]bool{}, []int{}
	for _, e := range h.until(deletion.At.Add(watchLag)) {
		switch {
		case e.Kind == timeline.MachineCreated && e.Role != timeline.Worker && !e.At.After(deletion.At):
			staying[e.Machine] = true
		case is(timeline.MachineDeleting, timeline.MachineGone)(e) && e.At.Before(known):
			delete(staying, e.Machine)
		case e.Kind == timeline.ReplicasSet:
			if e.At.Before(known) {
				desired = nil
			}
			replicas, _ := strconv.Atoi(e.Detail) // the API server sets a default
			desired = append(desired, replicas)
		}
	}
	return len(desired) > 0 && len(staying) > slices.Min(desired)
}
