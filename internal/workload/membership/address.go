package membership

import (
	"context"
	"slices"

	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/etcd"
)

// askByAddress returns the responses of voters whose Machine has no Node yet. Without a
// working API server, such a voter never gets a Node. Other Machines are not asked,
// because most networks drop the request.
func askByAddress(ctx context.Context, c Members, members []etcd.Member, servers []Server, answers []answer) []answer {
	missing := slices.DeleteFunc(slices.Clone(members), func(m etcd.Member) bool {
		return m.Learner || slices.ContainsFunc(answers, func(a answer) bool { return a.err == nil && a.status.ID == m.ID })
	})
	var targets []string
	for _, s := range servers {
		if s.Node == "" && slices.ContainsFunc(missing, func(m etcd.Member) bool { return namesMachine(m.Name, s.Machine) || isAt(m, s) }) {
			targets = append(targets, etcd.MachineTarget(s.Machine))
		}
	}
	// After a slow first round, the observation must remain young enough for an action.
	ctx, cancel := workload.ForCalls(ctx, 1)
	defer cancel()
	var out []answer
	for _, a := range statusOfAll(ctx, c, targets) {
		// An address may lead to another server, as a virtual IP does.
		if a.err == nil && slices.ContainsFunc(missing, func(m etcd.Member) bool { return m.ID == a.status.ID }) {
			a.node = ""
			out = append(out, a)
		}
	}
	return out
}
