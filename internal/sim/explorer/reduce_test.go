package explorer

import (
	"testing"

	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/need"
)

// TestReductionLosesNothing explores with and without the reduction. For each
// state of the second exploration, the first must have a state that stands for
// it, with the same Budget left.
func TestReductionLosesNothing(t *testing.T) {
	need.Time(t)
	with := func(servers, surge int, faults ...environment.Fault) Options {
		return Options{Start: environment.Start{Servers: servers, Surge: surge, Budget: environment.BudgetOf(faults...)}, Assumptions: environment.Assumptions{Restarts: true}}
	}
	for name, o := range map[string]Options{
		"one server":                       with(1, 1, environment.HostFailure, environment.UserDelete),
		"two servers":                      with(2, 1, environment.UserDelete),
		"one server, two user deletes":     with(1, 1, environment.UserDelete, environment.UserDelete),
		"three servers, no surge":          with(3, 0, environment.HostFailure),
		"three servers":                    with(3, 1, environment.UserDelete),
		"a foreign hook":                   with(1, 1, environment.ForeignHookAddition, environment.UserDelete),
		"hooks are removed":                with(2, 1, environment.HookLoss),
		"a host stops responding":          with(3, 1, environment.HostOutage),
		"etcd fails":                       with(3, 0, environment.EtcdFailure),
		"a kubelet fails":                  with(3, 1, environment.KubeletFailure),
		"a Node is deleted":                with(3, 0, environment.NodeDelete),
		"a host disappears":                with(2, 1, environment.InfrastructureLoss),
		"a host starts early":              with(1, 1, environment.EarlyStart, environment.UserDelete),
		"a host starts early beside two":   with(2, 1, environment.EarlyStart),
		"an external datastore":            externalDatastore(with(1, 1, environment.HostFailure, environment.UserDelete)),
		"a kubelet restarts":               with(1, 1, environment.KubeletRestart, environment.UserDelete),
		"the control plane is paused":      with(1, 1, environment.Pause, environment.UserDelete),
		"RKE2 ignores removals":            with(2, 1, environment.RemovalOutage, environment.UserDelete),
		"one replica less":                 with(3, 1, environment.ScaleDown),
		"the control plane is deleted":     with(2, 1, environment.WholeDelete),
		"a rotation":                       Rotation(environment.Token, 1, environment.UserDelete),
		"first server":                     {Start: environment.Start{Servers: 2, Surge: 1, Empty: true, Budget: environment.BudgetOf(environment.UserDelete)}, Assumptions: environment.Assumptions{Restarts: true}},
		"sources can't be read, one fails": {Start: environment.Start{Servers: 1, Surge: 1, Budget: environment.BudgetOf(environment.HostFailure)}, ReadFailures: true},
	} {
		t.Run(name, func(t *testing.T) { mustStandForAll(t, o) })
	}
}

func mustStandForAll(t *testing.T, o Options) {
	t.Helper()
	reduced := walked(t, o)
	o.Unreduced = true
	whole := walked(t, o)
	for i, s := range whole.shards {
		for n := range s.n {
			if w := whole.Unpack(s.record(n)); !reduced.hasStandIn(w) {
				t.Fatalf("nothing stands for the end of this story:\n%s", whole.story(finding{state: whole.id(i, n), move: -1}))
			}
		}
	}
	t.Logf("%d states stand for %d", reduced.states(), whole.states())
}

// walked returns an exploration without a violation.
func walked(t *testing.T, o Options) *exploration {
	t.Helper()
	e := newExploration(o)
	for _, w := range o.Worlds() {
		e.root(w)
	}
	if err := e.walk(); err != nil {
		t.Fatal(err)
	}
	if e.found != nil {
		t.Fatalf("whole %v\n%s", o.Unreduced, e.story(*e.found))
	}
	return e
}

// hasStandIn reports whether a state was reached that stands for the World: the
// reduced World, or the reduced World a step later, when the deletion has begun
// or load balancers have removed the server.
func (e *exploration) hasStandIn(w environment.World) bool {
	var find func(w environment.World, from int) bool
	find = func(w environment.World, from int) bool {
		if from == environment.MaxServers {
			return e.reached(w)
		}
		if find(w, from+1) {
			return true
		}
		s := &w.Servers[from]
		switch {
		case s.Machine == environment.Deleting && s.Phase == environment.NotBegun && s.NodeRef:
			s.Phase = environment.WaitingForPreDrain
		case s.Excluded == environment.JustExcluded && (s.DrainSkipped || s.Phase == environment.WaitingForPreTerminate):
			s.Excluded = environment.Settled
		default:
			return false
		}
		return find(w, from+1)
	}
	return find(w, 0)
}

// reached reports whether the reduced World was reached.
func (e *exploration) reached(w environment.World) bool {
	e.workers[0].Reduce(&w)
	w.Sort()
	key := e.Pack(nil, &w)
	h := e.hash(key)
	_, found := e.shards[e.shardOf(h)].find(h, key)
	return found
}
