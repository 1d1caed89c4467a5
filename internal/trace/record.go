package trace

import (
	"errors"
	"fmt"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// Version is the version of the format. An action has two lines: one before the
// action, with the state Begun, and one with the outcome.
const Version = 4

// Revision identifies the planner that made the decisions. Increase it for a release
// whose planner decides otherwise on the same observation. A replay must repeat only
// the decisions of its own revision. Records without a revision are older.
const Revision = 8

// DecisionRecord is one decision about a control plane, with the observation before it
// and the result.
type DecisionRecord struct {
	// Time is when the record was made. Observation.Now is the time of the
	// observation.
	Time time.Time `json:"time"`
	// ControlPlane is namespace/name.
	ControlPlane string `json:"controlPlane"`
	// UID distinguishes control planes with the same name.
	UID string `json:"uid"`
	// Unchanged is the number of equal records that were omitted since the last
	// record of this control plane, LastSeen the time of the last omitted
	// record, and Lost the number of records that could not be written. The
	// Writer sets all three.
	Unchanged int       `json:"unchanged,omitzero"`
	LastSeen  time.Time `json:"lastSeen,omitzero"`
	Lost      int       `json:"lost,omitzero"`

	// Outcome is true for the second record of an action. That record holds
	// only the result, and belongs to the record before it.
	Outcome bool `json:"outcome,omitzero"`

	Observation model.Observation `json:"snapshot,omitzero"`
	Decision    model.Decision    `json:"decision,omitzero"`
	Result      Result            `json:"result"`
}

// Result is the result of a decision.
type Result struct {
	State State `json:"state"`
	// Reason is why an action was refused or failed.
	Reason string `json:"reason,omitzero"`
}

// State is the outcome of a decision.
type State string

// The states.
const (
	// Begun means that the action is about to be carried out. If no outcome
	// follows, the process has ended, and the outcome is unknown.
	Begun State = "begun"
	// None means that there was no action to carry out.
	None State = "none"
	// Done means that the action was carried out.
	Done State = "done"
	// Refused means that a precondition no longer held, and nothing was
	// changed.
	Refused State = "refused"
	// Failed means that a read or write failed: the action may have been
	// carried out.
	Failed State = "failed"
)

// line is a record with its version.
type line struct {
	V        int `json:"v"`
	Revision int `json:"revision,omitzero"`
	DecisionRecord
}

// check returns an error for a record that is incomplete.
func (r DecisionRecord) check() error {
	if r.ControlPlane == "" {
		return errors.New("controlPlane is missing")
	}
	switch r.Result.State {
	case Begun:
		if r.Outcome {
			return errors.New(`an outcome can't be "begun"`)
		}
		return nil
	case None, Done, Refused, Failed:
		return nil
	default:
		return fmt.Errorf("result.state %q is not known", r.Result.State)
	}
}
