package v1beta2

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// RKE2ControlPlaneTemplateSpec holds the template.
type RKE2ControlPlaneTemplateSpec struct {
	// template is the template of the control plane of each Cluster.
	// +required
	Template RKE2ControlPlaneTemplateResource `json:"template"`
}

// RKE2ControlPlaneTemplateResource is the metadata and spec of an RKE2ControlPlane that is created from the template.
type RKE2ControlPlaneTemplateResource struct {
	// metadata holds the labels and annotations of the created control planes.
	// +optional
	ObjectMeta clusterv1.ObjectMeta `json:"metadata,omitempty,omitzero"`

	// spec is the spec of the created control planes.
	// +required
	Spec RKE2ControlPlaneTemplateResourceSpec `json:"spec"`
}

// RKE2ControlPlaneTemplateResourceSpec is RKE2ControlPlaneSpec without replicas and version. The topology of the
// Cluster sets both.
type RKE2ControlPlaneTemplateResourceSpec struct {
	bootstrapv1.RKE2ConfigSpec `json:",inline"`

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
	// external-only-ips.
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

// RKE2ControlPlaneTemplate is a template for RKE2ControlPlanes, used by ClusterClasses.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=rke2controlplanetemplates,scope=Namespaced,categories=cluster-api,shortName=rke2ct
// +kubebuilder:storageversion
// +kubebuilder:metadata:labels={"cluster.x-k8s.io/v1beta1=v1beta1","cluster.x-k8s.io/v1beta2=v1beta2"}
// +kubebuilder:metadata:labels="cluster.x-k8s.io/provider=control-plane-rke2"
// +kubebuilder:printcolumn:name="ClusterClass",type="string",JSONPath=`.metadata.ownerReferences[?(@.kind=="ClusterClass")].name`,description="ClusterClass that owns the template"
// +kubebuilder:printcolumn:name="Age",type="date",JSONPath=".metadata.creationTimestamp",description="Time since creation"
type RKE2ControlPlaneTemplate struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec holds the template.
	// +required
	Spec RKE2ControlPlaneTemplateSpec `json:"spec"`
}

// RKE2ControlPlaneTemplateList is a list of RKE2ControlPlaneTemplates.
//
// +kubebuilder:object:root=true
type RKE2ControlPlaneTemplateList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	// items are the RKE2ControlPlaneTemplates of the list.
	Items []RKE2ControlPlaneTemplate `json:"items"`
}
