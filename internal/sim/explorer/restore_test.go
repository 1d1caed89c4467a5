package explorer

import (
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/need"
)

// restoring returns Options in which a user requests a restore at any time.
func restoring(servers int, faults ...environment.Fault) Options {
	return Options{
		Start:       environment.Start{Servers: servers, Surge: 1, Budget: environment.BudgetOf(append(faults, environment.RestoreRequest)...)},
		Assumptions: environment.Assumptions{Restarts: true},
	}
}

// returningQuorum lets etcd lose its quorum, get it back and lose it again, while reads fail.
func returningQuorum() Options {
	o := restoring(2, environment.HostOutage, environment.HostOutage)
	o.AtRest, o.ReadFailures = true, true
	return o
}

// TestRestore explores restores beside every fault that can come between.
func TestRestore(t *testing.T) {
	atRest := func(o Options) Options { o.AtRest = true; return o }
	empty := func(o Options) Options { o.Empty = true; return o }
	for name, o := range map[string]Options{
		"one server":                        restoring(1),
		"two servers":                       restoring(2),
		"a new cluster":                     empty(restoring(1)),
		"quorum is lost":                    atRest(restoring(3, environment.HostFailure, environment.HostFailure)),
		"the bucket is unreachable":         restoring(1, environment.StorageOutage),
		"RKE2 fails to restore":             restoring(1, environment.RestoreFailure, environment.StorageOutage),
		"the restored server fails":         restoring(1, environment.InfrastructureLoss),
		"a user deletes a server":           restoring(1, environment.UserDelete),
		"a hook of another owner":           restoring(1, environment.ForeignHookAddition),
		"a Machine is paused":               restoring(1, environment.MachinePause),
		"the control plane is paused":       restoring(1, environment.Pause),
		"the control plane is deleted":      restoring(1, environment.WholeDelete),
		"a user restores twice":             restoring(1, environment.RestoreRequest),
		"quorum comes and goes":             returningQuorum(),
		"a user cancels":                    restoring(2, environment.RestoreCancel),
		"a user cancels the second restore": restoring(1, environment.RestoreRequest, environment.RestoreCancel),
		"a failed restore is superseded":    restoring(1, environment.RestoreRequest, environment.RestoreFailure, environment.StorageOutage),
		"a member supersedes a restore":     atRest(restoring(2, environment.RestoreRequest, environment.HostOutage)),
		"a new cluster is restored twice":   empty(restoring(1, environment.RestoreRequest)),
		"the copy is gone":                  restoring(1, environment.CopyLoss, environment.InfrastructureLoss),
		"the data are doubtful":             atRest(restoring(2, environment.DoubtfulData, environment.HostFailure)),
		"a host fails after a cancel":       atRest(restoring(3, environment.RestoreCancel, environment.HostFailure)),
		"the kubelet of a server restarts":  restoring(1, environment.KubeletRestart),
	} {
		t.Run(name, func(t *testing.T) { mustHold(t, o) })
	}
}

// Two servers that start with the data would be two clusters.
func TestSecondRestoredServerIsFound(t *testing.T) {
	mutation{
		run: restoring(1, environment.HostOutage), breach: "I21",
		decide: instead(func(s model.Observation) model.Action {
			if s.Restore == nil || !s.Restore.Started || len(s.Machines) != 1 || !s.Machines[0].Restored || s.Machines[0].NodeName != "" {
				return nil
			}
			return model.CreateMachine{Purpose: model.Restored}
		}),
	}.mustBeFound(t)
}

// overlooking returns the planner that sees a changed Restore.
func overlooking(change func(*model.Restore)) Planner {
	return func(s model.Observation) model.Decision {
		if s.Restore != nil {
			change(s.Restore)
		}
		return plan.Decide(s)
	}
}

// overlookingSurvivors returns the planner that sees another answer of the survivors.
func overlookingSurvivors(change func(*model.Fact[model.Survivors])) Planner {
	return overlooking(func(r *model.Restore) {
		if r.Survivors != nil {
			change(r.Survivors)
		}
	})
}

// Each fact of a restore is needed: the explorer finds the planner that overlooks the fact.
func TestOverlookedFactsAreFound(t *testing.T) {
	need.Time(t)
	doubtful, fresh := restoring(2, environment.DoubtfulData, environment.HostFailure), restoring(1)
	doubtful.AtRest, fresh.Empty = true, true
	for _, m := range []mutation{
		{name: "a survivor has a leader", run: returningQuorum(), breach: "I24", decide: overlookingSurvivors(func(f *model.Fact[model.Survivors]) { f.Value.WithLeader = "" })},
		{name: "a survivor is ahead", run: returningQuorum(), breach: "I24", decide: overlookingSurvivors(func(f *model.Fact[model.Survivors]) { f.Value.Ahead = "" })},
		{name: "the survivors are unknown", run: returningQuorum(), breach: "I24", decide: overlookingSurvivors(func(f *model.Fact[model.Survivors]) { f.Known = true })},
		{name: "a newer snapshot", run: doubtful, breach: "I20", decide: overlooking(func(r *model.Restore) { r.NewerSnapshot = "" })},
		{name: "another cluster", run: doubtful, breach: "I20", decide: overlooking(func(r *model.Restore) { r.OtherCluster = "" })},
		{name: "the data of a superseded restore", run: restoring(1, environment.RestoreRequest), breach: "I20", decide: overlooking(func(r *model.Restore) { r.LossAccepted = r.LossAccepted || r.Supersedes != "" })},
		{name: "a first server that is not recorded", run: fresh, breach: "I20", decide: func(s model.Observation) model.Decision {
			return overlooking(func(r *model.Restore) { r.LossAccepted = r.LossAccepted || !s.ControlPlane.Initialized })(s)
		}},
		{name: "a paused Machine", run: restoring(1, environment.MachinePause), breach: "I23", decide: func(s model.Observation) model.Decision {
			if s.Restore != nil && !s.Restore.Started {
				s.Machines = slices.Clone(s.Machines)
				for i := range s.Machines {
					s.Machines[i].Paused = false
				}
			}
			return plan.Decide(s)
		}},
		{name: "a lower version", run: restoring(1, environment.RestoreCancel), breach: "I25", decide: func(s model.Observation) model.Decision {
			s.ControlPlane.Version = "unknown"
			return plan.Decide(s)
		}},
	} {
		t.Run(m.name, m.mustBeFound)
	}
}
