package explorer

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
)

// losingOwners returns Options for a rollout during which a Machine loses its owner, or a backup is restored.
func losingOwners(servers, surge int, faults ...environment.Fault) Options {
	o := small(servers, surge, environment.BudgetOf(append(faults, environment.OwnerLoss)...))
	o.ReadFailures = true
	return o
}

// withExternalDatastore returns the Options at rest, without etcd members.
func withExternalDatastore(o Options) Options {
	o.External = true
	o.AtRest = true
	o.ReadFailures = true
	return o
}

func TestServersWithoutAnOwner(t *testing.T) {
	for name, o := range map[string]Options{
		"one server":              losingOwners(1, 1),
		"one server, an outage":   losingOwners(1, 1, environment.HostOutage),
		"three servers":           losingOwners(3, 1),
		"three servers, no surge": losingOwners(3, 0),
		"external datastore":      withExternalDatastore(losingOwners(3, 1, environment.UserDelete)),
	} {
		t.Run(name, func(t *testing.T) { mustHold(t, o) })
	}
}

// markedAlone returns Options in which a MachineHealthCheck marks the only server while its API server works.
func markedAlone() Options {
	o := withExternalDatastore(small(1, 1, environment.BudgetOf(environment.KubeletFailure)))
	o.ClientPorts = true
	return o
}

func TestUnreadIsNotFine(t *testing.T) {
	t.Run("the planner", func(t *testing.T) { mustHold(t, markedAlone()) })
	mutation{
		name: "one failed read counts as an outage", run: markedAlone(), breach: "I6",
		decide: mistaking(func(m *model.Machine) { m.UnreadFor = model.FailureAfter }),
	}.mustBeFound(t)
}
