package observe

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/rotation"
)

// rotation returns the current rotation, nil for none.
func (o *Observer) rotation(ctx context.Context, s *scope.Scope) *model.Rotation {
	if !s.Operation.Is(record.Rotations) {
		return nil
	}
	out := rotation.Observer{
		Caller: rotation.Caller{Live: o.Live, Connector: o.Connector, Now: o.Now}, Workers: o.workers(),
		DryRuns: o.DryRuns, ManagesItself: o.restores().ManagesItself(ctx, s),
	}.Observe(ctx, s)
	if out.Snapshot != nil {
		out.Snapshot = o.requiredSnapshot(ctx, s, out.Snapshot.Name)
	}
	return out
}

// workerRestarts adds the workers that have to reboot or to renew their certificates.
func (o *Observer) workerRestarts(ctx context.Context, s *scope.Scope, observed *model.Observation) (err error) {
	if observed.ControlPlane.Initialized && !observed.IsDeleted() {
		observed.WorkerRestarts, err = o.workers().Changer.ObserveWorkers(ctx, s)
	}
	if observed.WorkerRestarts.Renewals.Left == 0 {
		return err
	}
	machines, err := s.CachedMachines(ctx, o.Client)
	if first := desired.WorkerCertificates(machines); first != nil {
		observed.WorkersExpireAt = first.ExpireAt.UTC()
	}
	return err
}

func (o *Observer) workers() *rotation.Workers {
	if o.Workers != nil {
		return o.Workers
	}
	return &rotation.Workers{Changer: &restart.Changer{Client: onlyReads{Reader: o.Client}, Live: o.Live, Clusters: o.Connector.Clusters, Now: o.Now}}
}

// onlyReads is a client for code that does not write. The Reader hides the reading methods of the nil client.
type onlyReads struct {
	client.Reader
	noClient
}

type noClient struct{ client.Client }
