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

	// backupConfig configures etcd snapshots, the backups of the cluster.
	// +optional
	BackupConfig EtcdBackupConfig `json:"backupConfig,omitempty,omitzero"`

	// customConfig configures arguments, environment variables, mounts and image of etcd.
	// +optional
	CustomConfig *bootstrapv1.ComponentConfig `json:"customConfig,omitempty"`
}

// EtcdBackupConfig configures etcd snapshots.
type EtcdBackupConfig struct {
	// disableAutomaticSnapshots disables scheduled snapshots (etcd-disable-snapshots). Defaults to false.
	// +optional
	DisableAutomaticSnapshots *bool `json:"disableAutomaticSnapshots,omitempty"`

	// snapshotName begins the file names, after the prefix of the cluster (etcd-snapshot-name). Defaults to
	// etcd-snapshot. retention counts and deletes all files that begin with this name, also earlier ones.
	// +optional
	SnapshotName string `json:"snapshotName,omitempty"`

	// scheduleCron is when each server takes a snapshot, in cron format (etcd-snapshot-schedule-cron). Defaults to
	// every 12 hours. The time zone is that of the host, unless you name one: "CRON_TZ=Europe/Berlin 0 4 * * *".
	// +optional
	ScheduleCron string `json:"scheduleCron,omitempty"`

	// retention is the number of snapshots to keep on each server, as a string (etcd-snapshot-retention). Defaults to
	// "5". "0" keeps all. The bucket keeps the same number for all servers together, but at least 5
	// (etcd-s3-retention). RKE2 before 1.31.12, 1.32.8, 1.33.4 and 1.34.0 also applies 1 to 4 to the bucket.
	// +optional
	Retention string `json:"retention,omitempty"`

	// directory is the directory for snapshots on the servers, which Drover creates (etcd-snapshot-dir). Defaults to
	// server/db/snapshots in RKE2's data directory.
	// +optional
	Directory string `json:"directory,omitempty"`

	// s3 configures the S3 bucket that snapshots are copied to (etcd-s3).
	// +optional
	S3 *EtcdS3 `json:"s3,omitempty"`
}

// BucketRetention returns the value of etcd-s3-retention, empty for RKE2's default of five. The bucket contains the
// snapshots of all servers, so a lower number would leave no earlier ones. 0 keeps all snapshots.
func (c *EtcdBackupConfig) BucketRetention() string {
	if n, err := strconv.Atoi(c.Retention); err != nil || (n >= 1 && n <= 5) {
		return ""
	}
	return c.Retention
}

// EtcdS3 configures the S3 bucket that snapshots are copied to.
type EtcdS3 struct {
	// endpoint is the host and port of the S3 service, without https:// (etcd-s3-endpoint).
	// +required
	Endpoint string `json:"endpoint"`

	// endpointCAsecret references a Secret with the key ca.pem, the private CA of the S3 service (etcd-s3-endpoint-ca).
	// Defaults to the public CAs.
	// +optional
	EndpointCASecret *corev1.ObjectReference `json:"endpointCAsecret,omitempty"`

	// enforceSslVerify verifies the certificate of the S3 service (etcd-s3-skip-ssl-verify). Defaults to true, and to
	// false in a cluster that CAPRKE2 created.
	// +optional
	EnforceSSLVerify *bool `json:"enforceSslVerify,omitempty"`

	// s3CredentialSecret references a Secret with the keys aws_access_key_id and aws_secret_access_key, and optionally
	// aws_session_token (etcd-s3-access-key, etcd-s3-secret-key, etcd-s3-session-token). If not set, the servers and
	// the manager use their cloud roles. RKE2 before 1.30.10, 1.31.6, 1.32.2 and 1.33.0 ignores the session token, so
	// uploads fail: Drover warns, and creates no restored server.
	// +optional
	S3CredentialSecret *corev1.ObjectReference `json:"s3CredentialSecret,omitempty"`

	// bucket is the name of the bucket (etcd-s3-bucket).
	// +optional
	Bucket string `json:"bucket,omitempty"`

	// region is the region of the bucket (etcd-s3-region). Defaults to us-east-1.
	// +optional
	Region string `json:"region,omitempty"`

	// folder is the folder of this cluster in the bucket (etcd-s3-folder). Defaults to the root of the bucket.
	// +optional
	Folder string `json:"folder,omitempty"`

	// bucketLookupType is path for ENDPOINT/BUCKET, dns for BUCKET.ENDPOINT, or auto, which is the default
	// (etcd-s3-bucket-lookup-type). RKE2 before 1.30.13, 1.31.9, 1.32.5 and 1.33.1 always uses auto: admission warns,
	// and with dns Drover creates no restored server.
	// +optional
	// +kubebuilder:validation:Enum=auto;dns;path
	BucketLookupType string `json:"bucketLookupType,omitempty"`

	// insecure uses plain HTTP instead of HTTPS. Snapshots are then not encrypted on the network (etcd-s3-insecure).
	// Defaults to false.
	// +optional
	Insecure bool `json:"insecure,omitempty"`

	// proxy is the URL of the proxy through which the servers and the manager reach the S3 service, or none
	// (etcd-s3-proxy). Defaults to HTTPS_PROXY or HTTP_PROXY of the process. A password in the URL is visible to all
	// readers of this object.
	// +optional
	// +kubebuilder:validation:MaxLength=2048
	Proxy string `json:"proxy,omitempty"`
}
