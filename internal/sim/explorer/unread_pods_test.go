package explorer

import (
	"slices"
	"sync"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
)

// withUnreadPods returns the observation after failed requests for the static pods of some healthy servers.
func withUnreadPods(s model.Observation, fails func(server int) bool) model.Observation {
	s.Machines = slices.Clone(s.Machines)
	for i := range s.Machines {
		if m := &s.Machines[i]; fails(i) && m.NodeName != "" && !m.HasUnhealthyComponent() {
			m.Components = map[string]model.Fact[bool]{"kube-apiserver": model.Unknown[bool]("the connection was closed", s.Now)}
		}
	}
	return s
}

// The request for static pods can fail while Nodes and etcd respond, such as when a virtual IP moves. In each state of
// these rollouts, the planner must then wait, or do what it does with the pods.
func TestUnreadPodsCauseNoOtherAction(t *testing.T) {
	for name, o := range map[string]Options{
		"one server, a user deletes": small(1, 1, environment.BudgetOf(environment.UserDelete)),
		"no surge, a host fails":     small(3, 0, environment.BudgetOf(environment.HostFailure)),
		"surge, a kubelet fails":     small(3, 1, environment.BudgetOf(environment.KubeletFailure)),
		"an external datastore":      externalDatastore(small(3, 0, environment.BudgetOf(environment.UserDelete))),
	} {
		t.Run(name, func(t *testing.T) {
			var report sync.Once
			o.Decide = func(s model.Observation) model.Decision {
				want := plan.Decide(s)
				const all = -1
				for unread := all; unread < len(s.Machines); unread++ {
					got := plan.Decide(withUnreadPods(s, func(server int) bool { return unread == all || unread == server }))
					if got.Action != nil && got.Action != want.Action {
						report.Do(func() {
							t.Errorf("rule %s: %v; with the pods, rule %s: %v", got.Rule, got.Action, want.Rule, want.Action)
						})
					}
				}
				return want
			}
			mustHold(t, o)
		})
	}
}
