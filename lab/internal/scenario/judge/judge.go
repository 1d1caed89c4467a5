// Package judge decides whether a control plane kept its guarantees while an operator worked on the cluster.
//
// The judge knows only what the probes saw in the clusters and what the operator did. The package shares no code with
// the provider under test, so a wrong assumption of the planner or the model cannot excuse a fault.
package judge

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// Names of the checks.
const (
	RuleDrained       = "no member went while its working Node had pods"
	RuleRequested     = "no voter went while its Machine stayed"
	RuleDeleted       = "no server was deleted without a request"
	RuleOutage        = "no restart needed the quorum without confirmation"
	RuleOnce          = "a rotation that has ended does not run again"
	RuleHost          = "no host went while etcd listed its member"
	RuleBudget        = "the disruption budget held"
	RuleQuorum        = "quorum was lost only by injected faults"
	RuleWrites        = "no acknowledged write is lost"
	RuleConverges     = "the cluster converges"
	RuleRevert        = "a revert alone is enough"
	RuleHarmless      = "snapshots, rotations and unconfirmed restores replace no server"
	RuleOneDown       = "a server restarted only while the other voters ran"
	RuleNotAgain      = "a reverted change is not tried again"
	RuleWindowAndSlot = "no server was begun without a window and a slot"
	RuleInPlace       = "changes in place cost no Machine and no pod"

	RuleDrainedInPlace = "a minor upgrade in place costs no Machine"
	RuleRestartDrained = "a Node was drained for a minor version or a reboot"
	RuleWorkerDrained  = "no worker went while its working Node had pods"
	RuleWorkerKept     = "no worker was deleted or restarted without a reason"
	RuleSkew           = "no worker had a newer minor version than a server"
	RuleChecks         = "no rollout passed a failing health check"
	RuleRepairs        = "no repair waits for a health check"
)

const subject = "judge"

// watchLag is how much later than another watch a watch may report. A stuck watch is renewed within this time.
const watchLag = 15 * time.Second

// history contains the events of a run. Only changes before the horizon are judged.
type history struct {
	// seen is in the order of observation, and dated has the times of the components.
	seen, dated []timeline.Event
	horizon     time.Time
	// nodes contains the Node of each Machine.
	nodes map[string]string
	// created contains the creation of each Machine.
	created map[string]timeline.Event
	// previous contains the result of previousServers.
	previous map[string]time.Time
}

// Final returns the findings about a run whose cluster is idle.
func Final(events []timeline.Event) []timeline.Finding {
	return findings(events, endOf(events))
}

func endOf(events []timeline.Event) time.Time {
	return last(events, func(timeline.Event) bool { return true }).At
}

// SoFar returns the violations that are certain while the run continues. The latest Lease of a kubelet shows how far the
// watches of the workload cluster have come.
func SoFar(events []timeline.Event) []timeline.Finding {
	return timeline.Violations(findings(events, last(events, is(timeline.LeaseRenewed)).At.Add(-watchLag)))
}

func newHistory(events []timeline.Event, horizon time.Time) history {
	events = timeline.Apart(events)
	h := history{seen: events, dated: timeline.Dated(events), horizon: horizon, nodes: timeline.NodesOf(events)}
	h.created = map[string]timeline.Event{}
	for _, e := range events {
		if e.Kind == timeline.MachineCreated {
			h.created[e.Machine] = e
		}
	}
	h.previous = h.previousServers()
	return h
}

func findings(events []timeline.Event, horizon time.Time) []timeline.Finding {
	h := newHistory(events, horizon)
	servers := h.ofServers()
	out := []timeline.Finding{
		h.drained(), h.requested(), h.deletedOnRequest(), h.hostLast(), h.budgetHeld(), h.quorumKept(), h.revertEnough(), h.harmless(),
	}
	if slices.ContainsFunc(events, is(timeline.ChangeStep, timeline.InPlaceStep)) {
		out = append(out, servers.oneDown(), h.outageAccepted(), servers.notAgain(), h.stayedInPlace())
	}
	if slices.ContainsFunc(events, is(timeline.WindowOrSlotLost, timeline.WindowAndSlotPossible)) {
		out = append(out, servers.followsSchedule())
	}
	if slices.ContainsFunc(events, is(timeline.RotationStep)) {
		out = append(out, h.rotatedOnce())
	}
	if slices.ContainsFunc(events, is(timeline.DrainingStep)) {
		out = append(out, h.untouched(RuleDrainedInPlace, timeline.DrainingStep, changesMachines))
	}
	if slices.ContainsFunc(events, is(timeline.KubeletRuns)) && slices.ContainsFunc(events, is(timeline.ChangeStep)) {
		out = append(out, h.drainedForRestart())
	}
	if h.knowsWorkers() {
		out = append(out, h.workersDrained(), h.workersKept(), h.skewKept())
	}
	if slices.ContainsFunc(events, is(timeline.WorkloadBroken)) {
		out = append(out, h.followsChecks())
	}
	return out
}

// Writes returns the finding about a writer. A writer without an acknowledged write proves nothing, and fails.
func Writes(acknowledged int, lost []int) timeline.Finding {
	return timeline.Finding{
		Subject: "writer", Rule: RuleWrites, OK: len(lost) == 0 && acknowledged > 0,
		Measured: fmt.Sprintf("%d acknowledged, %d lost %v", acknowledged, len(lost), lost),
	}
}

// finding lists the faults, or else what was measured.
func finding(rule string, faults []string, measured string, args ...any) timeline.Finding {
	text := cmp.Or(strings.Join(faults, "; "), fmt.Sprintf(measured, args...))
	return timeline.Finding{Subject: subject, Rule: rule, OK: len(faults) == 0, Measured: text}
}

// working reports whether no injected fault affects a Node at a time. A fault lasts until the kubelet reports again and
// the Node is Ready. A Node that fails without an injected fault counts as working: the provider may be the cause.
// A confirmed restore is a fault of all servers, and never ends.
func (h history) working(node string, at time.Time) bool {
	var hurt, healed, reports, ready bool
	for _, e := range h.seen {
		if e.Node != node || e.At.After(at) {
			continue
		}
		switch e.Kind {
		case timeline.FaultBegan:
			hurt, healed, reports = true, false, false
		case timeline.FaultEnded:
			healed = true
		case timeline.LeaseRenewed:
			reports = healed
		case timeline.NodeReady, timeline.NodeNotReady:
			ready = e.Kind == timeline.NodeReady
		default:
		}
		hurt = hurt && (!reports || !ready)
	}
	return !hurt && !h.givenUp(node, at)
}

// nodeOf returns the name of a Machine's Node. A host without a fixed name has the name of its Machine.
func (h history) nodeOf(machine string) string {
	return cmp.Or(h.nodes[machine], machine)
}

// due returns the dated events of some kinds that can be judged.
func (h history) due(kinds ...timeline.Kind) []timeline.Event {
	return slices.DeleteFunc(slices.Clone(h.dated), func(e timeline.Event) bool { return !is(kinds...)(e) || e.At.After(h.horizon) })
}

// until returns the events that were seen up to a time.
func (h history) until(at time.Time) []timeline.Event {
	return h.seen[:sort.Search(len(h.seen), func(i int) bool { return h.seen[i].At.After(at) })]
}

func is(kinds ...timeline.Kind) func(timeline.Event) bool {
	return func(e timeline.Event) bool { return slices.Contains(kinds, e.Kind) }
}

// last returns the last matching event, or the zero value.
func last(events []timeline.Event, matches func(timeline.Event) bool) timeline.Event {
	for _, e := range slices.Backward(events) {
		if matches(e) {
			return e
		}
	}
	return timeline.Event{}
}

func clock(e timeline.Event) string { return e.At.Format(time.TimeOnly) }
