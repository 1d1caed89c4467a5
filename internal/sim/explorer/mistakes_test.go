package explorer

import (
	"fmt"
	"testing"

	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/need"
)

// TestMistakes explores mistakes of users without a MachineHealthCheck, which would
// hide that Drover waits for a server that never works.
func TestMistakes(t *testing.T) {
	for name, faults := range map[string][]environment.Fault{
		"Machines are deleted":                   {environment.UserDelete, environment.UserDelete, environment.UserDelete},
		"a bad change":                           {environment.BadChange},
		"a bad change and a deletion":            {environment.BadChange, environment.UserDelete},
		"a scheduler crashes and a host is lost": {environment.ComponentFailure, environment.InfrastructureLoss},
		"a firewall refuses and a host is lost":  {environment.FirewallRule, environment.InfrastructureLoss},
		"maxSurge changes":                       {environment.SurgeChange},
	} {
		for _, start := range []environment.Start{{Servers: 1, Surge: 1}, {Servers: 1, Surge: 1, ClientPorts: true}, {Servers: 3}, {Servers: 3, Surge: 1, ClientPorts: true}} {
			start.Budget, start.AtRest = environment.BudgetOf(faults...), len(faults) > 1
			t.Run(fmt.Sprintf("%s, %s, client ports %t", name, controlPlane(start.Servers, start.Surge), start.ClientPorts), func(t *testing.T) {
				mustHold(t, Options{Start: start, Assumptions: environment.Assumptions{NoHealthCheck: true}})
			})
		}
	}
}

// TestMistakesWithoutASpareHost explores bare metal and quotas: a replacement gets a
// host only when another server has left.
func TestMistakesWithoutASpareHost(t *testing.T) {
	need.Time(t)
	const bad, deletes = environment.BadChange, environment.UserDelete
	for _, start := range []environment.Start{
		{Servers: 1, Surge: 1, Budget: environment.BudgetOf(bad, deletes)},
		{Servers: 1, Surge: 1, Budget: environment.BudgetOf(deletes, deletes)},
		{Servers: 3, Surge: 1, Budget: environment.BudgetOf(bad, deletes)},
		{Servers: 3, Surge: 1, Budget: environment.BudgetOf(deletes, deletes, deletes)},
		{Servers: 3, Budget: environment.BudgetOf(bad, deletes)},
		{Servers: 3, Budget: environment.BudgetOf(deletes, deletes)},
	} {
		start.AtRest, start.ClientPorts = true, true
		t.Run(fmt.Sprintf("%s, %d bad changes, %d deletions", controlPlane(start.Servers, start.Surge), start.Budget[bad], start.Budget[deletes]), func(t *testing.T) {
			mustHold(t, Options{Start: start, Assumptions: environment.Assumptions{NoHealthCheck: true, NoSpareHost: true}})
		})
	}
}

// mistakePairs returns an exploration for a mistake in the configuration and any fault
// of Pairs, beginning with up-to-date servers.
func mistakePairs(servers, surge int) []Options {
	var out []Options
	for mistake := environment.BadChange; mistake < environment.TaskFailure; mistake++ {
		for f := range environment.RestoreRequest {
			if f != environment.KubeletFailure {
				out = append(out, Options{Start: environment.Start{Servers: servers, Surge: surge, AtRest: true, ClientPorts: true, Budget: environment.BudgetOf(mistake, f)}})
			}
		}
	}
	return out
}

// TestMistakeAndAnyFault explores one server.
func TestMistakeAndAnyFault(t *testing.T) {
	need.Time(t)
	for _, o := range mistakePairs(1, 1) {
		mustHold(t, o)
	}
}
