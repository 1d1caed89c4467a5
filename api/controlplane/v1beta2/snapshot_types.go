package v1beta2

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// SnapshotDeletionPolicy decides what happens to the file of a deleted RKE2Snapshot.
// +kubebuilder:validation:Enum=Retain;Delete
type SnapshotDeletionPolicy string

const (
	// SnapshotRetain keeps the file in the bucket. It is the default.
	SnapshotRetain SnapshotDeletionPolicy = "Retain"
	// SnapshotDelete deletes the file.
	SnapshotDelete SnapshotDeletionPolicy = "Delete"
)

// RKE2SnapshotSpec names the Cluster of a snapshot.
type RKE2SnapshotSpec struct {
	// clusterName is the name of a Cluster in the namespace of the RKE2Snapshot.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="clusterName can't change: create another RKE2Snapshot"
	ClusterName string `json:"clusterName"`

	// file is the name of an existing snapshot in the bucket of the control plane, or on the host of a single server
	// without a bucket. If not set, Drover takes a new snapshot and sets file.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="file can't change: create another RKE2Snapshot"
	File string `json:"file,omitempty"`

	// deletionPolicy decides what happens to the file if the RKE2Snapshot is deleted. Defaults to Retain.
	// +optional
	DeletionPolicy SnapshotDeletionPolicy `json:"deletionPolicy,omitempty"`
}

// RKE2SnapshotStatus is the observed state of a snapshot.
type RKE2SnapshotStatus struct {
	// conditions contains Available. While Available is not true, conditions also contains Reconciling or Stalled.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// file is the name of the file in the bucket.
	// +optional
	File string `json:"file,omitempty"`

	// onHost is true if the file is not in a bucket, but on the disk of the only server. The file is lost with that disk,
	// and with a replacement of the server.
	// +optional
	OnHost bool `json:"onHost,omitempty"`

	// takenAt is the time of the snapshot.
	// +optional
	TakenAt metav1.Time `json:"takenAt,omitempty,omitzero"`

	// sizeBytes is the size of the file.
	// +optional
	SizeBytes int64 `json:"sizeBytes,omitempty"`

	// nodeName is the Node of the server whose data the file contains.
	// +optional
	NodeName string `json:"nodeName,omitempty"`

	// tokenHash identifies the token that opens the snapshot. Drover keeps the token in the Secret
	// rke2-token-HASH.
	// +optional
	TokenHash string `json:"tokenHash,omitempty"`
}

// Condition types and reasons of an RKE2Snapshot.
const (
	// SnapshotAvailableCondition is true when the file is complete in the bucket. While the condition is not true, the
	// object also has Reconciling or Stalled with the same reason. Stalled is for FileMissing, InvalidName and
	// OtherCluster.
	//   - True, [SnapshotAvailableReason]
	//   - False, [QueuedReason]
	//   - False, [SnapshotPendingReason]
	//   - False, [SnapshotFileDamagedReason]
	//   - False, [SnapshotFileMissingReason]
	//   - False, [SnapshotInvalidNameReason]
	//   - False, [SnapshotOfOtherClusterReason]
	//   - False, [SnapshotDeletionFailedReason]
	SnapshotAvailableCondition = "Available"
	// SnapshotAvailableReason means that the file is in the bucket. To find out whether the file can be restored, use
	// an RKE2Restore with verifyOnly.
	SnapshotAvailableReason = "Available"
	// SnapshotPendingReason means that the snapshot is not complete, and the message contains the cause. Drover tries
	// again after a minute, or later if the data are large.
	SnapshotPendingReason = "Pending"
	// SnapshotFileMissingReason means that the bucket does not contain the file.
	SnapshotFileMissingReason = "FileMissing"
	// SnapshotFileDamagedReason means that the copy of the data was damaged and was not stored. Drover tries again. If
	// the reason stays, check the disks of the servers.
	SnapshotFileDamagedReason = "Damaged"
	// SnapshotInvalidNameReason means that spec.file leads out of the S3 folder of the control plane.
	SnapshotInvalidNameReason = "InvalidName"
	// SnapshotOfOtherClusterReason means that the file has the token of another cluster.
	SnapshotOfOtherClusterReason = "OtherCluster"
	// SnapshotDeletionFailedReason means that the file could not be deleted. Drover tries again.
	SnapshotDeletionFailedReason = "DeletionFailed"
)

// RKE2SnapshotFinalizer blocks the deletion of an RKE2Snapshot with deletionPolicy Delete until its file is deleted.
//
// Set by Drover on: RKE2Snapshot.
const RKE2SnapshotFinalizer = "rke2.controlplane.cluster.x-k8s.io/snapshot"

// ScheduledSnapshotLabel marks an RKE2Snapshot that Drover created for a file in the bucket. Drover deletes the
// RKE2Snapshot when the file no longer exists.
//
// Set by Drover on: RKE2Snapshot.
const ScheduledSnapshotLabel = "rke2.controlplane.cluster.x-k8s.io/scheduled"

// RolloutSnapshotLabel marks an RKE2Snapshot that Drover created before a rollout. Drover deletes those of all but the
// newest three rollouts. Remove the label to keep an RKE2Snapshot.
//
// Set by Drover on: RKE2Snapshot.
const RolloutSnapshotLabel = "rke2.controlplane.cluster.x-k8s.io/before-rollout"

// RolloutServersAnnotation contains the names of the servers' Machines when a snapshot before a rollout was requested,
// separated by commas. Two successive snapshots with a common server belong to the same rollout.
//
// Set by Drover on: RKE2Snapshot.
const RolloutServersAnnotation = "rke2.controlplane.cluster.x-k8s.io/servers"

// RKE2Snapshot is an etcd backup of a cluster. Create an RKE2Snapshot to take a snapshot. Drover creates an
// RKE2Snapshot for each snapshot that RKE2 takes on schedule. An RKE2Snapshot outlives its Cluster.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=rke2snapshots,scope=Namespaced,categories=cluster-api
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:selectablefield:JSONPath=.spec.clusterName
// +kubebuilder:metadata:labels="cluster.x-k8s.io/v1beta2=v1beta2"
// +kubebuilder:metadata:labels="cluster.x-k8s.io/provider=control-plane-rke2"
// +kubebuilder:metadata:labels="clusterctl.cluster.x-k8s.io/move-hierarchy="
// +kubebuilder:printcolumn:name="Cluster",type="string",JSONPath=".spec.clusterName",description="Cluster"
// +kubebuilder:printcolumn:name="Available",type="string",JSONPath=`.status.conditions[?(@.type=="Available")].status`,description="Whether the file is complete in the bucket"
// +kubebuilder:printcolumn:name="Taken",type="date",JSONPath=".status.takenAt",description="Time since the snapshot"
// +kubebuilder:printcolumn:name="Size",type="integer",JSONPath=".status.sizeBytes",description="Size in bytes"
// +kubebuilder:printcolumn:name="File",type="string",JSONPath=".status.file",description="Name of the file in the bucket"
// +kubebuilder:printcolumn:name="On host",type="boolean",JSONPath=".status.onHost",description="Whether the file is only on the disk of the server"
type RKE2Snapshot struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec names the Cluster.
	// +required
	Spec RKE2SnapshotSpec `json:"spec,omitempty,omitzero"`

	// status is the observed state of the snapshot.
	// +optional
	// +kubebuilder:default={conditions:{{type:"Reconciling",status:"True",reason:"WaitingForController",message:"Drover has not observed the snapshot yet",lastTransitionTime:"1970-01-01T00:00:00Z"}}}
	Status RKE2SnapshotStatus `json:"status,omitempty,omitzero"`
}

// GetConditions returns the conditions, for Cluster API's condition helpers.
func (s *RKE2Snapshot) GetConditions() []metav1.Condition {
	return s.Status.Conditions
}

// SetConditions replaces the conditions, for Cluster API's condition helpers.
func (s *RKE2Snapshot) SetConditions(conditions []metav1.Condition) {
	s.Status.Conditions = conditions
}

// RKE2SnapshotList is a list of RKE2Snapshots.
//
// +kubebuilder:object:root=true
type RKE2SnapshotList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	// items are the RKE2Snapshots of the list.
	Items []RKE2Snapshot `json:"items"`
}
