package explorer

import (
	"flag"
	"fmt"
	"runtime"
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/need"
)

var pairServers = flag.Int("pair-servers", 1, "Number of servers in TestAnyTwoFaults.")

// mustHold fails the test if an invariant is broken or the goal is never
// reached. With -short, more than one fault ends the test.
func mustHold(t *testing.T, o Options) {
	t.Helper()
	if sum(&o.Budget) > 1 {
		need.Time(t)
	}
	r, err := Explore(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d states, %d transitions, %d views, depth %d, %d bytes a state", r.States, r.Transitions, r.Views, r.Depth, r.Bytes/r.States)
	if r.Violation != nil {
		t.Fatal("\n" + r.Violation.String())
	}
	if r.Goals == 0 {
		t.Fatal("the goal is never reached, so nothing was shown")
	}
}

// TestEveryState explores small control planes. `make explore` explores larger
// ones.
func TestEveryState(t *testing.T) {
	with := func(servers, surge int, faults ...environment.Fault) Options {
		return Options{Start: environment.Start{Servers: servers, Surge: surge, Budget: environment.BudgetOf(faults...)}, Assumptions: environment.Assumptions{Restarts: true}, ReadFailures: true}
	}
	for name, o := range map[string]Options{
		"one server":                                       with(1, 1),
		"one server, a user deletes":                       with(1, 1, environment.UserDelete),
		"one server, one fails":                            with(1, 1, environment.HostFailure),
		"two servers":                                      with(2, 1),
		"three servers":                                    with(3, 1),
		"three servers, one fails":                         with(3, 1, environment.HostFailure),
		"three servers, no surge":                          with(3, 0),
		"three servers, no surge, one fails":               with(3, 0, environment.HostFailure),
		"three servers, RKE2 ignores removals":             with(3, 1, environment.RemovalOutage, environment.HostFailure),
		"three servers, one stops responding":              with(3, 0, environment.HostOutage),
		"three servers, etcd fails":                        with(3, 0, environment.EtcdFailure),
		"three servers, a kubelet fails":                   with(3, 1, environment.KubeletFailure),
		"three servers, a Node is deleted":                 with(3, 0, environment.NodeDelete),
		"three servers, a host disappears":                 with(3, 0, environment.InfrastructureLoss),
		"three servers, a host starts early":               with(3, 1, environment.EarlyStart, environment.UserDelete),
		"a Node is deleted beside a server that joins":     with(3, 1, environment.HostOutage, environment.NodeDelete),
		"a marked server recovers beside a failed kubelet": withClientPorts(with(3, 0, environment.KubeletFailure, environment.HostOutage)),
		"an external datastore, no API server remains":     externalDatastore(with(3, 0, environment.KubeletFailure, environment.InfrastructureLoss)),
		"an external datastore, one server":                externalDatastore(with(1, 1, environment.HostFailure, environment.UserDelete)),
		"an external datastore, two servers":               externalDatastore(with(2, 1, environment.HostOutage, environment.UserDelete)),
		"an external datastore, three servers, no surge":   externalDatastore(with(3, 0, environment.InfrastructureLoss, environment.UserDelete)),
		"an external datastore, first server":              externalDatastore(Options{Start: environment.Start{Servers: 3, Surge: 1, Empty: true}, Assumptions: environment.Assumptions{Restarts: true}, ReadFailures: true}),
		"inaccessible etcd, one server":                    inaccessibleEtcd(with(1, 1)),
		"inaccessible etcd, a user deletes the server":     inaccessibleEtcd(with(1, 1, environment.UserDelete)),
		"inaccessible etcd, two servers to one":            inaccessibleEtcd(with(2, 1, environment.ScaleDown)),
		"inaccessible etcd, three servers":                 inaccessibleEtcd(with(3, 1)),
		"inaccessible etcd, three servers, no surge":       inaccessibleEtcd(with(3, 0)),
		"three servers, one replica less":                  with(3, 1, environment.ScaleDown),
		"three servers, one replica more":                  with(3, 1, environment.ScaleUp),
		"three servers, another version":                   with(3, 0, environment.Upgrade),
		"three servers, no surge, a foreign hook":          with(3, 0, environment.ForeignHookAddition),
		"the control plane is deleted":                     with(3, 0, environment.WholeDelete),
		"three servers, a kubelet restarts":                with(3, 1, environment.KubeletRestart, environment.UserDelete),
		"three servers, a Machine is paused":               with(3, 1, environment.MachinePause, environment.UserDelete),
		"three servers, the control plane is paused":       with(3, 0, environment.Pause, environment.UserDelete),
		"three servers, etcd fails without a health check": {Start: environment.Start{Servers: 3, Surge: 1, Budget: environment.BudgetOf(environment.EtcdFailure)}, Assumptions: environment.Assumptions{NoHealthCheck: true, Restarts: true}},
		"first server":                                     {Start: environment.Start{Servers: 3, Surge: 1, Empty: true}, Assumptions: environment.Assumptions{Restarts: true}, ReadFailures: true},
	} {
		t.Run(name, func(t *testing.T) { mustHold(t, o) })
	}
}

func TestAnyFaultInTheFirstServer(t *testing.T) {
	for fault := range environment.EtcdReset {
		start := environment.Start{Servers: 1, Surge: 1, Empty: true, ClientPorts: true, Budget: environment.BudgetOf(fault)}
		t.Run(fmt.Sprint(fault), func(t *testing.T) { mustHold(t, Options{Start: start}) })
	}
}

// externalDatastore returns the Options with an external datastore.
func externalDatastore(o Options) Options {
	o.External = true
	return o
}

// inaccessibleEtcd returns the Options with etcd members that Drover can't
// reach.
func inaccessibleEtcd(o Options) Options {
	o.Inaccessible = true
	return o
}

// withClientPorts returns the Options with members that Drover reaches without
// kubelets.
func withClientPorts(o Options) Options {
	o.ClientPorts = true
	return o
}

// TestTwoFailuresAndTwoDeletes explores two failures of hosts and two deletions
// of Machines, at any time. `make explore` adds the rows with more than three
// Machines at a time.
func TestTwoFailuresAndTwoDeletes(t *testing.T) {
	need.Time(t)
	for _, r := range Runs() {
		o := r.Explorations[0]
		if o.Servers+o.Surge > 3 || len(r.Explorations) > 1 {
			continue
		}
		t.Run(r.Name, func(t *testing.T) { mustHold(t, o) })
	}
}

// TestAnyTwoFaults explores any two faults with one server. `make explore` does
// so with two and three servers.
func TestAnyTwoFaults(t *testing.T) {
	need.Time(t)
	n := *pairServers
	all := slices.Concat(Pairs(n, 1), KubeletFailurePairs(n, 1), ExternalDatastorePairs(n, 1))
	if n == 1 {
		all = append(all, RestorePairs(1, 1)...)
	}
	for _, o := range all {
		r, err := Explore(o)
		if err != nil {
			t.Fatal(err)
		}
		if r.Violation != nil {
			t.Errorf("%d servers, budget %v:\n%s", o.Servers, o.Budget, r.Violation)
		}
	}
}

// One worker and many workers find the same states and the same violation.
func TestWorkersAgree(t *testing.T) {
	o := Options{Start: environment.Start{Servers: 3, Surge: 0, Budget: environment.BudgetOf(environment.HostFailure)}, Decide: without(plan.RemoveFailedMemberFirst)}
	var stories []string
	var figures []Figures
	for _, workers := range []int{1, 4 * runtime.GOMAXPROCS(0)} {
		o.Workers = workers
		r, err := Explore(o)
		if err != nil {
			t.Fatal(err)
		}
		if r.Violation == nil {
			t.Fatal("no violation")
		}
		stories = append(stories, r.Violation.Breach)
		figures = append(figures, r.Figures)
	}
	if stories[0] != stories[1] || figures[0].States != figures[1].States || figures[0].Transitions != figures[1].Transitions || figures[0].Depth != figures[1].Depth {
		t.Errorf("one worker: %s, %+v\nmany: %s, %+v", stories[0], figures[0], stories[1], figures[1])
	}
}

// BenchmarkExplore measures states per second.
func BenchmarkExplore(b *testing.B) {
	o := Options{Start: environment.Start{Servers: 3, Surge: 0, Budget: environment.BudgetOf(environment.HostFailure, environment.UserDelete)}}
	var states uint64
	for b.Loop() {
		r, err := Explore(o)
		if err != nil {
			b.Fatal(err)
		}
		states += r.States
	}
	b.ReportMetric(float64(states)/b.Elapsed().Seconds()/float64(runtime.GOMAXPROCS(0)), "states/s/core")
}
