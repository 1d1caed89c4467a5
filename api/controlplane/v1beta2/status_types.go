package v1beta2

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// RKE2ControlPlaneStatus is the observed state of a control plane. Every field can be derived again from the cluster,
// because a move between management clusters does not preserve the status.
type RKE2ControlPlaneStatus struct {
	// conditions describe the current state of the control plane. docs/reference/conditions.md lists the types and
	// reasons.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// initialization reports to Cluster API whether the control plane can serve requests.
	// +optional
	Initialization RKE2ControlPlaneInitializationStatus `json:"initialization,omitempty,omitzero"`

	// selector is the label selector of the servers' Machines in text form. The scale subresource uses selector.
	// +optional
	Selector string `json:"selector,omitempty"`

	// replicas is the number of Machines, including those being deleted.
	// +optional
	Replicas *int32 `json:"replicas,omitempty"`

	// readyReplicas is the number of Machines whose Ready condition is true.
	// +optional
	ReadyReplicas *int32 `json:"readyReplicas,omitempty"`

	// availableReplicas is the number of Machines whose Available condition is true.
	// +optional
	AvailableReplicas *int32 `json:"availableReplicas,omitempty"`

	// upToDateReplicas is the number of Machines whose UpToDate condition is true.
	// +optional
	UpToDateReplicas *int32 `json:"upToDateReplicas,omitempty"`

	// version is the lowest RKE2 release of the servers. versions lists all releases.
	// +optional
	Version string `json:"version,omitempty"`

	// versions are the RKE2 releases of the servers with the number of servers for each release, lowest release first.
	// +optional
	// +listType=map
	// +listMapKey=version
	// +kubebuilder:validation:MaxItems=100
	Versions []clusterv1.StatusVersion `json:"versions,omitempty"`

	// availableServerIPs are the addresses that nodes can join through, according to registrationMethod.
	// +optional
	AvailableServerIPs []string `json:"availableServerIPs,omitempty"`

	// lastRemediation is the most recent replacement of an unhealthy server.
	// +optional
	LastRemediation *LastRemediationStatus `json:"lastRemediation,omitempty"`

	// rollout lists the outdated servers with the reasons, what holds the rollout, and when time alone makes the next
	// server outdated. If not set, all servers are up-to-date, and no such time is known.
	// +optional
	Rollout *RolloutStatus `json:"rollout,omitempty"`

	// pdbOverrides are the drains that have ended while a PodDisruptionBudget protected pods. They stay until the next
	// rollout begins.
	// +optional
	PDBOverrides *PDBOverridesStatus `json:"pdbOverrides,omitempty"`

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
	Wave *WaveStatus `json:"wave,omitempty"`

	// verdict reports whether the control plane is settled, progresses, waits as planned or needs an operator. The verdict
	// is about the spec of observedGeneration, and is not updated during a pause.
	// +optional
	Verdict *Verdict `json:"verdict,omitempty"`

	// waits are the reasons why the control plane does not change further now, the most important reason first. Either
	// Drover waits for other objects, or an action has failed and is retried. If not set, Drover waits for nothing. The
	// list contains at most 32 waits. The conditions contain all waits.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Waits []Wait `json:"waits,omitempty"`

	// newestSnapshot is the newest snapshot of this cluster in the bucket. If not set, Drover has found none, or the
	// control plane has no bucket.
	// +optional
	NewestSnapshot *NewestSnapshotStatus `json:"newestSnapshot,omitempty"`

	// etcd is the membership of etcd. If not set, the cluster has an external datastore, or no server has started.
	// +optional
	Etcd *EtcdStatus `json:"etcd,omitempty"`

	// certificatesExpireAt is when the first certificate of a server's API server expires. If not set, the time is unknown.
	// +optional
	CertificatesExpireAt metav1.Time `json:"certificatesExpireAt,omitempty,omitzero"`

	// workers counts the workers, and names the groups that lag behind the servers. If not set, the cluster has no workers.
	// +optional
	Workers *WorkersStatus `json:"workers,omitempty"`

	// workerCertificates reports when the certificates of the workers expire. If not set, the cluster has no worker that
	// Drover watches.
	// +optional
	WorkerCertificates *WorkerCertificatesStatus `json:"workerCertificates,omitempty"`

	// observedGeneration is the generation of the spec that this status was computed from.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
}

// RKE2ControlPlaneInitializationStatus is the part of the status that Cluster API waits for.
// +kubebuilder:validation:MinProperties=1
type RKE2ControlPlaneInitializationStatus struct {
	// controlPlaneInitialized is true once the API server of the first server has responded. The value never becomes
	// false again.
	// +optional
	ControlPlaneInitialized *bool `json:"controlPlaneInitialized,omitempty"`
}

// LastRemediationStatus records one replacement of an unhealthy server. The annotations RemediationInProgressAnnotation
// and RemediationForAnnotation contain the same record as JSON.
type LastRemediationStatus struct {
	// machine is the name of the Machine that was replaced.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Machine string `json:"machine"`

	// timestamp is when the Machine was deleted.
	// +required
	Timestamp metav1.Time `json:"timestamp"`

	// retryCount is the number of consecutive replacements before this replacement: 0 for the first.
	// +required
	RetryCount int `json:"retryCount"`
}

// NewestSnapshotStatus identifies the newest snapshot in the bucket, or on the host of a single server without a bucket.
type NewestSnapshotStatus struct {
	// file is the name of the file in the bucket.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	File string `json:"file"`

	// takenAt is the time in the name of the file.
	// +required
	TakenAt metav1.Time `json:"takenAt"`

	// onHost is true if the file is on the disk of the only server, and is lost with that disk.
	// +optional
	OnHost bool `json:"onHost,omitempty"`
}

// RolloutStatus lists the servers that are to be replaced or changed in place, and the reasons.
type RolloutStatus struct {
	// pending are up to 100 servers that are outdated and not yet being replaced, in the expected order of their
	// rollout.
	// +optional
	// +listType=map
	// +listMapKey=machine
	// +kubebuilder:validation:MaxItems=100
	Pending []PendingReplacement `json:"pending,omitempty"`

	// held are the reasons why no server is replaced or changed although the control plane is healthy, one sentence
	// each. The conditions contain all other reasons.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	Held []string `json:"held,omitempty"`

	// nextTime is when the next server that is up-to-date now becomes outdated, because of rollout.after or because a
	// certificate expires.
	// +optional
	NextTime metav1.Time `json:"nextTime,omitempty,omitzero"`
}

// PendingReplacement is a server that is outdated.
type PendingReplacement struct {
	// machine is the name of the server's Machine.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Machine string `json:"machine"`

	// reasons are the differences between the server and the spec.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Reasons []string `json:"reasons,omitempty"`

	// obstacles are the differences that can't be changed in place. Only set if rollout.inPlace.mode is Prefer or Require.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Obstacles []string `json:"obstacles,omitempty"`
}
