package timeline

import (
	"cmp"
	"slices"
	"time"
)

// The checks of a virtual address.
const (
	RuleAddressBeforeRemoval = "no virtual address when its member is removed"
	RuleAddressBeforeRestart = "no virtual address when its RKE2 stops"
)

// Holders returns the Machines that had the virtual address at a moment, in the order in which they took the address.
// During a move there are two or none. events must be sorted by time.
func Holders(events []Event, at time.Time) []string {
	var out []string
	for _, e := range events {
		switch {
		case e.At.After(at):
			return out
		case e.Kind == AddressTaken:
			out = append(out, e.Machine)
		case e.Kind == AddressDropped:
			out = slices.DeleteFunc(out, func(machine string) bool { return machine == e.Machine })
		}
	}
	return out
}

// CheckAddress checks that no server had the virtual address when its member was removed, or when the program
// supervisor stopped for a restart.
func CheckAddress(events []Event, supervisor string) []Finding {
	var out []Finding
	events = Dated(events)
	machines, deleted := map[string]string{}, map[string]bool{}
	for _, e := range events {
		switch {
		case e.Kind == MachineJoined:
			machines[e.Node] = e.Machine
		case e.Kind == MachineDeleting:
			deleted[e.Machine] = true
		case e.Kind == MemberGone:
			out = append(out, addressAway(events, cmp.Or(machines[e.Node], e.Node), e, RuleAddressBeforeRemoval))
		case e.Kind == ProgramDown && e.Object == supervisor && !deleted[e.Machine]:
			out = append(out, addressAway(events, e.Machine, e, RuleAddressBeforeRestart))
		}
	}
	return out
}

// addressAway judges by the last change of the address on a Machine that did not certainly come after the stop.
func addressAway(events []Event, machine string, stop Event, rule string) Finding {
	f := Finding{Rule: rule, Subject: machine, OK: true, Measured: "never had the address before"}
	for _, e := range events {
		if e.Machine != machine || (e.Kind != AddressTaken && e.Kind != AddressDropped) {
			continue
		}
		switch when := compare(e, stop); {
		case when == after:
			return f
		case when == untold:
			f.OK, f.Measured = false, "the order is unknown: the stop was "+stop.moment()+", and the address moved "+e.moment()
			return f
		case e.Kind == AddressTaken:
			f.OK, f.Measured = false, "had the address "+stop.moment()+", since "+clock(e.At)
		default:
			f.OK, f.Measured = true, "dropped "+round(stop.earliest().Sub(e.At))+" before"
		}
	}
	return f
}
