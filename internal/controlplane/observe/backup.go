package observe

import (
	"context"
	"maps"
	"slices"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

// backup returns what the comparison of restored objects with the cluster needs, nil if there is nothing to compare.
func (o *Observer) backup(ctx context.Context, s *scope.Scope, w workloadView) *model.Backup {
	if !s.IsFromBackup() {
		return nil
	}
	return &model.Backup{Unadopted: s.Unadopted(), NodesUnread: w.problem, TokenWorks: o.tokenWorks(ctx, s, w)}
}

// tokenWorks asks one server after the other, until one accepts or refuses the token.
func (o *Observer) tokenWorks(ctx context.Context, s *scope.Scope, w workloadView) model.Fact[bool] {
	problem := "no server has a Node that reports"
	for _, name := range slices.Sorted(maps.Keys(w.nodes)) {
		if readyOf(w.nodes[name]) == model.ConditionUnknown {
			continue
		}
		server, err := o.Connector.SupervisorOnNode(ctx, s, w.nodes[name])
		if err == nil {
			err = server.CheckToken(ctx)
		}
		if err == nil || supervisor.RefusesToken(err) {
			return model.Known(err == nil, o.Now())
		}
		problem = model.Stable(err.Error())
	}
	return model.Unknown[bool](problem, o.Now())
}
