package explorer

import (
	"testing"

	"github.com/drover-project/drover/internal/sim/environment"
)

// dropsDeleted returns the Options with a load balancer that drops a Machine when its deletion begins.
func dropsDeleted(o Options) Options {
	o.Endpoint.DropsDeleted = true
	return o
}

// withVirtualIP returns the Options with kube-vip.
func withVirtualIP(o Options) Options {
	o.Endpoint.VirtualIP = true
	return o
}

func TestEndpoints(t *testing.T) {
	with := func(servers, surge int, faults ...environment.Fault) Options {
		return Options{Start: environment.Start{Servers: servers, Surge: surge, Budget: environment.BudgetOf(faults...)}, ReadFailures: true}
	}
	const deletes = environment.UserDelete
	for name, o := range map[string]Options{
		"the only Machine is deleted":            dropsDeleted(withClientPorts(with(1, 1, deletes))),
		"the replacement is deleted, too":        dropsDeleted(withClientPorts(with(1, 1, deletes, deletes))),
		"both Machines are deleted":              dropsDeleted(withClientPorts(with(2, 0, deletes, deletes))),
		"the replacement gets a bad spec":        dropsDeleted(withClientPorts(with(1, 1, deletes, environment.BadChange))),
		"the only server is marked, no route":    dropsDeleted(with(1, 1, environment.ComponentFailure)),
		"the only server has an outage":          dropsDeleted(with(1, 1, environment.HostOutage)),
		"kube-vip, one server":                   withVirtualIP(with(1, 1, deletes)),
		"kube-vip, three servers":                withVirtualIP(with(3, 1)),
		"kube-vip, a host fails":                 withVirtualIP(with(3, 0, environment.HostFailure)),
		"kube-vip, etcd fails, a user deletes":   withVirtualIP(withClientPorts(with(3, 0, environment.EtcdFailure, deletes))),
		"kube-vip, in place":                     withVirtualIP(inPlace(3, environment.Prefer)),
		"kube-vip, in place, a bad change":       withVirtualIP(inPlace(3, environment.Prefer, environment.BadChange)),
		"kube-vip, external datastore, one less": withVirtualIP(externalDatastore(with(2, 1, environment.ScaleDown))),
	} {
		t.Run(name, func(t *testing.T) { mustHold(t, o) })
	}
}
