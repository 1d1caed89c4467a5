package v1beta2

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// RegistrationMethod selects the address that nodes join through.
// +kubebuilder:validation:Enum=internal-first;internal-only-ips;external-only-ips;address;control-plane-endpoint;""
type RegistrationMethod string

const (
	// RegistrationInternalFirst selects the internal addresses of the servers, or the external addresses of a server
	// without internal addresses.
	RegistrationInternalFirst RegistrationMethod = "internal-first"
	// RegistrationInternalOnlyIPs selects the internal addresses of the servers.
	RegistrationInternalOnlyIPs RegistrationMethod = "internal-only-ips"
	// RegistrationExternalOnlyIPs selects the external addresses of the servers.
	RegistrationExternalOnlyIPs RegistrationMethod = "external-only-ips"
	// RegistrationAddress selects spec.registrationAddress.
	RegistrationAddress RegistrationMethod = "address"
	// RegistrationControlPlaneEndpoint selects the endpoint of the Cluster. It is the default.
	RegistrationControlPlaneEndpoint RegistrationMethod = "control-plane-endpoint"
)

// RolloutSpec configures when and how servers are replaced or changed. Fields that KubeadmControlPlane also has use its
// names.
type RolloutSpec struct {
	// before configures conditions under which servers are replaced early.
	// +optional
	Before RolloutBefore `json:"before,omitempty,omitzero"`

	// after is a time, for example "2026-03-09T09:00:00Z". Once the time has passed, Drover replaces all servers that
	// were created before that time.
	// +optional
	After metav1.Time `json:"after,omitempty,omitzero"`

	// rebootAfter is a time, for example "2026-03-09T09:00:00Z". Once the time has passed, Drover reboots each host that
	// has booted before that time: one after the other, servers first and then workers, each after a drain. No Machine
	// is replaced for a reboot, whatever inPlace.mode is. A Machine that was created after the time reboots only if its
	// host has booted before, as a host that is installed again over SSH has.
	// +optional
	RebootAfter metav1.Time `json:"rebootAfter,omitempty,omitzero"`

	// snapshotBefore requests an RKE2Snapshot before servers are replaced: before each Rollout, or only before an upgrade
	// to another MinorVersion. The first server is replaced when the snapshot is in the bucket
	// (serverConfig.etcd.backupConfig.s3). Without a bucket, a single server that is changed in place gets the snapshot
	// on its host. Failed servers are replaced without a snapshot. If not set, Drover takes no snapshots.
	// +optional
	SnapshotBefore SnapshotBefore `json:"snapshotBefore,omitempty"`

	// strategy is KubeadmControlPlane's name for rolloutStrategy. Use either name: different values in both are
	// refused.
	// +optional
	Strategy *RolloutStrategy `json:"strategy,omitempty"`

	// inPlace configures changes of running servers without a replacement.
	// +optional
	InPlace InPlaceSpec `json:"inPlace,omitempty,omitzero"`

	// windows are up to 16 maintenance windows, which may overlap. While no window is open, a rollout restarts no
	// server and begins no replacement. Downloads and repairs do not wait. If not set, null or [] (with a warning), a
	// rollout may run at any time. An empty item is refused. A change of the windows replaces no server.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Windows []MaintenanceWindow `json:"windows,omitempty"`

	// healthChecks are up to 16 checks that must pass before the first server of a rollout, between two servers, and at
	// the end. Repairs, reverts, scaling, restores, rotations and workers do not wait for the checks. A change of the
	// checks replaces no server.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	HealthChecks []HealthCheck `json:"healthChecks,omitempty"`

	// healthCheckTimeoutSeconds is how long a rollout waits for health, in addition to the minimum time of health, before
	// the control plane needs an operator. The rollout continues if the health returns later. Defaults to 300.
	// +optional
	// +kubebuilder:validation:Minimum=10
	// +kubebuilder:validation:Maximum=86400
	HealthCheckTimeoutSeconds *int32 `json:"healthCheckTimeoutSeconds,omitempty"`

	// minHealthySeconds is how long the servers and the healthChecks must be healthy before a rollout releases its
	// rollout slot. Defaults to 60. The time begins again if the manager restarts, or a container of a server's static
	// pod or of a checked object.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=86400
	MinHealthySeconds *int32 `json:"minHealthySeconds,omitempty"`

	// minHealthySecondsBetweenServers is the same time between two servers of a rollout. Defaults to minHealthySeconds if
	// there are healthChecks, or if a container of an up-to-date server has restarted 3 times, and otherwise to 0.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=86400
	MinHealthySecondsBetweenServers *int32 `json:"minHealthySecondsBetweenServers,omitempty"`

	// hold, if true, holds the rollout: Drover begins no replacement and no change in place of an outdated server.
	// Repairs and scaling continue. The annotation hold-rollout holds the rollout, too, also if hold is false.
	// +optional
	Hold *bool `json:"hold,omitempty"`

	// order is a 32-bit integer or "unlimited". Under a limit of concurrent rollouts, control planes with a lower number
	// get a rollout slot first. With waves, the number is the wave. With "unlimited", neither applies. The annotation
	// rollout-order overrides the field. Defaults to 0.
	// +optional
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= -2147483648 && self <= 2147483647 : self == 'unlimited'",message="order must be a 32-bit integer without quotes, or unlimited"
	Order *intstr.IntOrString `json:"order,omitempty"`

	// revertWindowSeconds is how long after a rollout a revert needs no rollout slot, wave or health check. Defaults to
	// 86400.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=31536000
	RevertWindowSeconds *int32 `json:"revertWindowSeconds,omitempty"`
}

// RevertWindow returns revertWindowSeconds or its default.
func (s RolloutSpec) RevertWindow() time.Duration {
	return secondsOr(s.RevertWindowSeconds, 24*time.Hour)
}

// SnapshotBefore is the kind of rollout that requires a snapshot.
// +kubebuilder:validation:Enum=Rollout;MinorVersion
type SnapshotBefore string

const (
	// SnapshotBeforeRollout requires a snapshot before each rollout.
	SnapshotBeforeRollout SnapshotBefore = "Rollout"
	// SnapshotBeforeMinorVersion requires a snapshot before an upgrade to another minor version.
	SnapshotBeforeMinorVersion SnapshotBefore = "MinorVersion"
)

// RolloutBefore configures conditions under which servers are replaced early.
type RolloutBefore struct {
	// certificatesExpiryDays is a number of days. If the certificate of a server's API server expires within this
	// number of days, Drover replaces the server. If inPlace.mode is Prefer or Require, Drover renews the certificates in
	// place instead, and also restarts RKE2 on each worker whose certificates expire within this number of days. If not
	// set, Drover does none of that. RKE2 renews certificates only when RKE2 starts.
	// +optional
	// +kubebuilder:validation:Minimum=7
	CertificatesExpiryDays *int32 `json:"certificatesExpiryDays,omitempty"`
}

// RolloutStrategyType is the type of a rollout strategy.
type RolloutStrategyType string

// RollingUpdateStrategyType replaces the servers one after the other. It is the default and the only supported type.
const RollingUpdateStrategyType RolloutStrategyType = "RollingUpdate"

// RolloutStrategy configures how servers are replaced if the spec changes.
type RolloutStrategy struct {
	// type is the type of the rollout. Defaults to RollingUpdate, the only supported type. With any other type, Drover
	// never replaces servers because of a changed spec.
	// +optional
	Type RolloutStrategyType `json:"type,omitempty"`

	// rollingUpdate holds the settings of the type RollingUpdate.
	// +optional
	RollingUpdate *RollingUpdate `json:"rollingUpdate,omitempty"`
}

// RollingUpdate holds the settings of a rolling update.
type RollingUpdate struct {
	// maxSurge is the number of servers above replicas during a rollout. With 1 (the default), Drover creates a
	// replacement before a server is deleted. With 0, Drover deletes a server first. Any other value is treated as 1,
	// because an etcd cluster grows by one member at a time. With 0, the only server of a control plane is never
	// replaced, because all data would be lost.
	// +optional
	MaxSurge *intstr.IntOrString `json:"maxSurge,omitempty"`
}

// RemediationStrategy limits the replacement of unhealthy servers.
type RemediationStrategy struct {
	// maxRetry is how many times in a row Drover replaces a replacement that becomes unhealthy, too. If not set, there
	// is no limit. With 0, a replacement is never replaced.
	// +optional
	MaxRetry *int32 `json:"maxRetry,omitempty"`

	// retryPeriod is the time between two consecutive replacements, for example "20m". Defaults to 0.
	// +optional
	RetryPeriod metav1.Duration `json:"retryPeriod,omitempty,omitzero"`

	// minHealthyPeriod is the time after the deletion of an unhealthy server after which a failure of its replacement
	// begins the count for maxRetry again. Defaults to 1h.
	// +optional
	MinHealthyPeriod *metav1.Duration `json:"minHealthyPeriod,omitempty"`
}

// RemediationSpec limits the replacement of unhealthy servers. The limits do not apply if you delete a Machine
// yourself. status.lastRemediation shows the latest replacement.
type RemediationSpec struct {
	// maxRetry is how many times in a row Drover replaces a replacement that becomes unhealthy, too. If not set, there
	// is no limit. With 0, a replacement is never replaced.
	// +optional
	// +kubebuilder:validation:Minimum=0
	MaxRetry *int32 `json:"maxRetry,omitempty"`

	// retryPeriodSeconds is the time between two consecutive replacements, in seconds. Defaults to 0.
	// +optional
	// +kubebuilder:validation:Minimum=0
	RetryPeriodSeconds *int32 `json:"retryPeriodSeconds,omitempty"`

	// minHealthyPeriodSeconds is the time after the deletion of an unhealthy server after which a failure of its
	// replacement begins the count for maxRetry again. Defaults to 3600.
	// +optional
	// +kubebuilder:validation:Minimum=0
	MinHealthyPeriodSeconds *int32 `json:"minHealthyPeriodSeconds,omitempty"`

	// unreachableSeconds is how long a server may be unreachable before Drover replaces the server without a request
	// from a MachineHealthCheck, in seconds. A server is unreachable while its kubelet does not report to the workload
	// cluster and its etcd member does not respond, or is no longer at the address that its peers dial. If not set,
	// Drover never replaces a server only because the server is unreachable. At least 600.
	// +optional
	// +kubebuilder:validation:Minimum=600
	UnreachableSeconds *int32 `json:"unreachableSeconds,omitempty"`
}
