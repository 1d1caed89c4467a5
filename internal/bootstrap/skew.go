package bootstrap

import (
	"context"

	"sigs.k8s.io/cluster-api/util/collections"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/desired"
)

// skew returns a Wait while a worker has a newer minor version than a server runs, and otherwise nil. Cluster API
// checks the skew only for MachineSets, and only against the spec of the control plane.
func (r *Reconciler) skew(ctx context.Context, t *target) (*bootstrapdata.Wait, error) {
	if t.IsServer() {
		return nil, nil
	}
	servers, err := r.otherServers(ctx, t)
	if err != nil {
		return nil, err
	}
	all := collections.New()
	for i := range servers {
		all.Insert(&servers[i])
	}
	why := desired.Skew(t.MachineSpec().Version, all)
	if why == "" {
		return nil, nil
	}
	return bootstrapdata.WaitFor(bootstrapv1.DataSecretNotAvailableReason, "%s waits, because %s", t.ownerName(), why).LookAgain(), nil
}
