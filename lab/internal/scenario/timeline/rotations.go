package timeline

import "strings"

// Steps in the record of a rotation, and the phase of a rotation that has reached its goal.
const (
	RotationPrepare   = "Prepare"
	RotationCall      = "Call"
	RotationRestart   = "Restart"
	RotationWorkers   = "Workers"
	RotationCompleted = "Completed"
)

// CallAnswered is the Detail of a RotationStep after a supervisor has accepted the call of the round.
const CallAnswered = "answered"

// Rotates reports whether the event shows a rotation in a step.
func (e Event) Rotates(step string) bool { return e.Kind == RotationStep && e.Object == step }

// RestartsWorker reports whether the event shows that a rotation restarts a worker. The Node may be named as in Apart.
func (e Event) RestartsWorker(node string) bool {
	node, _, _ = strings.Cut(node, "#")
	return e.Rotates(RotationWorkers) && strings.HasPrefix(e.Detail, node+" "+StepSwitch)
}

// EndsRotation reports whether the event shows an end after which a rotation never runs again. A canceled rotation frees
// its name.
func (e Event) EndsRotation() bool {
	return e.Rotates(RotationCompleted) || e.Rotates("Superseded") || e.Rotates("Refused")
}

// Rotations returns the last event of each rotation, by name. The round of a rotation that has ended is 0.
func Rotations(events []Event) map[string]Event {
	out := map[string]Event{}
	for _, e := range events {
		if e.Kind == RotationStep {
			out[e.Rotation] = e
		}
	}
	return out
}
