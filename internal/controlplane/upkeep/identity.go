package upkeep

import (
	"context"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
)

// identity creates the missing CAs and join tokens while no
// server can have a copy on its disk. Secrets from users are kept.
func (u *Upkeep) identity(ctx context.Context, s *scope.Scope) error {
	if exist, err := u.serversMayExist(ctx, s); exist || err != nil {
		return err
	}
	var errs []error
	for _, purpose := range secrets.Purposes(s.ControlPlane.IsLegacy()) {
		_, err := secrets.EnsureCA(ctx, u.Client, u.Live, s.ClusterKey(), purpose, desired.Controller(s.ControlPlane))
		errs = append(errs, err)
	}
	owner := clusterController(s.Cluster)
	_, err := secrets.EnsureToken(ctx, u.Client, u.Live, s.ClusterKey(), owner)
	_, agentErr := secrets.EnsureAgentToken(ctx, u.Client, u.Live, s.ClusterKey(), owner)
	return errors.Join(append(errs, err, agentErr)...)
}

// serversMayExist reports whether a server may have been created with the
// current Secrets. The annotations are written when the first server is created
// and when it has started. In contrast to the status, a move to another
// management cluster preserves the annotations. Machines are also read without
// the cache, because after a move the cache may contain the control plane before
// its Machines.
func (u *Upkeep) serversMayExist(ctx context.Context, s *scope.Scope) (bool, error) {
	if hasServersOnRecord(s) {
		return true, nil
	}
	owned, foreign, err := scope.Machines(ctx, u.Live, s.ControlPlane, s.Cluster.Name)
	return len(owned)+len(foreign) > 0, err
}

func hasServersOnRecord(s *scope.Scope) bool {
	_, begun := s.ControlPlane.Annotations[controlplanev1.FirstServerByAnnotation]
	hasMachines := len(s.Machines) > 0 || len(s.Foreign) > 0
	return begun || s.InitializedOnRecord() || hasMachines
}

func clusterController(cluster *clusterv1.Cluster) metav1.OwnerReference {
	return *metav1.NewControllerRef(cluster, clusterv1.GroupVersion.WithKind("Cluster"))
}
