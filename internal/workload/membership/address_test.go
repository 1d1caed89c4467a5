package membership

import (
	"context"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/workload/etcd"
)

// byTarget is an etcd in which each target leads to the member with an ID.
type byTarget struct {
	*recorder
	ids map[string]uint64
}

func (b byTarget) Status(_ context.Context, target string) (etcd.Status, error) {
	return etcd.Status{ID: b.ids[target], Leader: 1, Term: 1}, nil
}

func TestVoterWithoutANode(t *testing.T) {
	for name, test := range map[string]struct {
		member, node string
		answers      uint64
		healthy      bool
	}{
		"named after its Machine":              {member: "n2-" + Suffix("m2"), answers: 2, healthy: true},
		"with a random name":                   {member: "n2-0a1b2c3d", answers: 2, healthy: true},
		"the address leads elsewhere":          {member: "n2-" + Suffix("m2"), answers: 1},
		"RKE2 stops a server without its Node": {member: "n2-" + Suffix("m2"), node: "n2", answers: 2},
	} {
		members := []etcd.Member{{ID: 1, Name: "n1-0a1b2c3d"}, {ID: 2, Name: test.member, PeerURLs: []string{"https://192.0.2.2:2380"}}}
		c := byTarget{&recorder{members: members}, map[string]uint64{"n1": 1, etcd.MachineTarget("m2"): test.answers}}
		read := Read(t.Context(), c, []Server{{Machine: "m1", Node: "n1"}, {Machine: "m2", Node: test.node, Addresses: []string{"192.0.2.2"}, Gone: true}}, time.Now)
		if got := read.Members.Value[1]; got.Machine != "m2" || got.HealthyVoter() != test.healthy || read.Node[1] != "n1" || read.Node[2] != test.node {
			t.Errorf("%s: %+v, Nodes %v", name, got, read.Node)
		}
	}
}
