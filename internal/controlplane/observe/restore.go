package observe

import (
	"context"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/nodes"
)

func (o *Observer) findRestore(ctx context.Context, s *scope.Scope, w workloadView, observed *model.Observation) (err error) {
	observed.Restore = o.restores().Observe(ctx, s, w.nodes)
	if r := observed.Restore; r != nil && r.Started && len(observed.Machines) == 0 {
		r.GoingWorker, err = nodes.FirstToGo(ctx, s, o.Live, o.Client)
	}
	return err
}
