package judge

import (
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// followsChecks checks that no rollout began a server, or ended, while the checked workload was broken.
func (h history) followsChecks() timeline.Finding {
	var faults []string
	var known time.Time
	broken, times := false, 0
	for _, e := range h.until(h.horizon) {
		switch {
		case e.Kind == timeline.WorkloadBroken && !broken:
			broken, times, known = true, times+1, e.At
			if e.Detail != timeline.Idle {
				known = known.Add(watchLag) // the provider may have decided already
			}
		case e.Kind == timeline.WorkloadHealed:
			broken = false
		case broken && e.At.After(known):
			if step := h.stepOfRollout(e); step != "" && !h.isRevert(e) {
				faults = append(faults, step+" at "+clock(e))
			}
		}
	}
	return finding(RuleChecks, faults, "the workload was broken %d times", times)
}

// stepOfRollout describes an event that needs passing checks, and returns "" for repairs, scaling and all other events.
func (h history) stepOfRollout(e timeline.Event) string {
	switch {
	case e.Kind == timeline.SlotReleased:
		return "the rollout slot was released"
	case h.isWorker(e.Machine):
	case e.Kind == timeline.MachineCreated && h.isSurge(e):
		return "the additional Machine " + e.Machine + " was created"
	case e.Kind == timeline.MachineCreated && h.bringsMinor(e):
		return "Machine " + e.Machine + " brought a new minor version"
	case e.Kind == timeline.MachineDeleting && !h.mayBeUnhealthy(e.Machine, e.At):
		if !h.isChosen(e) && !h.isSurplus(e) {
			return "Machine " + e.Machine + " was deleted"
		}
	case e.Begins(timeline.StepAnnounce) && !h.mayBeUnhealthy(e.Machine, e.At) && !h.rotates(e.At):
		return "the restart of " + e.Machine + " was announced"
	}
	return ""
}

// isSurge reports whether a server was created beside as many healthy servers as desired.
func (h history) isSurge(creation timeline.Event) bool {
	healthy := slices.DeleteFunc(h.staying(timeline.Server, creation.At), func(machine string) bool {
		return machine == creation.Machine || h.mayBeUnhealthy(machine, creation.At)
	})
	return !slices.ContainsFunc(h.replicas(timeline.Server, creation.At), func(desired int) bool { return len(healthy) < desired })
}

// bringsMinor reports whether a new server is the first with its minor version. Without a surge, a rollout that has
// begun may finish its server.
func (h history) bringsMinor(creation timeline.Event) bool {
	if slices.Contains(h.around(creation.At, desires(timeline.Server, timeline.PartSurge)), "0") {
		return false
	}
	for machine, other := range h.created {
		isEarlier := !h.isWorker(machine) && other.At.Before(creation.At)
		newest := max(minorOf(other.Version), minorOf(h.kubeletOf(machine, creation.At)))
		if isEarlier && (newest >= minorOf(creation.Version) || Switching(h.until(creation.At))[h.nodeOf(machine)]) {
			return false
		}
	}
	return true
}

// isRevert reports whether a step belongs to a change that has set the spec back to what a server had before.
func (h history) isRevert(step timeline.Event) bool {
	change := last(h.until(step.At.Add(time.Second)), desires(timeline.Server, comparedParts...))
	if step.Begins(timeline.StepAnnounce) && !h.mayBeOutdated(step.Machine, step.At) {
		return false // a reboot
	}
	return slices.ContainsFunc(h.until(change.At.Add(-time.Second)), func(e timeline.Event) bool {
		if !is(timeline.PartRecorded, timeline.MachineJoined)(e) || h.isWorker(e.Machine) {
			return false
		}
		// The records of one Machine come one after the other.
		return !slices.ContainsFunc(comparedParts, func(part string) bool {
			desired := h.values(change.At, change.At, desires(timeline.Server, part))
			return len(desired) > 0 && !overlap(desired, h.has(e.Machine, part, e.At.Add(time.Second)))
		})
	})
}

// Repairs fails if repairs are open while only a health check fails, and the cluster makes no progress.
func (g Goal) Repairs(events []timeline.Event, open []string, now time.Time) timeline.Finding {
	if endless := g.Converges(events, nil, now); !endless.OK {
		return endless
	}
	faults := g.stalls(events, open, now)
	since := last(events, is(timeline.WorkloadBroken)).At
	return finding(RuleRepairs, faults, "%d Machines went while the workload was broken", timeline.Count(events, since, is(timeline.MachineGone)))
}
