package judge

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// previousServers returns the Nodes that confirmed restores give up, each with the time of the confirmation.
func (h history) previousServers() map[string]time.Time {
	previous := map[string]time.Time{}
	var machines []string
	for _, e := range h.dated {
		switch e.Kind {
		case timeline.MachineCreated:
			if e.Role != timeline.Worker {
				machines = append(machines, e.Machine)
			}
		case timeline.RestoreConfirmed:
			for _, machine := range machines {
				previous[h.nodeOf(machine)] = e.At
			}
			machines = nil
		default:
		}
	}
	return previous
}

// givenUp reports whether the operator has confirmed, before a time, a restore that deletes the server of a Node.
func (h history) givenUp(node string, at time.Time) bool {
	since, previous := h.previous[node]
	return previous && at.After(since)
}

// MayBeLost reports whether a confirmed restore excuses the loss of a write that was acknowledged at a time: after the
// request for the snapshot, and before the Machine for the restored data existed.
func MayBeLost(events []timeline.Event, acknowledged time.Time) bool {
	asked := map[string]time.Time{}
	var from time.Time
	for _, e := range events {
		switch {
		case e.Kind == timeline.SnapshotAsked:
			asked[e.Object] = e.At
		case e.Kind == timeline.RestoreConfirmed:
			from = asked[e.Object]
		case e.Kind == timeline.MachineCreated && e.Role != timeline.Worker && !from.IsZero():
			if acknowledged.After(from) && acknowledged.Before(e.At) {
				return true
			}
			from = time.Time{}
		}
	}
	return false
}

// harmless checks that an idle cluster kept its servers until the operator's next step that may change servers.
func (h history) harmless() timeline.Finding {
	return h.untouched(RuleHarmless, timeline.HarmlessStep, changesMachines)
}

var changesMachines = is(timeline.MachineDeleting, timeline.MachineCreated)

// untouched checks that nothing forbidden happened between a step of a kind and the next step that may change servers.
func (h history) untouched(rule string, step timeline.Kind, forbidden func(timeline.Event) bool) timeline.Finding {
	var faults, steps []string
	rests := false
	for _, e := range h.seen {
		switch {
		case e.Kind == step:
			rests, steps = true, append(steps, e.Object)
		case e.Kind == timeline.ChangingStep:
			rests = false
		case rests && forbidden(e):
			faults = append(faults, fmt.Sprintf("%s %s at %s, after step %s", e.Kind, cmp.Or(e.Machine, e.Object), clock(e), steps[len(steps)-1]))
		}
	}
	return finding(rule, faults, "%d steps in an idle cluster %v", len(steps), slices.Compact(slices.Sorted(slices.Values(steps))))
}
