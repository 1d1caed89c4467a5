package timeline

import (
	"cmp"
	"slices"
	"time"
)

// Departure is a server that left or is leaving, with the observations.
type Departure struct {
	Machine, Node string
	Deleting      Event
	// Calls are the requests to remove the member: the annotation for RKE2 or, without the annotation, the
	// disappearance of the member after a direct call to etcd.
	Calls []Event
}

// Departures finds the servers that left or are leaving, in the order in which they were deleted.
func Departures(events []Event) []Departure {
	events = Dated(events)
	nodes := NodesOf(events)
	servers := map[string]bool{}
	var out []Departure
	for _, e := range events {
		switch e.Kind {
		case MachineCreated:
			servers[e.Machine] = e.Role == Server
		case MachineDeleting:
			if servers[e.Machine] {
				out = append(out, Departure{Machine: e.Machine, Deleting: e})
			}
		default:
			// The rest is looked up per departure.
		}
	}
	for i := range out {
		out[i].Node = cmp.Or(nodes[out[i].Machine], out[i].Machine)
		out[i].Calls = memberCalls(events, out[i].Node)
	}
	return out
}

// watchLag is the maximum delay with which the watch reports an annotation without a time stamp.
const watchLag = 2 * time.Second

// memberCalls applies the definition of a member call. RKE2 itself removes the member after the annotation, so that
// removal is the effect of the call and no second one; a removal without annotation is a direct call.
func memberCalls(events []Event, node string) []Event {
	var asked, gone []Event
	for _, e := range events {
		if e.Node != node {
			continue
		}
		switch e.Kind {
		case NodeRemoveAsked:
			asked = append(asked, e)
		case MemberGone:
			gone = append(gone, e)
		default:
			// Nothing else tells of a call.
		}
	}
	direct := slices.DeleteFunc(gone, func(g Event) bool {
		return slices.ContainsFunc(asked, func(a Event) bool {
			if a.Written.IsZero() {
				return a.At.Before(g.At.Add(watchLag))
			}
			return compare(a, g) != after
		})
	})
	calls := slices.Concat(asked, direct)
	slices.SortStableFunc(calls, func(a, b Event) int { return a.At.Compare(b.At) })
	return calls
}
