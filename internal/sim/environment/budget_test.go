package environment

import (
	"slices"
	"testing"
)

func TestEveryFaultHasARow(t *testing.T) {
	for f, row := range faults {
		if row.name == "" || row.usage == "" || len(row.steps) == 0 {
			t.Errorf("fault %d has the row %+v", f, row)
		}
		for _, k := range row.steps {
			if got, limited := FaultOf(k); !limited || got != Fault(f) {
				t.Errorf("%q does not cost one of the %s", sentences[k], row.name)
			}
		}
	}
}

func TestFaultsOfARotationHaveTheirOwnCounts(t *testing.T) {
	for _, c := range []struct {
		step       Step
		own, wider Fault
		rotation   Rotation
	}{
		{Step{ReloadFails, 1}, ReloadFailure, TaskFailure, Rotation{Subject: Token, Step: StepRestart}},
		{Step{CallFails, -1}, CallFailure, TaskFailure, Rotation{Subject: Token, Step: StepCall, Call: CallRuns}},
		{Step{WorkerFails, -1}, WorkerFailure, TaskFailure, Rotation{Subject: Token, Step: StepWorkers, Worker: WorkerRestarts}},
		{Step{RotationTurnsImpossible, -1}, RotationProblem, TaskFailure, Rotation{Subject: SecretboxKeys, Step: StepPrepare}},
		{Step{UserDeletesRotation, -1}, RotationCancel, RestoreCancel, Rotation{Subject: Token}},
	} {
		w := Start{Servers: 3, AtRest: true, Rotation: c.rotation}.Worlds()[0]
		w.Servers[0].Called = true
		w.Servers[1].RestartDue = true
		w.Servers[1].Task = TaskStopped
		for f := range NumFaults {
			w.FaultsLeft = BudgetOf(f)
			if got := slices.Contains(Assumptions{}.Steps(nil, &w), c.step); got != (f == c.own || f == c.wider) {
				t.Errorf("%s allow %s: %v", f, c.own, got)
			}
		}
		w.FaultsLeft = BudgetOf(c.own, c.wider)
		for _, want := range []Budget{BudgetOf(c.wider), {}} {
			w.Apply(c.step)
			if w.FaultsLeft != want {
				t.Errorf("%s: the budget is %v, want %v", c.own, w.FaultsLeft, want)
			}
		}
	}
}
