package explorer

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
)

// restoring returns Options in which a user requests a restore at any time.
func restoring(servers int, faults ...environment.Fault) Options {
	return Options{
		Start:       environment.Start{Servers: servers, Surge: 1, Budget: environment.BudgetOf(append(faults, environment.RestoreRequest)...)},
		Assumptions: environment.Assumptions{Restarts: true},
	}
}

// TestRestore explores restores beside every fault that can come between.
func TestRestore(t *testing.T) {
	atRest := func(o Options) Options { o.AtRest = true; return o }
	empty := func(o Options) Options { o.Empty = true; return o }
	for name, o := range map[string]Options{
		"one server":                       restoring(1),
		"two servers":                      restoring(2),
		"a new cluster":                    empty(restoring(1)),
		"quorum is lost":                   atRest(restoring(3, environment.HostFailure, environment.HostFailure)),
		"a former server comes back":       atRest(restoring(2, environment.HostOutage, environment.HostOutage)),
		"the bucket is unreachable":        restoring(1, environment.StorageOutage),
		"RKE2 fails to restore":            restoring(1, environment.RestoreFailure, environment.StorageOutage),
		"the restored server fails":        restoring(1, environment.InfrastructureLoss),
		"a user deletes a server":          restoring(1, environment.UserDelete),
		"a hook of another owner":          restoring(1, environment.ForeignHookAddition),
		"a Machine is paused":              restoring(1, environment.MachinePause),
		"the control plane is paused":      restoring(1, environment.Pause),
		"the control plane is deleted":     restoring(1, environment.WholeDelete),
		"a user restores twice":            restoring(1, environment.RestoreRequest),
		"the kubelet of a server restarts": restoring(1, environment.KubeletRestart),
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
