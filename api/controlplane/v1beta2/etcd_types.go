package v1beta2

import (
	"strconv"

	corev1 "k8s.io/api/core/v1"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// EtcdConfig configures embedded etcd. The corresponding keys of RKE2's config.yaml are given in parentheses.
type EtcdConfig struct {
	// exposeMetrics makes etcd's metrics reachable from outside the node (etcd-expose-metrics).
	// +optional
	ExposeMetrics bool `json:"exposeMetrics,omitempty"`

	// backupConfig configures etcd snapshots.
	// +optional
	BackupConfig EtcdBackupConfig `json:"backupConfig,omitempty,omitzero"`

	// customConfig configures arguments, environment variables, mounts and image of etcd.
	// +optional
	CustomConfig *bootstrapv1.ComponentConfig `json:"customConfig,omitempty"`
}

// EtcdBackupConfig configures etcd snapshots.
type EtcdBackupConfig struct {
	// disableAutomaticSnapshots disables scheduled snapshots (etcd-disable-snapshots).
	// +optional
	DisableAutomaticSnapshots *bool `json:"disableAutomaticSnapshots,omitempty"`

	// snapshotName is the base name of snapshots (etcd-snapshot-name).
	// +optional
	SnapshotName string `json:"snapshotName,omitempty"`

	// scheduleCron is the schedule of snapshots in cron format (etcd-snapshot-schedule-cron).
	// +optional
	ScheduleCron string `json:"scheduleCron,omitempty"`

	// retention is the number of snapshots to keep on each server, as a string (etcd-snapshot-retention). A number above 5
	// also applies to the bucket, and so does 0, which keeps all snapshots (etcd-s3-retention).
	// +optional
	Retention string `json:"retention,omitempty"`

	// directory is the directory for snapshots on the machine (etcd-snapshot-dir).
	// +optional
	Directory string `json:"directory,omitempty"`

	// s3 configures the S3 bucket that snapshots are copied to (etcd-s3).
	// +optional
	S3 *EtcdS3 `json:"s3,omitempty"`
}

// BucketRetention returns the value of etcd-s3-retention, empty for RKE2's default of five. The bucket contains the
// snapshots of all servers, so a lower number would leave no earlier ones. 0 keeps all snapshots.
func (c *EtcdBackupConfig) BucketRetention() string {
	if n, err := strconv.Atoi(c.Retention); err != nil || n >= 1 && n <= 5 {
		return ""
	}
	return c.Retention
}

// EtcdS3 configures the S3 bucket that snapshots are copied to.
type EtcdS3 struct {
	// endpoint is the host and port of the S3 service (etcd-s3-endpoint).
	// +required
	Endpoint string `json:"endpoint"`

	// endpointCAsecret references a Secret with the key ca.pem, the certificate authority of the S3 service
	// (etcd-s3-endpoint-ca).
	// +optional
	EndpointCASecret *corev1.ObjectReference `json:"endpointCAsecret,omitempty"`

	// enforceSslVerify verifies the certificate of the S3 service. Defaults to true (etcd-s3-skip-ssl-verify).
	// +optional
	EnforceSSLVerify *bool `json:"enforceSslVerify,omitempty"`

	// s3CredentialSecret references a Secret with the keys aws_access_key_id and aws_secret_access_key, and
	// optionally aws_session_token (etcd-s3-access-key, etcd-s3-secret-key, etcd-s3-session-token). If not set, the
	// servers and the manager use their cloud roles.
	// +optional
	S3CredentialSecret *corev1.ObjectReference `json:"s3CredentialSecret,omitempty"`

	// bucket is the name of the bucket (etcd-s3-bucket).
	// +optional
	Bucket string `json:"bucket,omitempty"`

	// region is the region of the bucket (etcd-s3-region).
	// +optional
	Region string `json:"region,omitempty"`

	// folder is the folder in the bucket (etcd-s3-folder).
	// +optional
	Folder string `json:"folder,omitempty"`

	// bucketLookupType is how requests name the bucket: path for the path of the URL, dns for the host name, or auto,
	// which is the default (etcd-s3-bucket-lookup-type).
	// +optional
	// +kubebuilder:validation:Enum=auto;dns;path
	BucketLookupType string `json:"bucketLookupType,omitempty"`

	// insecure uses plain HTTP instead of HTTPS. Snapshots are then not encrypted on the network (etcd-s3-insecure).
	// +optional
	Insecure bool `json:"insecure,omitempty"`

	// proxy is the URL of the proxy through which the servers and the manager reach the S3 service, or none to ignore
	// their proxy variables (etcd-s3-proxy). Everyone who can read this object can read a password in the URL.
	// +optional
	// +kubebuilder:validation:MaxLength=2048
	Proxy string `json:"proxy,omitempty"`
}
