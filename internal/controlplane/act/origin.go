package act

import (
	"context"
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// recordOrigin annotates the control plane before a server starts a cluster: with the
// provider of the first server, and with the prefix of the snapshots. If two controllers
// act at the same time, the optimistic lock of this patch stops one of them.
func (a *Actor) recordOrigin(ctx context.Context, s *scope.Scope, purpose model.Purpose) error {
	updated := s.ControlPlane.DeepCopy()
	restoresIntoNewCluster := purpose == model.Restored && !s.InitializedOnRecord()
	first := purpose == model.First || restoresIntoNewCluster
	if first && !metav1.HasAnnotation(updated.ObjectMeta, controlplanev1.FirstServerByAnnotation) {
		metav1.SetMetaDataAnnotation(&updated.ObjectMeta, controlplanev1.FirstServerByAnnotation, controlplanev1.FirstServerByDrover)
	}
	// The annotations may be copies from a cluster that still runs. The object that has made the prefix keeps it.
	inherits := purpose == model.Restored && (first || desired.HasCopiedPrefix(updated))
	if first || inherits {
		metav1.SetMetaDataAnnotation(&updated.ObjectMeta, desired.SnapshotPrefixAnnotation, desired.NewSnapshotPrefix(updated))
	}
	if maps.Equal(updated.Annotations, s.ControlPlane.Annotations) {
		return nil
	}
	return a.patchControlPlane(ctx, s, updated)
}

// confirmBackup ends the comparison of restored objects with the cluster.
func (a *Actor) confirmBackup(ctx context.Context, s *scope.Scope) error {
	updated := s.ControlPlane.DeepCopy()
	metav1.SetMetaDataAnnotation(&updated.ObjectMeta, controlplanev1.FromBackupAnnotation, controlplanev1.BackupAccepted)
	return a.patchControlPlane(ctx, s, updated)
}
