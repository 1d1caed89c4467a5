package upkeep

import (
	"context"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
)

// adopt gives Machines, and the Secrets with records, the owners that a backup has lost. Only the annotation still shows
// the backup afterwards, so the step waits for the annotation. The comparison with the cluster waits for the Machines,
// which therefore come last.
func (u *Upkeep) adopt(ctx context.Context, s *scope.Scope) error {
	if !recorded(s.ControlPlane, controlplanev1.FromBackupAnnotation) {
		return nil
	}
	secretsErr := u.adoptRecords(ctx, s)
	return errors.Join(secretsErr, each(s.Unadopted(), "Machine", func(name string) error {
		_, err := u.ownMachine(ctx, s, s.Machines[name])
		return err
	}))
}

func (u *Upkeep) adoptRecords(ctx context.Context, s *scope.Scope) error {
	machines, err := s.AllMachines(ctx, u.Client)
	if err != nil {
		return err
	}
	list := &corev1.SecretList{}
	if err := u.Live.List(ctx, list, client.InNamespace(s.Cluster.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: s.Cluster.Name}); err != nil {
		return fmt.Errorf("failed to list the Secrets of Cluster %s: %w", s.ClusterKey(), err)
	}
	var errs []error
	for i := range list.Items {
		secret := &list.Items[i]
		owner, isRecord := ownerOfRecord(secret, s.Cluster, machines)
		if !isRecord || secret.Type != secrets.Type || len(secret.OwnerReferences) > 0 {
			continue
		}
		owned := secret.DeepCopy()
		owned.OwnerReferences = []metav1.OwnerReference{owner}
		// See own for the permission. A record works without an owner.
		if err := u.patchMetadata(ctx, secret, owned); err != nil && !apierrors.IsForbidden(err) {
			errs = append(errs, fmt.Errorf("Secret %s: %w", secret.Name, err)) //nolint:staticcheck // a kind
		}
	}
	return errors.Join(errs...)
}

// ownerOfRecord returns the owner of a Secret with the record of an operation or of a host, and false for other Secrets.
func ownerOfRecord(secret *corev1.Secret, cluster *clusterv1.Cluster, machines []clusterv1.Machine) (metav1.OwnerReference, bool) {
	for i := range machines {
		m := &machines[i]
		if suffix, found := strings.CutPrefix(secret.Name, m.Name); found && (suffix == secrets.NewStateSuffix || suffix == secrets.HostStateSuffix) {
			return metav1.OwnerReference{APIVersion: clusterv1.GroupVersion.String(), Kind: "Machine", Name: m.Name, UID: m.UID}, true
		}
	}
	return clusterController(cluster), record.HasRecord(secret)
}
