package v1beta1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1beta1 "sigs.k8s.io/cluster-api/api/core/v1beta1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// RKE2ControlPlaneStatus is the observed state of a control plane, according to the Cluster API contract v1beta1.
type RKE2ControlPlaneStatus struct {
	// ready is true while at least one server is ready.
	// +optional
	Ready bool `json:"ready,omitempty"`

	// initialized is true once the API server of the first server has responded. The corresponding field of v1beta2 is
	// initialization.controlPlaneInitialized.
	// +optional
	Initialized bool `json:"initialized,omitempty"`

	// dataSecretName has no effect. The field exists for stored objects that contain it.
	// +optional
	DataSecretName *string `json:"dataSecretName,omitempty"`

	// failureReason is the reason of a permanent failure. Drover reports failures as conditions and never sets
	// failureReason.
	// +optional
	FailureReason string `json:"failureReason,omitempty"`

	// failureMessage describes the failure named by failureReason.
	// +optional
	FailureMessage string `json:"failureMessage,omitempty"`

	// observedGeneration is the generation of the spec that this status was computed from.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// conditions describe the current state of the control plane. They correspond to the conditions of v1beta2, under
	// the older names.
	// +optional
	Conditions clusterv1beta1.Conditions `json:"conditions,omitempty"`

	// replicas is the number of Machines, including those being deleted.
	// +optional
	Replicas int32 `json:"replicas,omitempty"`

	// version is the lowest RKE2 release among the servers.
	// +optional
	Version *string `json:"version,omitempty"`

	// readyReplicas is the number of Machines whose Ready condition is true.
	// +optional
	ReadyReplicas int32 `json:"readyReplicas,omitempty"`

	// updatedReplicas is the number of Machines that match the spec. The corresponding field of v1beta2 is
	// upToDateReplicas.
	// +optional
	UpdatedReplicas int32 `json:"updatedReplicas,omitempty"`

	// unavailableReplicas is the number of Machines that are not available: replicas minus availableReplicas of
	// v1beta2.
	// +optional
	UnavailableReplicas int32 `json:"unavailableReplicas,omitempty"`

	// availableServerIPs are the addresses that nodes can join through, according to registrationMethod.
	// +optional
	AvailableServerIPs []string `json:"availableServerIPs,omitempty"`

	// lastRemediation is the most recent replacement of an unhealthy server.
	// +optional
	LastRemediation *controlplanev1.LastRemediationStatus `json:"lastRemediation,omitempty"`

	// rollout lists the servers that are to be replaced, and the reasons. If not set, all servers are up-to-date.
	// +optional
	Rollout *controlplanev1.RolloutStatus `json:"rollout,omitempty"`

	// pdbOverrides are the drains that have ended while a PodDisruptionBudget protected pods. They stay until the next
	// rollout begins.
	// +optional
	PDBOverrides *controlplanev1.PDBOverridesStatus `json:"pdbOverrides,omitempty"`

	// fromBackup is true while the objects come from a backup of the management cluster, and Drover has yet to confirm
	// that they describe the cluster.
	// +optional
	FromBackup bool `json:"fromBackup,omitempty"`

	// rolloutsUnlimited is true while the manager has no limit of concurrent rollouts. The annotation rollout-place then only
	// marks a rollout whose health is not confirmed yet.
	// +optional
	RolloutsUnlimited bool `json:"rolloutsUnlimited,omitempty"`

	// fleet is the group of control planes that share waves and rollout slots: the value of the Namespace's label that
	// --fleet-label names, or namespace/NAME for a Namespace without the label. If not set, the manager has one fleet.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=73
	Fleet string `json:"fleet,omitempty"`

	// wave is set while the manager rolls out in waves.
	// +optional
	Wave *controlplanev1.WaveStatus `json:"wave,omitempty"`

	// verdict reports whether the control plane is settled, progresses, waits as planned or needs an operator. The verdict
	// is about the spec of observedGeneration, and is not updated during a pause.
	// +optional
	Verdict *controlplanev1.Verdict `json:"verdict,omitempty"`

	// waits are the reasons why the control plane does not change further now, the most important reason first. Either
	// Drover waits for other objects, or an action has failed and is retried. If not set, Drover waits for nothing. The
	// list contains at most 32 waits. The conditions contain all waits.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Waits []controlplanev1.Wait `json:"waits,omitempty"`

	// newestSnapshot is the newest snapshot of this cluster in the bucket. If not set, Drover has found none, or the
	// control plane has no bucket.
	// +optional
	NewestSnapshot *controlplanev1.NewestSnapshotStatus `json:"newestSnapshot,omitempty"`

	// etcd is the membership of etcd. If not set, the cluster has an external datastore, or no server has started.
	// +optional
	Etcd *controlplanev1.EtcdStatus `json:"etcd,omitempty"`

	// certificatesExpireAt is when the first certificate of a server's API server expires. If not set, the time is unknown.
	// +optional
	CertificatesExpireAt metav1.Time `json:"certificatesExpireAt,omitempty,omitzero"`

	// workers counts the workers, and names the groups that lag behind the servers. If not set, the cluster has no workers.
	// +optional
	Workers *controlplanev1.WorkersStatus `json:"workers,omitempty"`

	// workerCertificates reports when the certificates of the workers expire. If not set, the cluster has no worker that
	// Drover watches.
	// +optional
	WorkerCertificates *controlplanev1.WorkerCertificatesStatus `json:"workerCertificates,omitempty"`

	// v1beta2 holds the fields of the v1beta2 status that have a different type in v1beta1.
	// +optional
	V1Beta2 *RKE2ControlPlaneV1Beta2Status `json:"v1beta2,omitempty"`
}

// RKE2ControlPlaneV1Beta2Status holds the fields of the v1beta2 status that have a different type in v1beta1.
type RKE2ControlPlaneV1Beta2Status struct {
	// conditions are status.conditions of v1beta2.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// readyReplicas is the number of Machines whose Ready condition is true.
	// +optional
	ReadyReplicas *int32 `json:"readyReplicas,omitempty"`

	// availableReplicas is the number of Machines whose Available condition is true.
	// +optional
	AvailableReplicas *int32 `json:"availableReplicas,omitempty"`

	// upToDateReplicas is the number of Machines whose UpToDate condition is true.
	// +optional
	UpToDateReplicas *int32 `json:"upToDateReplicas,omitempty"`
}
