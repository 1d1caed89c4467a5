package replay

import (
	"testing"

	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
)

// A trace shows the deletion of a Node without a Machine, and then a server that inherits another such Node.
func TestNodesOfRemovedServers(t *testing.T) {
	w := environment.Start{Servers: 2, Surge: 1, AtRest: true}.Worlds()[0]
	names := environment.Names{Machine: [environment.MaxServers]string{"cp-a", "cp-b", "cp-c"}, Member: [environment.MaxServers]uint64{1, 2, 3}}
	w.Replicas = 3
	joiner := &w.Servers[2]
	r := New(environment.BudgetOf(environment.EarlyStart))
	for i, c := range []struct {
		change func()
		rule   string
	}{
		{func() { w.PreviousNode = environment.PreviousNodeSilent }, plan.DeleteNodeOfRemovedServer},
		{func() { w.PreviousNode = environment.NoPreviousNode }, plan.CreateMissingServer},
		{func() {
			*joiner = environment.Server{Machine: environment.Staying, PreDrainHook: true, PreTerminateHook: true, Host: environment.Up, Inherited: true}
		}, plan.NeverAcceptInheritedNode},
		{func() { // the server runs on the Node before the provider reports the host
			*joiner = w.Servers[1]
			joiner.Inherited, joiner.NodeRef, joiner.Provisioned = true, false, false
		}, plan.NeverAcceptInheritedNode},
		{func() {
			*joiner = w.Servers[1]
			joiner.Inherited, joiner.Excluded = true, environment.Settled
		}, plan.NeverAcceptInheritedNode},
	} {
		c.change()
		v := environment.Look(&w)
		s := v.Observation(&names)
		d := plan.Decide(s)
		if err := r.Next(s, d, true, false); err != nil || d.Rule != c.rule {
			t.Fatalf("observation %d: rule %s, error %v", i, d.Rule, err)
		}
	}
}
