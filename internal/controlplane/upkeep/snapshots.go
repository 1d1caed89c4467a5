package upkeep

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secretwrite"
	"github.com/drover-project/drover/internal/snapshot/storage"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload"
)

// s3SecretType is the type of the Secret according to RKE2's documentation.
const s3SecretType = "etcd.k3s.cattle.io/s3-config-secret"

// snapshots maintains the Secret of the workload cluster with the bucket and the credentials for snapshots, so that
// running servers receive new credentials. The Secret stays if the settings are removed from the spec, because existing
// servers still read the Secret. Without a connection nothing happens.
func (u *Upkeep) snapshots(ctx context.Context, s *scope.Scope) error {
	config := desired.ServerConfig(s.ControlPlane, s.ControlPlane.Spec.ServerConfig)
	s3 := config.Etcd.BackupConfig.S3
	release, _ := version.Parse(s.ControlPlane.Spec.Version)
	if s3 == nil || s3.S3CredentialSecret == nil {
		return nil
	}
	if release.IsZero() || !release.HasS3ConfigSecret() {
		return nil
	}
	c, err := u.connected(ctx, s)
	if c == nil {
		return err
	}
	data, err := storage.Storage{Reader: u.Live, CrossNamespaceReferences: u.CrossNamespaceReferences}.Settings(ctx, s.ControlPlane.Namespace, s3)
	if err != nil {
		return err
	}
	if retention := config.Etcd.BackupConfig.BucketRetention(); retention != "" {
		data["etcd-s3-retention"] = []byte(retention)
	}
	return saveS3Settings(ctx, c, data)
}

// saveS3Settings creates or updates the Secret if the content differs.
func saveS3Settings(ctx context.Context, c client.Client, data map[string][]byte) error {
	ctx, cancel := workload.ForCalls(ctx, 2)
	defer cancel()
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: controlplanev1.S3ConfigSecretName},
		Type:       s3SecretType, Data: data,
	}
	key := client.ObjectKeyFromObject(secret)
	found := &corev1.Secret{}
	err := c.Get(ctx, key, found)
	if apierrors.IsNotFound(err) {
		if err := secretwrite.Create(ctx, c, secret); err != nil {
			return fmt.Errorf("failed to create Secret %s of the workload cluster: %w", key, err)
		}
		return nil
	}
	if err != nil {
		return fmt.Errorf("failed to read Secret %s of the workload cluster: %w", key, err)
	}
	if equality.Semantic.DeepEqual(found.Data, data) {
		return nil
	}
	found.Data = data
	if err := secretwrite.Update(ctx, c, found); err != nil {
		return fmt.Errorf("failed to update Secret %s of the workload cluster: %w", key, err)
	}
	return nil
}
