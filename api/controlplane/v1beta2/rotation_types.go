package v1beta2

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// RotationSubject is what a rotation replaces.
// +kubebuilder:validation:Enum=Certificates;EncryptionKeys;Token
type RotationSubject string

const (
	// RotateCertificates replaces the certificates and their keys on servers and workers. The CAs stay.
	RotateCertificates RotationSubject = "Certificates"
	// RotateEncryptionKeys replaces the key that encrypts Secrets, and encrypts all Secrets again.
	RotateEncryptionKeys RotationSubject = "EncryptionKeys"
	// RotateToken replaces the join token of servers, which also opens snapshots.
	RotateToken RotationSubject = "Token"
)

// RKE2RotationSpec names a Cluster and what to rotate.
type RKE2RotationSpec struct {
	// clusterName is the name of a Cluster in the namespace of the RKE2Rotation.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="clusterName can't change: create another RKE2Rotation"
	ClusterName string `json:"clusterName"`

	// what is Certificates, EncryptionKeys or Token.
	// +required
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="what can't change: create another RKE2Rotation"
	What RotationSubject `json:"what"`

	// acceptOutage confirms a short downtime of the API of a control plane with several servers. Drover needs the
	// confirmation for keys of the provider secretbox, and for a restart that the other servers can't cover. The
	// condition Completed describes the downtime before it happens.
	// +optional
	AcceptOutage bool `json:"acceptOutage,omitempty"`

	// skipSnapshot starts the rotation without a snapshot. If not set, a snapshot comes first if the control plane has a bucket.
	// +optional
	SkipSnapshot bool `json:"skipSnapshot,omitempty"`

	// followWindows lets the rotation start and restart nodes only during spec.rollout.windows of the control plane. The
	// restarts of servers after a new token or a new key of the provider secretbox are finished after the end of a window.
	// +optional
	FollowWindows bool `json:"followWindows,omitempty"`
}

// RKE2RotationStatus is the observed state of a rotation.
type RKE2RotationStatus struct {
	// conditions contains Completed. While Completed is not true, conditions also contains Reconciling or Stalled.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// step is Pending, Prepare, Call, Restart or Workers. The step is empty after the end.
	// +optional
	Step string `json:"step,omitempty"`

	// round is the number of the current round, from 1. In each round, all servers restart once.
	// +optional
	Round int32 `json:"round,omitempty"`

	// rounds is the number of rounds.
	// +optional
	Rounds int32 `json:"rounds,omitempty"`

	// snapshot is the name of the RKE2Snapshot from before the rotation.
	// +optional
	Snapshot string `json:"snapshot,omitempty"`
}

// RotationCompletedCondition is true when all nodes use the new certificates, key or token. While the condition is not
// true, the object also has Reconciling or Stalled with the same reason. Stalled is for Refused, Superseded and a
// started rotation whose record is lost.
//   - True, [RotationCompletedReason]
//   - False, [WaitingForClusterReason]
//   - False, [RotationPendingReason]
//   - False, [RotationInProgressReason]
//   - False, [RotationRefusedReason]
//   - False, [RotationSupersededReason]
const RotationCompletedCondition = "Completed"

// Reasons of an RKE2Rotation's condition Completed. WaitingForClusterReason is a further one.
const (
	// RotationCompletedReason means that the rotation has ended. The message names the Nodes that were left out.
	RotationCompletedReason = "Completed"
	// RotationPendingReason means that nothing was rotated yet. Delete the RKE2Rotation to cancel the rotation.
	RotationPendingReason = "Pending"
	// RotationInProgressReason means that the rotation can't be canceled any more.
	RotationInProgressReason = "InProgress"
	// RotationRefusedReason means that the rotation will never start. The message contains the cause. The reason is final.
	RotationRefusedReason = "Refused"
	// RotationSupersededReason means that a restore has replaced the rotation after its start. The reason is final.
	RotationSupersededReason = "Superseded"
)

// Annotations of rotations.
const (
	// RotationAnnotation contains the name of the RKE2Rotation that has started last, that has requested the snapshot,
	// or that restarts the worker.
	//
	// Set by Drover on: control plane, RKE2Snapshot, Machine of a worker.
	RotationAnnotation = "rke2.controlplane.cluster.x-k8s.io/rotation"

	// FormerTokensAnnotation lists the hashes of the last 32 tokens that rotations have replaced. No new machine gets
	// such a token.
	//
	// Set by Drover on: control plane.
	FormerTokensAnnotation = "rke2.controlplane.cluster.x-k8s.io/former-tokens"

	// RotatedAnnotation identifies the last round of a rotation for which RKE2 has restarted.
	//
	// Set by Drover on: Machine of a server, Node of a worker.
	RotatedAnnotation = "rke2.controlplane.cluster.x-k8s.io/rotated"

	// SkipRotationAnnotation, with any value, has the effect of skip-restart, also without a Machine. See docs/workers.md.
	//
	// Set by you on: Node of a worker.
	SkipRotationAnnotation = "rke2.controlplane.cluster.x-k8s.io/skip-rotation"

	// CertificatesRenewedAtAnnotation contains when Drover last renewed the certificates of the node in place (RFC
	// 3339), by the clock of the management cluster's API server.
	//
	// Set by Drover on: Machine.
	CertificatesRenewedAtAnnotation = "rke2.controlplane.cluster.x-k8s.io/certificates-renewed-at"
)

// RKE2Rotation rotates the certificates, the encryption keys or the token of a running cluster. RKE2 restarts on one
// node at a time, and no Machine is replaced.
//
// A rotation happens once for each name. To rotate again, create an RKE2Rotation with another name.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=rke2rotations,scope=Namespaced,categories=cluster-api
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:metadata:labels="cluster.x-k8s.io/v1beta2=v1beta2"
// +kubebuilder:metadata:labels="cluster.x-k8s.io/provider=control-plane-rke2"
// +kubebuilder:printcolumn:name="Cluster",type="string",JSONPath=".spec.clusterName",description="Cluster"
// +kubebuilder:printcolumn:name="What",type="string",JSONPath=".spec.what",description="What is rotated"
// +kubebuilder:printcolumn:name="State",type="string",JSONPath=`.status.conditions[?(@.type=="Completed")].reason`,description="How far the rotation is"
// +kubebuilder:printcolumn:name="Message",type="string",JSONPath=`.status.conditions[?(@.type=="Completed")].message`,description="What the rotation does or waits for"
// +kubebuilder:printcolumn:name="Age",type="date",JSONPath=".metadata.creationTimestamp",description="Time since creation"
type RKE2Rotation struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec names the Cluster and what to rotate.
	// +required
	Spec RKE2RotationSpec `json:"spec,omitempty,omitzero"`

	// status is the observed state of the rotation.
	// +optional
	// +kubebuilder:default={conditions:{{type:"Reconciling",status:"True",reason:"WaitingForController",message:"Drover has not observed the rotation yet",lastTransitionTime:"1970-01-01T00:00:00Z"}}}
	Status RKE2RotationStatus `json:"status,omitempty,omitzero"`
}

// GetConditions returns the conditions, for Cluster API's condition helpers.
func (r *RKE2Rotation) GetConditions() []metav1.Condition {
	return r.Status.Conditions
}

// SetConditions replaces the conditions, for Cluster API's condition helpers.
func (r *RKE2Rotation) SetConditions(conditions []metav1.Condition) {
	r.Status.Conditions = conditions
}

// RKE2RotationList is a list of RKE2Rotations.
//
// +kubebuilder:object:root=true
type RKE2RotationList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	// items are the RKE2Rotations of the list.
	Items []RKE2Rotation `json:"items"`
}
