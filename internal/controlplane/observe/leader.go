package observe

import (
	"context"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/connect"
)

// leaderTimeout limits how much a fact for reports adds to the age of an observation.
const leaderTimeout = 5 * time.Second

// findLeaderless looks for evidence of a lost quorum. Without quorum neither the API
// server nor the member list responds, but a running member still returns its status.
func (o *Observer) findLeaderless(ctx context.Context, s *scope.Scope, observed *model.Observation) {
	hasQuorum := observed.Etcd.Members.Known && observed.Etcd.Path != model.Supervisor
	etcdHasStarted := observed.ControlPlane.Initialized && observed.ControlPlane.HasMembers()
	etcdIsGivenUp := deletesAllServers(*observed) || s.Operation.Is(record.Restores)
	needsQuorum := etcdHasStarted && !etcdIsGivenUp
	if !o.AskSurvivors || hasQuorum || !needsQuorum {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	survivors, err := o.Connector.Survivors(ctx, s)
	if err != nil {
		return
	}
	findMovedSurvivors(ctx, survivors, observed)
	if slices.ContainsFunc(survivors.Members, func(m connect.Survivor) bool { return m.Leader != 0 }) {
		return
	}
	for _, m := range survivors.Members {
		observed.Etcd.Leaderless = append(observed.Etcd.Leaderless, m.Node)
	}
	slices.Sort(observed.Etcd.Leaderless)
}
