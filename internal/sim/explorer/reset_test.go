package explorer

import (
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
)

// resetting returns Options in which a user resets etcd by hand at any time.
func resetting(servers, surge int) Options {
	return Options{
		Start:       environment.Start{Servers: servers, Surge: surge, Budget: environment.BudgetOf(environment.EtcdReset)},
		Assumptions: environment.Assumptions{Restarts: true},
	}
}

// TestResetByHand explores a reset of etcd by hand at any time. Drover deletes no
// server that can join again.
func TestResetByHand(t *testing.T) {
	for name, o := range map[string]Options{
		"one server":              resetting(1, 1),
		"two servers":             resetting(2, 1),
		"three servers":           resetting(3, 1),
		"three servers, no surge": resetting(3, 0),
	} {
		t.Run(name, func(t *testing.T) { mustHold(t, o) })
	}
}

// Without the sign of a reset, the health check would cost servers that can join again.
func TestResetByHandThatIsNotRecognized(t *testing.T) {
	mutation{
		run: resetting(3, 1), breach: "I17",
		decide: func(s model.Observation) model.Decision {
			s.Machines = slices.Clone(s.Machines)
			for i := range s.Machines {
				s.Machines[i].MemberForgotten = false
			}
			return plan.Decide(s)
		},
	}.mustBeFound(t)
}
