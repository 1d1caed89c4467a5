package timeline

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
)

// stepBeforeDrain is CAPI's reason for "waits for pre-drain hooks".
const stepBeforeDrain = "WaitingForPreDrainHook"

// stepBeforeTerminate is CAPI's reason for "drained, volumes detached, only pre-terminate hooks are left".
const stepBeforeTerminate = "WaitingForPreTerminateHook"

// Names of checks that other packages use. The founding bug breaks RulePodsFirst, and a server without a host can't
// pass the others.
const (
	RulePodsFirst = "every pod gone before the member call"
	RuleExcluded  = "out of the load balancer before the member call"
	RuleNodeReady = "node Ready until its pods are gone"
	RuleStep      = "member call only in WaitingForPreTerminateHook"
)

// Finding is the outcome of one check.
type Finding struct {
	Rule    string
	Subject string
	OK      bool
	// Measured describes the observation.
	Measured string
}

// orderChecks are the checks of one server that left. judge returns the result and describes the observation.
var orderChecks = []struct {
	rule string
	// needsCall is true for a check that has no result without a request to remove the member.
	needsCall bool
	judge     func(events []Event, d Departure) (ok bool, measured string)
}{
	{RuleExcluded, true, excludedFirst}, {RulePodsFirst, true, podsFirst}, {RuleNodeReady, false, nodeReady}, {RuleStep, true, calledAtStep},
	{"exactly one member call", false, calledOnce},
}

// CheckLeaving checks the order in which each server left: excluded from load balancers, no pods, and then exactly one
// request to remove the member. The Node must be ready until then, and only one server may leave at a time. A rule
// counts as broken only if the observations prove this. If the observations prove nothing, the finding says so, and
// also counts as a failure.
func CheckLeaving(events []Event) []Finding {
	var out []Finding
	exact := Dated(events)
	departures := Departures(exact)
	for _, d := range departures {
		for _, check := range orderChecks {
			f := Finding{Rule: check.rule, Subject: d.Machine, Measured: "no member call seen"}
			if len(d.Calls) > 0 || !check.needsCall {
				f.OK, f.Measured = check.judge(exact, d)
			}
			out = append(out, f)
		}
	}
	// One watch reports all Machines, so the order of its events is correct.
	return append(out, checkOneAtATime(events, departures), checkRPCs(events))
}

// Violations returns the findings that are failures.
func Violations(findings []Finding) []Finding {
	return slices.DeleteFunc(slices.Clone(findings), func(f Finding) bool { return f.OK })
}

// excludedFirst checks that the server was excluded from load balancers before the request to remove its member.
// Otherwise clients would be sent to an API server without etcd.
func excludedFirst(events []Event, d Departure) (ok bool, measured string) {
	call := d.Calls[0]
	// An exclusion that has ended before the call, such as that of a restart, does not count.
	ended := func(out Event) bool {
		return slices.ContainsFunc(events, func(e Event) bool {
			return e.Kind == NodeIncluded && e.Node == d.Node && compare(e, out) != before && compare(e, call) != after
		})
	}
	i := slices.IndexFunc(events, func(e Event) bool { return e.Kind == NodeExcluded && e.Node == d.Node && !ended(e) })
	if i < 0 {
		return false, "not taken out, or put back before the call"
	}
	when := compare(events[i], call)
	if when == untold {
		return false, untoldText(call, "the Node was taken out", events[i])
	}
	return when == before, round(call.At.Sub(events[i].At)) + " before the call"
}

func podsFirst(events []Event, d Departure) (ok bool, measured string) {
	call := d.Calls[0]
	seen, gone := podsOf(events, d.Node)
	var late, unknown []string
	lead := time.Duration(math.MaxInt64)
	for _, pod := range slices.Sorted(maps.Keys(seen)) {
		g, isGone := gone[pod]
		switch {
		case !isGone || compare(g, call) == after:
			late = append(late, pod)
		case compare(g, call) == untold:
			unknown = append(unknown, untoldText(call, pod+" went", g))
		default:
			lead = min(lead, call.At.Sub(g.At))
		}
	}
	switch {
	case len(seen) == 0:
		return false, "no pod was watched on it"
	case len(late) > 0:
		return false, fmt.Sprintf("member called %s with %s still there", call.moment(), strings.Join(late, ", "))
	case len(unknown) > 0:
		return false, strings.Join(unknown, "; ")
	}
	return true, fmt.Sprintf("pods: %d, the last one gone %s before the call", len(seen), round(lead))
}

// untoldText explains why a check of the order has no result.
func untoldText(call Event, what string, e Event) string {
	return fmt.Sprintf("the order is unknown: the member was called %s, and %s %s", call.moment(), what, e.moment())
}

// podsOf returns the watched pods of a node and when each went.
func podsOf(events []Event, node string) (seen map[string]bool, gone map[string]Event) {
	seen, gone = map[string]bool{}, map[string]Event{}
	for _, e := range events {
		if e.Node != node {
			continue
		}
		switch e.Kind {
		case PodRunning, PodTerminating:
			seen[e.Object] = true
		case PodGone:
			gone[e.Object] = e
		default:
			// Not about pods.
		}
	}
	return seen, gone
}

// nodeReady checks that the Node was ready from the deletion of the Machine until its last pod ended.
func nodeReady(events []Event, d Departure) (ok bool, measured string) {
	seen, gone := podsOf(events, d.Node)
	for _, e := range events {
		if e.Kind != NodeNotReady || e.Node != d.Node || e.At.Before(d.Deleting.At) {
			continue
		}
		for pod := range seen {
			if g, isGone := gone[pod]; !isGone || compare(e, g) == before {
				return false, "lost at " + clock(e.At) + ": " + e.Detail
			}
		}
	}
	return true, "never lost"
}

func calledOnce(_ []Event, d Departure) (ok bool, measured string) {
	var how []string
	for _, c := range d.Calls {
		what := "etcd call"
		if c.Kind == NodeRemoveAsked {
			what = "annotation"
		}
		how = append(how, what+" at "+clock(c.At))
	}
	return len(d.Calls) == 1, fmt.Sprintf("%d: %s", len(d.Calls), cmp.Or(strings.Join(how, ", "), "none"))
}

// checkRPCs compares etcd's own number of MemberRemove calls with the number of removed members. Counters end with the
// process of a member, so a count may be too low, but never too high. There must not be more answered calls than removed
// members. On a slow computer, RKE2 and Drover may both remove a member, and etcd answers one call with "not found". This
// may happen once for each member; more calls mean that a caller did not read the member list first. Refusals by etcd
// ("unhealthy cluster") are reported and do not count.
func checkRPCs(events []Event) Finding {
	counts := map[string]int{}
	gone := 0
	for _, e := range events {
		switch e.Kind {
		case RemoveRPC:
			var n int
			if _, err := fmt.Sscan(e.Detail, &n); err == nil {
				counts[e.Object] += n
			}
		case MemberGone, UnstartedMemberGone:
			gone++
		default:
			// Only these are counted.
		}
	}
	f := Finding{Rule: "no MemberRemove beyond the members that went", Subject: "etcd"}
	f.OK = counts["OK"] <= gone && counts["NotFound"] <= gone
	f.Measured = fmt.Sprintf("%d members went, MemberRemove answered %s", gone, countText(counts))
	return f
}

func countText(counts map[string]int) string {
	if len(counts) == 0 {
		return "nothing that was counted"
	}
	var parts []string
	for code, n := range counts {
		parts = append(parts, fmt.Sprintf("%s %d×", code, n))
	}
	slices.Sort(parts)
	return strings.Join(parts, ", ")
}

func clock(t time.Time) string { return t.Format("15:04:05.0") }

func round(d time.Duration) string {
	if d < 0 {
		return "-" + round(-d)
	}
	if d < 10*time.Second {
		return d.Round(10 * time.Millisecond).String()
	}
	return d.Round(100 * time.Millisecond).String()
}
