package timeline

import "time"

// Steps and states in the record of a change in place. NoChange stands for a Machine without a record.
const (
	StepPrepare   = "Prepare"
	StepAnnounce  = "Announce"
	StepDrain     = "Drain"
	StepSwitch    = "Switch"
	StepEnded     = "Ended"
	NoChange      = "none"
	StateReverted = "Reverted"
	StateCanceled = "Canceled"
)

// Begins reports whether the event is the beginning of a step of a change in place.
func (e Event) Begins(step string) bool { return e.Kind == ChangeStep && e.Object == step }

// Count returns the number of events after a time that match.
func Count(events []Event, since time.Time, matches func(Event) bool) (n int) {
	for _, e := range events {
		if e.At.After(since) && matches(e) {
			n++
		}
	}
	return n
}

// Outages contains the programs that are down, by Node, each with the time at which the program went down.
type Outages map[string]map[string]time.Time

// Take updates the outages with the next event.
func (o Outages) Take(e Event) {
	switch e.Kind {
	case ProgramDown:
		if o[e.Node] == nil {
			o[e.Node] = map[string]time.Time{}
		}
		o[e.Node][e.Object] = e.At
	case ProgramUp:
		delete(o[e.Node], e.Object)
		if len(o[e.Node]) == 0 {
			delete(o, e.Node)
		}
	default:
	}
}

// MostDown returns the largest number of Nodes on which a program was down at the same time.
func MostDown(events []Event) (most int) {
	down := Outages{}
	for _, e := range events {
		down.Take(e)
		most = max(most, len(down))
	}
	return most
}
