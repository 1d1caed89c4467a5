package judge

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// comparedParts are the parts in which a Machine must equal its spec.
var comparedParts = []string{timeline.PartVersion, timeline.PartServerConfig, timeline.PartConfig, timeline.PartCreation}

// Outdated lists in what the staying Machines differ from their spec after the events. A run ends only without a
// difference, so a comparison that is always unequal can't excuse deletions unnoticed.
func Outdated(events []timeline.Event) (out []string) {
	h := newHistory(events, endOf(events))
	for _, machine := range slices.Concat(h.staying(timeline.Server, h.horizon), h.staying(timeline.Worker, h.horizon)) {
		for _, part := range h.certainDifferences(machine, h.horizon, h.horizon) {
			out = append(out, fmt.Sprintf("%s differs from the spec in the part %s", machine, part))
		}
	}
	return out
}

func roleOf(e timeline.Event) timeline.Role {
	if e.Role == timeline.Worker {
		return timeline.Worker
	}
	return timeline.Server
}

func (h history) isWorker(machine string) bool { return h.created[machine].Role == timeline.Worker }

// staying returns the Machines of a role that existed at a time, and were not being deleted.
func (h history) staying(role timeline.Role, at time.Time) (out []string) {
	for _, e := range h.until(at) {
		switch {
		case e.Kind == timeline.MachineCreated && roleOf(e) == role:
			out = append(out, e.Machine)
		case e.Kind == timeline.MachineDeleting, e.Kind == timeline.MachineGone:
			out = slices.DeleteFunc(out, func(machine string) bool { return machine == e.Machine })
		}
	}
	return out
}

// values returns each Detail of the matching events that was the latest at some time between from and to.
func (h history) values(from, to time.Time, matches func(timeline.Event) bool) (out []string) {
	for _, e := range h.until(to) {
		if !matches(e) {
			continue
		}
		if !e.At.After(from) {
			out = nil
		}
		out = append(out, e.Detail)
	}
	return out
}

func desires(role timeline.Role, parts ...string) func(timeline.Event) bool {
	return func(e timeline.Event) bool {
		return e.Kind == timeline.PartDesired && roleOf(e) == role && slices.Contains(parts, e.Object)
	}
}

// around returns the values that the provider may have seen at a time.
func (h history) around(at time.Time, matches func(timeline.Event) bool) []string {
	return h.values(at.Add(-watchLag), at.Add(watchLag), matches)
}

// replicas returns the numbers of Machines that the provider may have taken as desired at a time.
func (h history) replicas(role timeline.Role, at time.Time) (out []int) {
	for _, text := range h.around(at, func(e timeline.Event) bool { return e.Kind == timeline.ReplicasSet && roleOf(e) == role }) {
		n, _ := strconv.Atoi(text) // the API server sets a default
		out = append(out, n)
	}
	return out
}

// has returns what a Machine had of a part at a time. The kubelet counts before the Machine, because Cluster API updates
// the Machine of a worker before its host. Without a record, the Machine has one of the values around its creation.
func (h history) has(machine, part string, at time.Time) []string {
	if runs := h.kubeletOf(machine, at); part == timeline.PartVersion && runs != "" {
		return []string{runs}
	}
	recorded := h.values(at, at, func(e timeline.Event) bool {
		return e.Kind == timeline.PartRecorded && e.Machine == machine && e.Object == part
	})
	if len(recorded) > 0 {
		return recorded
	}
	return h.around(h.created[machine].At, desires(roleOf(h.created[machine]), part))
}

// kubeletOf returns the version of a Machine's kubelet at a time, "" if unknown.
func (h history) kubeletOf(machine string, at time.Time) string {
	return h.lastOfNode(h.nodeOf(machine), at, timeline.KubeletRuns).Version
}

func (h history) lastOfNode(node string, at time.Time, kinds ...timeline.Kind) timeline.Event {
	return last(h.until(at), func(e timeline.Event) bool { return e.Node == node && slices.Contains(kinds, e.Kind) })
}

func (h history) lastOf(machine string, at time.Time, kinds ...timeline.Kind) timeline.Event {
	return last(h.until(at), func(e timeline.Event) bool { return e.Machine == machine && slices.Contains(kinds, e.Kind) })
}

// mayBeOutdated reports whether a Machine differed from a spec that the provider may have seen at a time. During a
// restart, the host may have its previous state or the new one, so each spec since the beginning counts.
func (h history) mayBeOutdated(machine string, at time.Time) bool {
	since := at
	if step := h.lastOf(machine, at, timeline.ChangeStep); step.Begins(timeline.StepSwitch) {
		since = step.At
	}
	return slices.ContainsFunc(comparedParts, func(part string) bool {
		desired := h.values(since.Add(-watchLag), at.Add(watchLag), desires(roleOf(h.created[machine]), part))
		return len(desired) > 0 && len(slices.Compact(slices.Concat(desired, h.has(machine, part, since)))) > 1
	})
}

// certainDifferences returns the parts in which a Machine differed from each spec between two times.
func (h history) certainDifferences(machine string, from, to time.Time) []string {
	return slices.DeleteFunc(slices.Clone(comparedParts), func(part string) bool {
		desired := h.values(from, to, desires(roleOf(h.created[machine]), part))
		has := slices.Concat(h.has(machine, part, from), h.has(machine, part, to))
		return len(desired) == 0 || overlap(desired, has)
	})
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(value string) bool { return slices.Contains(b, value) })
}

// wasDisturbed reports whether an injected fault affected a Node between two times.
func (h history) wasDisturbed(node string, from, to time.Time) bool {
	return !h.working(node, from) || !h.working(node, to) || h.lastOfNode(node, to, timeline.FaultBegan).At.After(from)
}

// mayBeUnhealthy reports whether the provider may have had a reason to repair a server at a time.
func (h history) mayBeUnhealthy(machine string, at time.Time) bool {
	node, since := h.nodeOf(machine), at.Add(-noticeTime)
	isReady := h.lastOfNode(node, at, timeline.NodeReady, timeline.NodeNotReady).Kind == timeline.NodeReady
	if !isReady || h.wasDisturbed(node, since, at) || h.lastOf(machine, at, timeline.MachineMarked).Kind != "" {
		return true
	}
	// A bad spec can leave the Node Ready.
	configured := h.lastOf(machine, at, timeline.MachineCreated, timeline.PartRecorded).At
	mistake := last(h.until(configured), is(timeline.SpecBroken, timeline.SpecReverted))
	return mistake.Kind == timeline.SpecBroken
}
