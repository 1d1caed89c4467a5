// Package storage opens the bucket or the disk on which a control plane keeps its snapshots.
package storage

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/input/text"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/snapshot/disk"
)

// field is the field of a control plane with the bucket.
const field = "serverConfig.etcd.backupConfig.s3"

// sessionToken is the only optional key of the referenced Secrets.
const sessionToken = "aws_session_token"

// ErrNoBucket means that the control plane has no bucket for snapshots.
var ErrNoBucket = errors.New("the control plane has no bucket for snapshots: set spec." + field)

// Storage reads the settings of buckets.
type Storage struct {
	// Reader reads Secrets without a cache.
	Reader client.Reader
	// CrossNamespaceReferences are the other namespaces in which specs may reference Secrets.
	CrossNamespaceReferences crossnamespace.Allowed
	// CloudRole restricts the buckets that are opened without a credential Secret.
	CloudRole CloudRole
	// OpenDisk opens the disk of a single server. Nil means that there are only buckets.
	OpenDisk func(context.Context, *controlplanev1.RKE2ControlPlane) (*disk.Disk, error)
}

// Open returns the bucket of a control plane. Open sends no request to the bucket. No
// error contains a secret. The error wraps ErrCloudRole if the bucket needs the manager's
// cloud role and may not use the role.
func (s Storage) Open(ctx context.Context, cp *controlplanev1.RKE2ControlPlane) (*bucket.Bucket, error) {
	config := desired.ServerConfig(cp, cp.Spec.ServerConfig)
	if config.Etcd.BackupConfig.S3 == nil {
		return nil, ErrNoBucket
	}
	settings, err := s.Settings(ctx, cp.Namespace, config.Etcd.BackupConfig.S3)
	if err != nil {
		return nil, err
	}
	setting := func(key string) string { return string(settings[key]) }
	if setting("etcd-s3-access-key") == "" {
		if err := s.CloudRole.check(cp.Namespace, config.Etcd.BackupConfig.S3); err != nil {
			return nil, err
		}
	}
	return bucket.New(bucket.Settings{
		Endpoint: setting("etcd-s3-endpoint"), Region: setting("etcd-s3-region"), Bucket: setting("etcd-s3-bucket"), Folder: setting("etcd-s3-folder"),
		EndpointCA: settings["etcd-s3-endpoint-ca"], SkipSSLVerify: setting("etcd-s3-skip-ssl-verify") == "true",
		AccessKey: setting("etcd-s3-access-key"), SecretKey: setting("etcd-s3-secret-key"), SessionToken: setting("etcd-s3-session-token"),
		BucketLookup: setting("etcd-s3-bucket-lookup-type"), Insecure: setting("etcd-s3-insecure") == "true", Proxy: setting("etcd-s3-proxy"),
	})
}

// Settings returns the settings of a bucket with the keys of RKE2's config.yaml. The
// result is secret.
func (s Storage) Settings(ctx context.Context, namespace string, s3 *controlplanev1.EtcdS3) (map[string][]byte, error) {
	skip := !ptr.Deref(s3.EnforceSSLVerify, true)
	data := map[string][]byte{"etcd-s3-skip-ssl-verify": []byte(strconv.FormatBool(skip))}
	for key, value := range map[string]string{
		"etcd-s3-endpoint": address.InURL(s3.Endpoint), "etcd-s3-bucket": s3.Bucket, "etcd-s3-region": s3.Region, "etcd-s3-folder": s3.Folder,
		"etcd-s3-bucket-lookup-type": s3.BucketLookupType, "etcd-s3-proxy": s3.Proxy,
	} {
		if value != "" {
			data[key] = []byte(value)
		}
	}
	if s3.Insecure {
		data["etcd-s3-insecure"] = []byte("true")
	}
	credentials, err := s.referenced(ctx, namespace, s3.S3CredentialSecret, map[string]string{
		"aws_access_key_id": "etcd-s3-access-key", "aws_secret_access_key": "etcd-s3-secret-key", sessionToken: "etcd-s3-session-token",
	})
	if err != nil {
		return nil, fmt.Errorf("%s.s3CredentialSecret: %w", field, err)
	}
	for key, value := range credentials {
		data[key] = []byte(text.Line(value))
	}
	ca, err := s.referenced(ctx, namespace, s3.EndpointCASecret, map[string]string{"ca.pem": "etcd-s3-endpoint-ca"})
	if err != nil {
		return nil, fmt.Errorf("%s.endpointCAsecret: %w", field, err)
	}
	for key, value := range ca {
		data[key] = text.Certificates(value)
	}
	return data, nil
}

// referenced returns values of a Secret that the spec references, under new keys.
// Without a reference, the result is empty.
func (s Storage) referenced(ctx context.Context, namespace string, ref *corev1.ObjectReference, names map[string]string) (map[string][]byte, error) {
	if ref == nil {
		return nil, nil
	}
	namespace, allowed := s.CrossNamespaceReferences.Resolve(namespace, ref.Namespace)
	key := client.ObjectKey{Namespace: namespace, Name: ref.Name}
	if !allowed {
		return nil, fmt.Errorf("read Secret %s: references to other namespaces are not allowed: copy the Secret, or %s", key, s.CrossNamespaceReferences.Remedy(namespace))
	}
	secret := &corev1.Secret{}
	if err := s.Reader.Get(ctx, key, secret); err != nil {
		return nil, fmt.Errorf("failed to read Secret %s: %w", key, err)
	}
	out := map[string][]byte{}
	for from, to := range names {
		if text.Line(secret.Data[from]) != "" {
			out[to] = secret.Data[from]
		} else if from != sessionToken {
			return nil, fmt.Errorf("read Secret %s: the key %q is missing or empty", key, from)
		}
	}
	return out, nil
}
