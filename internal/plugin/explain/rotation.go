package explain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// Rotation is the progress of a rotation.
type Rotation struct {
	Name string                `json:"name"`
	What model.RotationSubject `json:"what"`
	Step model.RotationStep    `json:"step"`
	// Round is the current round from 1, out of Rounds. Both are zero in the step Pending.
	Round  int `json:"round,omitzero"`
	Rounds int `json:"rounds,omitzero"`
	// Started is true when the rotation can't be canceled any more.
	Started bool `json:"started,omitzero"`
	// Due are the Machines that have not restarted in the step Restart. Empty in a limited view.
	Due []string `json:"due,omitzero"`
	// HoldsRollout is true if outdated servers wait for the end of the rotation.
	HoldsRollout bool `json:"holdsRollout,omitzero"`
}

// rotation returns the rotation, nil for none.
func rotation(in Input) *Rotation {
	s, r := in.Observation, in.Observation.Rotation
	if r == nil || s.IsDeleted() {
		return nil
	}
	out := &Rotation{Name: r.Name, What: r.What, Step: r.Step, Started: r.Started}
	if !r.Active() {
		return out
	}
	out.Round = r.Round + 1
	out.Rounds = len(r.Calls)
	out.HoldsRollout = slices.ContainsFunc(s.Machines, func(m model.Machine) bool { return !m.UpToDate() && !m.Deleting })
	for _, m := range s.Machines {
		if m.IsDue(model.ForRotation) && r.Step == model.RotationRestart && in.Limited == "" {
			out.Due = append(out.Due, m.Name)
		}
	}
	return out
}

// Subject returns what a rotation replaces, for a sentence.
func Subject(what model.RotationSubject) string {
	if what == model.EncryptionKeys {
		return "the encryption keys"
	}
	return "the " + strings.ToLower(string(what))
}

func (r *Rotation) write(p *page) {
	if r == nil {
		return
	}
	text := fmt.Sprintf("RKE2Rotation %s of %s, ", r.Name, Subject(r.What))
	if r.Rounds > 1 && r.Step != model.RotationWorkers {
		text += fmt.Sprintf("round %d of %d, ", r.Round, r.Rounds)
	}
	text += "step " + string(r.Step)
	switch {
	case !r.Started:
		text += ": nothing is rotated yet"
	case len(r.Due) > 0:
		text += "; servers left: " + strings.Join(r.Due, ", ")
	}
	p.line(headRotation, "%s", text)
	if r.HoldsRollout {
		p.line(headRollout, "waits until the rotation has ended")
	}
}

// waitsForWorker reports whether the manager needs an operator for a worker. Only the manager knows how long a restart
// has lasted, and which workers were tried before.
func waitsForWorker(own model.Decision, r Reported) bool {
	if own.Rule != plan.RestartWorkersOneAtATime || len(r.Waits) == 0 {
		return false
	}
	return r.Waits[0].Rule == own.Rule && r.Waits[0].NeedsOperator
}
