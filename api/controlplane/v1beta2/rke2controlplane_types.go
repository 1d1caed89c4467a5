package v1beta2

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// RKE2ControlPlaneSpec is the desired state of a control plane: the number of servers, their version and their
// configuration. The fields of RKE2ConfigSpec are inlined and apply to the RKE2Config of every server.
//
// Validation rules that involve several fields accept an object that was stored with the same violation, so that the
// other fields can still change.
//
// +kubebuilder:validation:XValidation:rule="has(self.machineTemplate) && has(self.machineTemplate.spec) && has(self.machineTemplate.spec.infrastructureRef)",message="machineTemplate.spec.infrastructureRef is required: set the apiGroup, kind and name of the infrastructure machine template of the servers"
// +kubebuilder:validation:XValidation:rule=`self.?version.orValue("") != "" || (oldSelf.hasValue() && oldSelf.?version.orValue("") == "")`,message="version is required: set the RKE2 release of the servers, for example v1.36.3+rke2r1",fieldPath=".version",reason=FieldValueRequired,optionalOldSelf=true
// +kubebuilder:validation:XValidation:rule=`self.?registrationMethod.orValue("") != "address" || self.?registrationAddress.orValue("") != "" || (oldSelf.?registrationMethod.orValue("") == "address" && oldSelf.?registrationAddress.orValue("") == "")`,message="registrationAddress is required if registrationMethod is address: set the host name or address that nodes join through",fieldPath=".registrationAddress",reason=FieldValueRequired,optionalOldSelf=true
// +kubebuilder:validation:XValidation:rule="!has(self.serverConfig) || !has(self.serverConfig.cniMultusEnable) || !self.serverConfig.cniMultusEnable || (has(self.serverConfig.cni) && size(self.serverConfig.cni) > 0)",message="cniMultusEnable requires cni, because Multus only adds networks to another CNI: set serverConfig.cni",fieldPath=".serverConfig.cni"
type RKE2ControlPlaneSpec struct {
	bootstrapv1.RKE2ConfigSpec `json:",inline"`

	// replicas is the number of servers. Defaults to 1. Use an odd number. An additional server that makes the number
	// even does not increase the number of failures that the cluster tolerates.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 1",message="replicas must be at least 1: a control plane without servers loses all data; to remove the control plane, delete the Cluster"
	Replicas *int32 `json:"replicas,omitempty"`

	// version is the RKE2 release of the servers, for example v1.36.3+rke2r1. version is required. Only upgrades are
	// allowed, one minor version at a time.
	// +optional
	// +kubebuilder:validation:XValidation:rule="size(self) == 0 || self.matches('v[0-9]+[.][0-9]+[.][0-9]+(-[0-9A-Za-z.-]+)?[+]rke2r[0-9]+')",message="version must be an RKE2 release, vX.Y.Z+rke2rN (for example v1.36.3+rke2r1) or a pre-release, vX.Y.Z-rcN+rke2rN: see https://github.com/rancher/rke2/releases"
	Version string `json:"version,omitempty"`

	// machineTemplate is the template of the servers' Machines.
	// +optional
	MachineTemplate RKE2ControlPlaneMachineTemplate `json:"machineTemplate,omitempty,omitzero"`

	// serverConfig holds the settings that apply to servers only.
	// +optional
	ServerConfig RKE2ServerConfig `json:"serverConfig,omitempty,omitzero"`

	// manifestsConfigMapReference references a ConfigMap with manifests. Each key becomes a file in the manifests
	// directory of the servers, and RKE2 applies the files to the cluster. The namespace defaults to the namespace of
	// the control plane.
	// +optional
	ManifestsConfigMapReference corev1.ObjectReference `json:"manifestsConfigMapReference,omitempty,omitzero"`

	// registrationMethod selects the address that nodes join through (port 9345): control-plane-endpoint (the default),
	// address (registrationAddress), or the address of a server with internal-first, internal-only-ips or
	// external-only-ips. A change applies to new nodes, and replaces no running server.
	// +optional
	RegistrationMethod RegistrationMethod `json:"registrationMethod,omitempty"`

	// registrationAddress is the host name or IP address that nodes join through if registrationMethod is address.
	// Brackets around an IPv6 address are optional.
	// +optional
	RegistrationAddress string `json:"registrationAddress,omitempty"`

	// rolloutStrategy configures how servers are replaced if the spec changes. Defaults to a rolling update with
	// maxSurge 1. This is CAPRKE2's name for rollout.strategy.
	// +optional
	RolloutStrategy *RolloutStrategy `json:"rolloutStrategy,omitempty"`

	// remediationStrategy limits the replacement of servers that a MachineHealthCheck marked as unhealthy. This is
	// CAPRKE2's name for remediation.
	// +optional
	RemediationStrategy *RemediationStrategy `json:"remediationStrategy,omitempty"`

	// rollout configures when and how servers are replaced or changed in place.
	// +optional
	Rollout RolloutSpec `json:"rollout,omitempty,omitzero"`

	// remediation limits the replacement of unhealthy servers, with the field names of KubeadmControlPlane. Use either
	// remediation or remediationStrategy: different values in both are refused.
	// +optional
	Remediation RemediationSpec `json:"remediation,omitempty,omitzero"`
}

// RKE2ControlPlane manages the RKE2 servers of a cluster.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=rke2controlplanes,scope=Namespaced,categories=cluster-api
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:subresource:scale:specpath=.spec.replicas,statuspath=.status.replicas,selectorpath=.status.selector
// +kubebuilder:metadata:labels={"cluster.x-k8s.io/v1beta1=v1beta1","cluster.x-k8s.io/v1beta2=v1beta2"}
// +kubebuilder:metadata:labels="cluster.x-k8s.io/provider=control-plane-rke2"
// +kubebuilder:printcolumn:name="Cluster",type="string",JSONPath=".metadata.labels['cluster\\.x-k8s\\.io/cluster-name']",description="Cluster"
// +kubebuilder:printcolumn:name="Available",type="string",JSONPath=`.status.conditions[?(@.type=="Available")].status`,description="Whether the control plane can serve requests and etcd has quorum"
// +kubebuilder:printcolumn:name="Desired",type="integer",JSONPath=".spec.replicas",description="Desired number of servers"
// +kubebuilder:printcolumn:name="Current",type="integer",JSONPath=".status.replicas",description="Number of servers"
// +kubebuilder:printcolumn:name="Ready",type="integer",JSONPath=".status.readyReplicas",description="Number of servers with a ready Machine"
// +kubebuilder:printcolumn:name="Up-to-date",type="integer",JSONPath=".status.upToDateReplicas",description="Number of servers that match the spec"
// +kubebuilder:printcolumn:name="Age",type="date",JSONPath=".metadata.creationTimestamp",description="Time since creation"
// +kubebuilder:printcolumn:name="Version",type="string",JSONPath=".spec.version",description="Desired RKE2 release"
// +kubebuilder:printcolumn:name="Initialized",type="boolean",JSONPath=".status.initialization.controlPlaneInitialized",description="Whether the API server of the first server has responded",priority=10
// +kubebuilder:printcolumn:name="Paused",type="string",JSONPath=`.status.conditions[?(@.type=="Paused")].status`,description="Whether reconciliation is paused",priority=10
// +kubebuilder:printcolumn:name="Waits for",type="string",JSONPath=".status.waits[0].rule",description="The rule that keeps the control plane from changing further now",priority=10
type RKE2ControlPlane struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec is the desired state of the control plane.
	// +optional
	Spec RKE2ControlPlaneSpec `json:"spec,omitempty,omitzero"`

	// status is the observed state of the control plane.
	// +optional
	// +kubebuilder:default={conditions:{{type:"Reconciling",status:"True",reason:"WaitingForController",message:"Drover has not observed the control plane yet",lastTransitionTime:"1970-01-01T00:00:00Z"}}}
	Status RKE2ControlPlaneStatus `json:"status,omitempty,omitzero"`
}

// GetConditions returns the conditions, for Cluster API's condition helpers.
func (c *RKE2ControlPlane) GetConditions() []metav1.Condition {
	return c.Status.Conditions
}

// SetConditions replaces the conditions, for Cluster API's condition helpers.
func (c *RKE2ControlPlane) SetConditions(conditions []metav1.Condition) {
	c.Status.Conditions = conditions
}

// RKE2ControlPlaneList is a list of RKE2ControlPlanes.
//
// +kubebuilder:object:root=true
type RKE2ControlPlaneList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	// items are the RKE2ControlPlanes of the list.
	Items []RKE2ControlPlane `json:"items"`
}
