package timeline

import (
	"fmt"
	"slices"
	"time"
)

// NodesOf returns the Node of each Machine that has one. A Machine without a Node has the name of its host, if known.
func NodesOf(events []Event) map[string]string {
	nodes := map[string]string{}
	for _, e := range events {
		if e.Kind == MachineJoined || (e.Kind == MachineHosted && nodes[e.Machine] == "") {
			nodes[e.Machine] = e.Node
		}
	}
	return nodes
}

// Apart returns a copy of the events in which no two Machines have a Node of the same name. On a host that is used again,
// the Node of the second Machine is NAME#2, and so on. Otherwise what one Machine did would excuse or accuse the next.
func Apart(events []Event) []Event {
	events = slices.Clone(events)
	for node, tenants := range tenantsOf(events) {
		if len(tenants) > 1 {
			rename(events, node, tenants)
		}
	}
	return events
}

// tenant is a Machine that has a host from a time on.
type tenant struct {
	machine string
	from    time.Time
}

// tenantsOf returns the Machines with each name of a Node, in their order. A Machine has its host from its own creation
// or from the release by the previous Machine, whichever is later. Its member can join long before its Node is known.
func tenantsOf(events []Event) map[string][]tenant {
	created, named, released := earliest{}, earliest{}, earliest{}
	for _, e := range events {
		switch {
		case e.Kind == MachineCreated:
			created.note(e.Machine, e.At)
		case e.Kind == MachineHosted, e.Kind == MachineJoined:
			named.note(e.Machine, e.At)
		case e.ReleasesHost():
			released.note(e.Machine, e.At)
		}
	}
	out := map[string][]tenant{}
	for machine, node := range NodesOf(events) {
		out[node] = append(out[node], tenant{machine, named[machine]})
	}
	for _, tenants := range out {
		slices.SortFunc(tenants, func(a, b tenant) int { return a.from.Compare(b.from) })
		for i := 1; i < len(tenants); i++ {
			if free, ok := released[tenants[i-1].machine]; ok {
				tenants[i].from = minTime(tenants[i].from, maxTime(free, created[tenants[i].machine]))
			}
		}
	}
	return out
}

// earliest contains the first time of each name.
type earliest map[string]time.Time

func (f earliest) note(name string, at time.Time) {
	if known, ok := f[name]; !ok || at.Before(known) {
		f[name] = at
	}
}

// ofMembersAndPods are the events about something that stays with the Machine on which it was first seen.
var ofMembersAndPods = []Kind{MemberAdded, MemberVoter, MemberGone, MemberRemoved, LeaderChanged, PodRunning, PodTerminating, PodGone}

// rename gives each event of a Node to one of the tenants.
func rename(events []Event, node string, tenants []tenant) {
	first := earliest{}
	for _, e := range events {
		if e.Node == node && slices.Contains(ofMembersAndPods, e.Kind) {
			first.note(e.Object, e.At)
		}
	}
	for i, e := range events {
		if e.Node != node {
			continue
		}
		at := e.At
		switch {
		case slices.Contains(ofMembersAndPods, e.Kind):
			at = first[e.Object]
		case !e.Written.IsZero():
			at = minTime(at, e.Written) // the watch may be late
		}
		n := slices.IndexFunc(tenants, func(t tenant) bool { return t.machine == e.Machine })
		if n < 0 {
			for n = len(tenants) - 1; n > 0 && at.Before(tenants[n].from); {
				n--
			}
		}
		if n > 0 {
			events[i].Node = fmt.Sprintf("%s#%d", node, n+1)
		}
	}
}
