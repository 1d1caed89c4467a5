package judge

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// drained demands proof that each pod of a working Node was gone before the member went, and before RKE2 was asked to
// remove the member. What Cluster API reports about the drain does not count.
func (h history) drained() timeline.Finding {
	var faults []string
	judged, withPods := map[string]bool{}, map[string]bool{}
	for _, call := range h.due(timeline.NodeRemoveAsked, timeline.MemberGone) {
		if judged[call.Node] {
			continue
		}
		judged[call.Node] = true
		if !h.working(call.Node, call.At) {
			continue
		}
		for _, pod := range h.dated {
			if pod.Kind != timeline.PodRunning || pod.Node != call.Node {
				continue
			}
			withPods[call.Node] = true
			if !slices.ContainsFunc(h.dated, func(e timeline.Event) bool {
				return e.Kind == timeline.PodGone && e.Object == pod.Object && e.Node == pod.Node && e.Before(call)
			}) {
				faults = append(faults, fmt.Sprintf("the member of %s went at %s, and pod %s was not gone", call.Node, clock(call), pod.Object))
			}
		}
	}
	return finding(RuleDrained, faults, "%d members went, %d of working Nodes that had run pods", len(judged), len(withPods))
}

// budgetHeld checks that enough pods remained whenever a pod of a working Node ended: by an eviction, or with its host.
func (h history) budgetHeld() timeline.Finding {
	var faults []string
	running, ended := map[string]string{}, 0
	gone, restored := map[string]bool{}, false
	for _, e := range h.seen {
		if e.Kind == timeline.RestoreConfirmed {
			restored = true
			maps.DeleteFunc(running, func(_, node string) bool { return !h.previous[node].IsZero() })
		}
		if e.Kind == timeline.MachineGone {
			gone[h.nodeOf(e.Machine)] = true
		}
		// Restored data lack the newer pods of workers. Only a new list shows that, so the event has no revision.
		if vanished := e.Kind == timeline.PodGone && e.Revision == 0; vanished && restored && h.isWorkerNode(e.Node) {
			delete(running, e.Object)
		}
		// Restored data contain pods of previous Machines.
		isPrevious := h.givenUp(e.Node, e.At) || (restored && gone[e.Node])
		if is(timeline.PodRunning, timeline.PodRestarted)(e) && !isPrevious {
			running[e.Object] = e.Node
		}
		for pod, node := range running {
			evicted := is(timeline.PodTerminating, timeline.PodGone)(e) && e.Object == pod
			destroyed := e.Kind == timeline.MachineGone && h.nodeOf(e.Machine) == node && !h.evictedBefore(pod, e)
			if !evicted && !destroyed {
				continue
			}
			delete(running, pod)
			if e.At.After(h.horizon) || !h.working(node, e.At) {
				continue
			}
			ended++
			if required := h.required(e); len(running) < required {
				faults = append(faults, fmt.Sprintf("pod %s of %s ended at %s: %d pods remained, %d required", pod, node, clock(e), len(running), required))
			}
		}
	}
	return finding(RuleBudget, faults, "%d pods ended", ended)
}

func (h history) isWorkerNode(node string) bool {
	for machine := range h.created {
		if h.nodeOf(machine) == node {
			return h.isWorker(machine)
		}
	}
	return false
}

// evictedBefore finds an eviction also if its watch was late.
func (h history) evictedBefore(pod string, change timeline.Event) bool {
	return slices.ContainsFunc(h.dated, func(e timeline.Event) bool {
		return e.Kind == timeline.PodTerminating && e.Object == pod && e.Before(change)
	})
}

// required returns the number of pods that the budget required at a change.
func (h history) required(change timeline.Event) int {
	budget := last(h.seen, func(e timeline.Event) bool { return e.Kind == timeline.BudgetSet && e.Before(change) })
	pods, _ := strconv.Atoi(budget.Detail) // 0 without a budget
	return pods
}
