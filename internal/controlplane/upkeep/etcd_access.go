package upkeep

import (
	"context"
	"fmt"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
)

// CAs provides the CAs of a cluster's etcd from its
// servers.
type CAs interface {
	// EtcdCAs returns the CAs for etcd's clients and
	// for its peers. The call has its own deadline.
	EtcdCAs(ctx context.Context, s *scope.Scope) (clients, peers secrets.CAPair, err error)
}

// provideEtcdAccess stores the CAs of an inaccessible etcd
// in the same Secrets as in every other cluster. The servers return the
// CAs to clients with the join token of servers. From then
// on, Drover accesses etcd and manages its members as in any other cluster.
func (u *Upkeep) provideEtcdAccess(ctx context.Context, s *scope.Scope) error {
	if u.CAs == nil || !s.EtcdInaccessible || len(s.NodeNames()) == 0 {
		return nil
	}
	clients, peers, err := u.CAs.EtcdCAs(ctx, s)
	if err != nil {
		return fmt.Errorf("failed to read etcd's CAs (RKE2 manages etcd's members until the read succeeds): %w", err)
	}
	// The Secret for clients comes last, because its existence means that etcd is
	// accessible.
	owner := desired.Controller(s.ControlPlane)
	if _, err := secrets.KeepCA(ctx, u.Client, s.ClusterKey(), secrets.EtcdPeerCA, peers, owner); err != nil {
		return err
	}
	if _, err := secrets.KeepCA(ctx, u.Client, s.ClusterKey(), secrets.EtcdCA, clients, owner); err != nil {
		return err
	}
	ctrl.LoggerFrom(ctx).Info("Stored the CAs of etcd, Drover manages etcd's members from now on")
	return nil
}
