package plan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

// DeleteSurplusServer is the name of the rule below.
const DeleteSurplusServer = "delete_surplus_server"

// deleteSurplusServer deletes what is more than desired, the outdated servers
// first. That is also the second half of each replacement.
var deleteSurplusServer = Rule{
	Name:     DeleteSurplusServer,
	Activity: Removing,
	Runbook:  model.RunbookActionFails,
	Why:      "After a replacement has joined, and after replicas is lowered, the control plane has more servers than desired.",
	Next:     "load balancers stop sending clients to the server, then its Node is drained and the server leaves",
	Options:  []Option{{text: "to choose another server: kubectl annotate machine NAME cluster.x-k8s.io/delete-machine=yes"}},
	decide: func(v *view) (model.Decision, bool) {
		m := v.nextToDelete()
		if m == nil || len(v.staying) <= v.ControlPlane.Replicas {
			return pass()
		}
		return v.deleteSurplus(m)
	},
}

func (v *view) deleteSurplus(m *model.Machine) (model.Decision, bool) {
	why := "there are more servers than desired"
	if v.isReplaced(m) {
		why = outdatedReason(m)
	}
	return do(model.DeleteMachine{Machine: m.Name, Why: why})
}

func outdatedReason(m *model.Machine) string {
	return "the Machine is outdated: " + strings.Join(m.Outdated, ", ")
}

// nextToDelete returns the server that leaves next: unhealthy servers that need no
// repair first, then outdated servers with the annotation delete-machine, other servers with the annotation,
// outdated servers, and all others. Among them, a server in the failure domain
// with the most servers comes first, then the oldest. With the mode Require, a rollout
// loses its youngest server, which takes back a surge. Nil if all staying Machines are paused.
func (v *view) nextToDelete() *model.Machine {
	candidates := slices.DeleteFunc(slices.Clone(v.staying), func(m *model.Machine) bool { return m.Paused })
	if len(candidates) == 0 {
		return nil
	}
	age := 1
	if v.ControlPlane.InPlace == model.InPlaceRequire && len(v.differing()) > 0 {
		age = -1
	}
	return slices.MinFunc(candidates, func(a, b *model.Machine) int {
		return cmp.Or(
			cmp.Compare(v.deletionRank(a), v.deletionRank(b)),
			cmp.Compare(v.serversInDomainOf(b), v.serversInDomainOf(a)),
			age*a.Created.Compare(b.Created),
			cmp.Compare(a.Name, b.Name),
		)
	})
}

func (v *view) deletionRank(m *model.Machine) int {
	switch {
	case v.isRepairedByChange(m):
		return v.cost(m) - 4 // below all other ranks
	case m.DeletionPriority && !m.UpToDate():
		return 0
	case m.DeletionPriority:
		return 1
	case v.isReplaced(m):
		return 2
	case !m.UpToDate() && v.ControlPlane.InPlace != model.InPlaceRequire:
		return 3
	default:
		return 4
	}
}

// serversInDomainOf returns the number of servers in the Machine's failure
// domain. A domain that the cluster no longer has counts as the domain with the
// most servers.
func (v *view) serversInDomainOf(m *model.Machine) int {
	if len(v.Cluster.FailureDomains) > 0 && !slices.Contains(v.Cluster.FailureDomains, m.FailureDomain) {
		return len(v.machines) + 1
	}
	n := 0
	for _, other := range v.staying {
		if other.FailureDomain == m.FailureDomain {
			n++
		}
	}
	return n
}

// DepartureOrder returns the names of the staying Machines that are to be
// replaced or deleted, in order. The order can change while servers are created
// and deleted.
func DepartureOrder(s model.Observation) []string {
	v := newView(&s)
	v.staying = slices.Clone(v.staying)
	surplus := len(v.staying) - v.ControlPlane.Replicas
	var out []string
	for surplus > 0 || v.replacesAny() {
		m := v.nextToDelete()
		if m == nil {
			break
		}
		if surplus > 0 || v.isReplaced(m) {
			out = append(out, m.Name)
			surplus--
		}
		v.staying = slices.DeleteFunc(v.staying, func(other *model.Machine) bool { return other == m })
	}
	return out
}
