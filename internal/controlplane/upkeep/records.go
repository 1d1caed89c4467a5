package upkeep

import (
	"context"
	"fmt"
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
)

// records restores the annotations of the control plane that record facts which
// can't be observed. A move of the cluster preserves annotations but not the
// status. kubectl replace, and Argo CD with Replace=true, preserve the status
// but remove the annotations. Each record therefore has a second source.
func (u *Upkeep) records(ctx context.Context, s *scope.Scope) error {
	if len(s.Machines)+len(s.Foreign) == 0 && !s.InitializedOnRecord() {
		return nil // there are no records before the first server
	}
	updated := s.ControlPlane.DeepCopy()
	if err := scope.RestoreFirstServerBy(ctx, u.Live, s.ClusterKey(), updated); err != nil {
		return err
	}
	if err := u.restoreLegacy(ctx, s, updated); err != nil {
		return err
	}
	if s.InitializedOnRecord() && !recorded(updated, controlplanev1.InitializedAnnotation) {
		metav1.SetMetaDataAnnotation(&updated.ObjectMeta, controlplanev1.InitializedAnnotation, "true")
	}
	if prefix := desired.RecordedSnapshotPrefix(updated, s.Machines); prefix != "" {
		metav1.SetMetaDataAnnotation(&updated.ObjectMeta, desired.SnapshotPrefixAnnotation, prefix)
	}
	if last := updated.Status.LastRemediation; last != nil && !recorded(updated, controlplanev1.RemediationInProgressAnnotation) && recordIsMissing(s, *last) {
		metav1.SetMetaDataAnnotation(&updated.ObjectMeta, controlplanev1.RemediationInProgressAnnotation, desired.RemediationRecord(*last))
	}
	if maps.Equal(updated.Annotations, s.ControlPlane.Annotations) {
		return nil
	}
	if err := u.Client.Patch(ctx, updated, optimistic.From(s.ControlPlane)); err != nil {
		return fmt.Errorf("failed to annotate: %w", err)
	}
	s.ControlPlane = updated
	return nil
}

func recorded(cp *controlplanev1.RKE2ControlPlane, annotation string) bool {
	_, exists := cp.Annotations[annotation]
	return exists
}

// restoreLegacy sets the legacy annotation if an adopted cluster has no Secret
// for etcd's CA. CAPRKE2 sets the same annotation.
func (u *Upkeep) restoreLegacy(ctx context.Context, s *scope.Scope, cp *controlplanev1.RKE2ControlPlane) error {
	if cp.IsLegacy() || !desired.Adopted(cp) {
		return nil
	}
	_, err := secrets.LookupCA(ctx, u.Client, s.ClusterKey(), secrets.EtcdCA)
	if secrets.IsNotFound(err) { // the cache may be outdated
		_, err = secrets.LookupCA(ctx, u.Live, s.ClusterKey(), secrets.EtcdCA)
	}
	if secrets.IsNotFound(err) {
		metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.LegacyAnnotation, "")
		return nil
	}
	return withoutExpected(err)
}

// recordIsMissing reports whether the record of the last remediation was lost:
// the server is deleted or being deleted, and no Machine has been created since.
func recordIsMissing(s *scope.Scope, last controlplanev1.LastRemediationStatus) bool {
	for _, m := range s.Machines {
		isNewer := controlplanev1.CreatedAt(m).After(last.Timestamp.Time)
		remediationNeverBegan := m.Name == last.Machine && desired.Stays(m)
		if isNewer || remediationNeverBegan {
			return false
		}
	}
	return replacementIsPending(s, last)
}
