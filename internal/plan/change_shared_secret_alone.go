package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
)

const (
	// CallRetry is how long Drover waits before a failed call is made again.
	CallRetry = 15 * time.Second
	// SlowCall is how long a server may work on a call before the wait needs an operator.
	SlowCall = 10 * time.Minute
)

// ChangeSharedSecretAlone is the name of the rule below.
const ChangeSharedSecretAlone = "change_shared_secret_alone"

// changeSharedSecretAlone makes the call of a round. The rule always decides in that step, so no server joins or leaves.
var changeSharedSecretAlone = Rule{
	Name:           ChangeSharedSecretAlone,
	Activity:       Rotating,
	SubjectRunbook: model.RunbookRotationStuck,
	Why:            "A server that joins while the key or the token changes gets the previous one. A server that leaves may have the only copy of the new key.",
	Next:           "all servers restart, one after the other",
	NextAlone:      "the server restarts",
	Options: []Option{
		{text: "if a call fails, read the cause in the log of the server: journalctl -u rke2-server (" + model.Manual + "operate/rotation-stuck.md)"},
		{text: "if the server is permanently lost, restore the snapshot from before the rotation (" + model.Manual + "operate/restore.md)"},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		if !v.inStep(model.RotationCall) {
			return pass()
		}
		r, a := v.Rotation, v.Rotation.Attempt
		called := slices.IndexFunc(v.machines, func(m *model.Machine) bool { return m.Name == a.Machine })
		mayHoldKey := r.Call() == model.ReplaceKey && a.Machine != ""
		// A failed call for the token may have had its effect, and then no server can join.
		repairsFirst := r.Call() != model.ReplaceToken && !mayHoldKey
		_, unsettled := v.unsettled()
		stalls := a.State == model.CallUnknown || (a.State == model.CallRunning && a.For >= SlowCall)
		canWait := a.State == model.CallDue || (a.State == model.CallFailed && repairsFirst)
		check := "check RKE2 on the host (" + model.Manual + "operate/rotation-stuck.md); " + lastResort
		switch {
		case a.State == model.CallDone:
			return v.advance(model.RotationRestart, r.Round)
		case mayHoldKey && (called < 0 || v.isLost(v.machines[called])):
			return wait(forOperator(v.rotationWait(fmt.Sprintf("Machine %s no longer serves, and may have the only copy of the new encryption key", a.Machine),
				"repair the server ("+model.Manual+"operate/rotation-stuck.md); only if its disk is lost too, restore the snapshot from before the rotation"),
				model.CauseFailed, model.RemedyRepairServer, model.RemedyRestore))
		case repairsFirst && slices.ContainsFunc(v.machines, v.isLost):
			// RKE2 refuses the call while the Node of a lost server shows another stage, so the repair comes first.
			return v.advance(model.RotationPrepare, r.Round)
		case repairsFirst && stalls && len(v.staying) < len(v.machines):
			// The datastore has all keys that are in use, so the deletion of a server ends its half-done call.
			return v.advance(model.RotationPrepare, r.Round)
		case unsettled && canWait:
			return v.advance(model.RotationPrepare, r.Round)
		case a.State == model.CallRunning:
			return wait(v.runningCall())
		case a.State == model.CallUnknown:
			w := v.rotationWait(fmt.Sprintf("rotation %s can't continue: %s", r.Name, a.Message), check)
			w.NeedsOperator = a.For >= model.FailureAfter
			return wait(w.Because(model.CauseFailed, v.callRemedies(model.RemedyRepairServer, model.RemedyRestore)...))
		case a.State == model.CallFailed && a.For < CallRetry:
			return wait(forOperator(v.rotationWait(fmt.Sprintf("RKE2 on Machine %s has failed to %s: %s", a.Machine, r.Call().Task(), a.Message),
				fmt.Sprintf("Drover tries again after %s; if the failure lasts, %s", CallRetry, check)), model.CauseFailing, model.RemedyRepairServer, model.RemedyRestore))
		}
		if m := v.nextToCall(called, mayHoldKey); m != nil {
			return do(model.CallSupervisor{Machine: m.Name, Call: r.Call()})
		}
		w := v.rotationWait("no server is healthy that could "+r.Call().Task(), "wait until the servers are healthy, or "+check)
		w.NeedsOperator = a.For >= model.FailureAfter
		return wait(w.Because(model.CauseFailing, model.RemedyRepairServer, model.RemedyRestore))
	},
}

// runningCall is the wait for a server that works on a call. RKE2 does not report every failure of that work.
func (v *view) runningCall() model.Wait {
	a := v.Rotation.Attempt
	w := v.rotationWait(fmt.Sprintf("RKE2 on Machine %s was asked to %s, and has not finished", a.Machine, v.Rotation.Call().Task()), "wait until RKE2 has finished")
	if a.For < SlowCall {
		return w
	}
	w.Message += fmt.Sprintf(" within %s", SlowCall)
	w.Blockers[0].Unblock = cmp.Or(a.Message, "check the log of the server: journalctl -u rke2-server")
	return forOperator(w, model.CauseOverdue, v.callRemedies(model.RemedyRepairServer)...)
}

// callRemedies adds the way out that only the observation of a call knows.
func (v *view) callRemedies(remedies ...model.WaitRemedy) []model.WaitRemedy {
	if v.Rotation.Attempt.HalfDone {
		return append(remedies, model.RemedyDeleteMachine)
	}
	return remedies
}

// nextToCall returns the healthy server for the next attempt, nil for none. Only the token is tried on the
// servers in turn: a server that was called for a key may already differ from the others.
func (v *view) nextToCall(last int, only bool) *model.Machine {
	if v.Rotation.Call() == model.ReplaceToken || last < 0 {
		last++
	}
	for i := range v.machines {
		if m := v.machines[(last+i)%len(v.machines)]; !m.Paused && v.IsHealthy(m).IsYes() {
			return m
		}
		if only {
			break
		}
	}
	return nil
}
