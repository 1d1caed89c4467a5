package explorer

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
)

// usedHosts returns Options in which a Node may outlive its Machine.
func usedHosts(servers, surge int, faults ...environment.Fault) Options {
	return small(servers, surge, environment.BudgetOf(append(faults, environment.NodeLeftBehind)...))
}

// earlyReplacement returns Options without a rollout, in which a Machine is created while the deleted one exists.
func earlyReplacement() Options {
	o := usedHosts(3, 0, environment.UserDelete, environment.MachinePause)
	o.AtRest = true
	return o
}

func TestNodeOutlivesItsMachine(t *testing.T) {
	external := usedHosts(3, 1, environment.MachinePause)
	external.External = true
	noSpareHost := usedHosts(2, 1, environment.BadChange)
	noSpareHost.AtRest, noSpareHost.ClientPorts, noSpareHost.NoSpareHost = true, true, true
	unread := usedHosts(3, 1)
	unread.ReadFailures = true
	restored := usedHosts(3, 0, environment.RestoreRequest)
	restored.AtRest = true
	for name, o := range map[string]Options{
		"one server":                      usedHosts(1, 1),
		"one server, a user deletes":      usedHosts(1, 1, environment.UserDelete),
		"three servers":                   unread,
		"three servers, no surge":         usedHosts(3, 0),
		"three servers, one fails":        usedHosts(3, 0, environment.HostFailure),
		"one server, a Machine is paused": usedHosts(1, 1, environment.MachinePause),
		"a bad change, no spare host":     noSpareHost,
		"external datastore":              external,
		"one server is restored":          usedHosts(1, 1, environment.RestoreRequest),
		"three servers are restored":      restored,
	} {
		t.Run(name, func(t *testing.T) { mustHold(t, o) })
	}
}

func TestNodesOfRemovedServersThatAreMishandled(t *testing.T) {
	for _, m := range []mutation{
		{
			name: "the Node is not seen", run: usedHosts(2, 1), breach: "I40: a server is created",
			decide: func(s model.Observation) model.Decision {
				s.PreviousNodes = nil
				return plan.Decide(s)
			},
		},
		{
			name: "the Node is deleted at once", run: usedHosts(1, 1), breach: "I40: a Node is deleted",
			decide: instead(func(s model.Observation) model.Action {
				if len(s.PreviousNodes) > 0 && !s.PreviousNodes[0].Deleting {
					return model.DeleteNode{Node: s.PreviousNodes[0].Name}
				}
				return nil
			}),
		},
		{
			name: "an inherited Node counts as healthy", run: usedHosts(3, 1, environment.HostFailure), breach: "I40: a healthy server is deleted",
			decide: mistaking(func(m *model.Machine) {
				if m.NodeName != "" {
					m.InheritedNode = ""
				}
			}),
		},
	} {
		t.Run(m.name, m.mustBeFound)
	}
}
