package act

import (
	"context"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// takeSnapshot creates the RKE2Snapshot that a rollout or a rotation requires. The snapshot
// controller takes the snapshot, and deletes the snapshots of former rollouts.
func (a *Actor) takeSnapshot(ctx context.Context, s *scope.Scope, act model.TakeSnapshot) error {
	snapshot := &controlplanev1.RKE2Snapshot{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: s.ControlPlane.Namespace, Name: act.Snapshot,
			Labels:      map[string]string{clusterv1.ClusterNameLabel: s.Cluster.Name, controlplanev1.RolloutSnapshotLabel: ""},
			Annotations: map[string]string{controlplanev1.RolloutServersAnnotation: strings.Join(configured(s), ",")},
		},
		Spec: controlplanev1.RKE2SnapshotSpec{ClusterName: s.Cluster.Name, DeletionPolicy: controlplanev1.SnapshotDelete},
	}
	if r := s.Operation.Rotating(); r != nil && r.Snapshot == act.Snapshot {
		delete(snapshot.Labels, controlplanev1.RolloutSnapshotLabel)
		snapshot.Annotations = map[string]string{controlplanev1.RotationAnnotation: s.Operation.Name}
	}
	if err := a.Client.Create(ctx, snapshot); client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("failed to create RKE2Snapshot %s: %w", act.Snapshot, err)
	}
	return nil
}

func configured(s *scope.Scope) []string {
	names := s.Names()
	for i, name := range names {
		names[i] = desired.ConfiguredName(s.Machines[name])
	}
	return names
}
