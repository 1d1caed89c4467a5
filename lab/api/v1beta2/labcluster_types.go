package v1beta2

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// ClusterFinalizer keeps a LabCluster until its load balancer is gone.
const ClusterFinalizer = "labcluster.infrastructure.cluster.x-k8s.io"

// LoadBalancerReadyCondition is true while the load balancer listens, or a virtual address is reserved.
const LoadBalancerReadyCondition = "LoadBalancerReady"

// DefaultLoadBalancerPorts are the default ports of a load balancer: the Kubernetes API and RKE2's registration port.
var DefaultLoadBalancerPorts = []int32{6443, 9345}

// LabClusterSpec describes the infrastructure of a cluster besides machines.
type LabClusterSpec struct {
	// controlPlaneEndpoint is the address of the load balancer. The lab chooses and sets it.
	// +optional
	ControlPlaneEndpoint clusterv1.APIEndpoint `json:"controlPlaneEndpoint,omitempty,omitzero"`

	// loadBalancer describes the load balancer in front of the servers.
	// +optional
	LoadBalancer LoadBalancer `json:"loadBalancer,omitempty,omitzero"`

	// failureDomains are the names of the zones over which machines can be spread.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=100
	FailureDomains []clusterv1.FailureDomain `json:"failureDomains,omitempty"`
}

// LoadBalancer describes a TCP load balancer. A change takes effect only for a new load balancer.
type LoadBalancer struct {
	// ports are the ports that the load balancer forwards to the same ports of the servers. The first port is the port
	// of the control-plane endpoint. Defaults to 6443 and 9345.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:Minimum=1
	// +kubebuilder:validation:items:Maximum=65535
	Ports []int32 `json:"ports,omitempty"`

	// healthCheckPort is the port of the servers whose health check applies to all ports. By default each port has its
	// own check. RKE2 serves port 9345 before a server has joined. With a check of port 6443, the load balancer never
	// sends a server's request to join back to the same server.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	HealthCheckPort int32 `json:"healthCheckPort,omitempty"`

	// dropDeletedMachines removes a server as soon as its Machine has a deletion timestamp, also the last server. Open
	// connections end at once.
	// +optional
	DropDeletedMachines bool `json:"dropDeletedMachines,omitempty"`

	// checkOnlyPort makes the health check a TCP connection without a request. The load balancer then also ignores the
	// label node.kubernetes.io/exclude-from-external-load-balancers.
	// +optional
	CheckOnlyPort bool `json:"checkOnlyPort,omitempty"`

	// virtualAddress replaces the load balancer by a reserved address that no interface has. A program on the machines,
	// such as kube-vip, must take the address. Of the other fields, only the first port has an effect.
	// +optional
	VirtualAddress bool `json:"virtualAddress,omitempty"`
}

// LabClusterStatus is the observed state of a LabCluster.
// +kubebuilder:validation:MinProperties=1
type LabClusterStatus struct {
	// conditions of the cluster's infrastructure.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// initialization reports whether the infrastructure was provisioned once.
	// +optional
	Initialization LabClusterInitialization `json:"initialization,omitempty,omitzero"`

	// failureDomains repeats the failure domains of the spec, for Cluster API.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=100
	FailureDomains []clusterv1.FailureDomain `json:"failureDomains,omitempty"`
}

// LabClusterInitialization reports the progress of the first provisioning.
// +kubebuilder:validation:MinProperties=1
type LabClusterInitialization struct {
	// provisioned is true once the load balancer listens. Machines are created afterwards.
	// +optional
	Provisioned *bool `json:"provisioned,omitempty"`
}

// LabCluster is the infrastructure of one cluster: an address with a load balancer.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=labclusters,scope=Namespaced,categories=cluster-api
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:metadata:labels="cluster.x-k8s.io/v1beta2=v1beta2"
// +kubebuilder:metadata:labels="cluster.x-k8s.io/provider=infrastructure-lab"
// +kubebuilder:printcolumn:name="Cluster",type="string",JSONPath=".metadata.labels['cluster\\.x-k8s\\.io/cluster-name']"
// +kubebuilder:printcolumn:name="Endpoint",type="string",JSONPath=".spec.controlPlaneEndpoint.host"
// +kubebuilder:printcolumn:name="Provisioned",type="boolean",JSONPath=".status.initialization.provisioned"
// +kubebuilder:printcolumn:name="Age",type="date",JSONPath=".metadata.creationTimestamp"
type LabCluster struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object's metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty,omitzero"`
	// spec is the desired state.
	// +optional
	Spec LabClusterSpec `json:"spec,omitempty,omitzero"`
	// status is the observed state.
	// +optional
	Status LabClusterStatus `json:"status,omitempty,omitzero"`
}

// GetConditions returns the conditions of the object.
func (c *LabCluster) GetConditions() []metav1.Condition { return c.Status.Conditions }

// SetConditions replaces the conditions of the object.
func (c *LabCluster) SetConditions(conditions []metav1.Condition) { c.Status.Conditions = conditions }

// LabClusterList is a list of LabClusters.
//
// +kubebuilder:object:root=true
type LabClusterList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []LabCluster `json:"items"`
}

// LabClusterTemplateSpec holds the template of a ClusterClass.
type LabClusterTemplateSpec struct {
	// template is the template of each LabCluster.
	// +required
	Template LabClusterTemplateResource `json:"template,omitempty,omitzero"`
}

// LabClusterTemplateResource is the metadata and spec of a LabCluster that is created from a template.
type LabClusterTemplateResource struct {
	// metadata holds labels and annotations of the LabCluster.
	// +optional
	ObjectMeta clusterv1.ObjectMeta `json:"metadata,omitempty,omitzero"`
	// spec is the spec of the LabCluster.
	// +optional
	Spec LabClusterSpec `json:"spec,omitempty,omitzero"`
}

// LabClusterTemplate is a template for LabClusters, for use in a ClusterClass.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=labclustertemplates,scope=Namespaced,categories=cluster-api
// +kubebuilder:storageversion
// +kubebuilder:metadata:labels="cluster.x-k8s.io/v1beta2=v1beta2"
// +kubebuilder:metadata:labels="cluster.x-k8s.io/provider=infrastructure-lab"
type LabClusterTemplate struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object's metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty,omitzero"`
	// spec is the desired state.
	// +optional
	Spec LabClusterTemplateSpec `json:"spec,omitempty,omitzero"`
}

// LabClusterTemplateList is a list of LabClusterTemplates.
//
// +kubebuilder:object:root=true
type LabClusterTemplateList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []LabClusterTemplate `json:"items"`
}
