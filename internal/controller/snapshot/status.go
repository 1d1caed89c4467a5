package snapshot

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/backup/bucket"
	"github.com/drover-project/drover/internal/backup/file"
	"github.com/drover-project/drover/internal/management/secrets"
)

// report updates the status if it has changed. The file is empty after a failure.
func (r *Reconciler) report(ctx context.Context, s *controlplanev1.RKE2Snapshot, o bucket.Object, failure error) error {
	updated := s.DeepCopy()
	c := metav1.Condition{Type: controlplanev1.SnapshotAvailableCondition, ObservedGeneration: s.Generation, Status: metav1.ConditionTrue, Reason: controlplanev1.SnapshotAvailableReason}
	if failure != nil {
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, controlplanev1.SnapshotPendingReason, failure.Error()
	}
	if errors.Is(failure, bucket.ErrNotFound) {
		c.Reason = controlplanev1.SnapshotFileMissingReason
	}
	conditions.Set(updated, c)
	if o.Name != "" {
		taken := file.TakenAt(o.Name)
		if taken.IsZero() {
			taken = o.Modified
		}
		updated.Status.File, updated.Status.SizeBytes, updated.Status.TakenAt = o.Name, o.Size, metav1.NewTime(taken.UTC())
		updated.Status.TokenHash, updated.Status.NodeName = o.Metadata[bucket.TokenHash], o.Metadata[bucket.NodeName]
	}
	if equality.Semantic.DeepEqual(updated.Status, s.Status) {
		return nil
	}
	if err := r.Client.Status().Patch(ctx, updated, client.MergeFrom(s)); err != nil {
		return client.IgnoreNotFound(fmt.Errorf("failed to update the status: %w", err))
	}
	return nil
}

// keepToken stores the token that opens a snapshot. The Secret belongs to all snapshots
// that need the token, and is deleted with the last of them.
func (r *Reconciler) keepToken(ctx context.Context, s *controlplanev1.RKE2Snapshot, cluster *clusterv1.Cluster, o bucket.Object) error {
	hash := o.Metadata[bucket.TokenHash]
	token, err := secrets.LookupToken(ctx, r.Live, client.ObjectKeyFromObject(cluster))
	if err != nil || hash == "" || file.TokenHash(token) != hash {
		return err // the token was changed, and an earlier reconcile has stored the former one
	}
	owner := metav1.OwnerReference{APIVersion: controlplanev1.GroupVersion.String(), Kind: "RKE2Snapshot", Name: s.Name, UID: s.UID}
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: s.Namespace, Name: secrets.FormerToken(hash), Labels: map[string]string{clusterv1.ClusterNameLabel: cluster.Name},
			OwnerReferences: []metav1.OwnerReference{owner},
		},
		Type: secrets.Type, Data: map[string][]byte{secrets.ValueKey: []byte(token)},
	}
	err = r.Client.Create(ctx, secret)
	if !apierrors.IsAlreadyExists(err) {
		return err
	}
	found := &corev1.Secret{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(secret), found); err != nil {
		return fmt.Errorf("failed to read Secret %s: %w", secret.Name, err)
	}
	for _, ref := range found.OwnerReferences {
		if ref.UID == s.UID {
			return nil
		}
	}
	before := found.DeepCopy()
	found.OwnerReferences = append(found.OwnerReferences, owner)
	if err := r.Client.Patch(ctx, found, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("failed to patch Secret %s: %w", secret.Name, err)
	}
	return nil
}
