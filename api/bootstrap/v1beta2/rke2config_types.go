package v1beta2

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// RKE2ConfigSpec describes the files, commands and settings with which a machine becomes an RKE2 node. RKE2Config and
// RKE2ConfigTemplate use RKE2ConfigSpec, and the spec of the control plane inlines it.
type RKE2ConfigSpec struct {
	// files are files that are written to the machine before RKE2 is installed, after the files of the provider.
	// +optional
	Files []File `json:"files,omitempty"`

	// preRKE2Commands are the lines of a shell script that runs before RKE2 is installed.
	// +optional
	PreRKE2Commands []string `json:"preRKE2Commands,omitempty"`

	// postRKE2Commands continue the script of preRKE2Commands after the RKE2 service has started.
	// +optional
	PostRKE2Commands []string `json:"postRKE2Commands,omitempty"`

	// stopOnCommandFailure ends the bootstrap if a command of preRKE2Commands or postRKE2Commands fails, as "set -e" at
	// the start of both lists does. By default, the failure is reported on the Node and the bootstrap continues.
	// +optional
	StopOnCommandFailure bool `json:"stopOnCommandFailure,omitempty"`

	// privateRegistriesConfig is the content of /etc/rancher/rke2/registries.yaml: mirrors, credentials and TLS
	// settings of the image registries.
	// +optional
	PrivateRegistriesConfig Registry `json:"privateRegistriesConfig,omitempty,omitzero"`

	// agentConfig holds the settings of every node, server or agent.
	// +optional
	AgentConfig RKE2AgentConfig `json:"agentConfig,omitempty,omitzero"`

	// gzipUserData compresses the bootstrap data with gzip. Use gzipUserData if the infrastructure limits the size of
	// user data and the machine decompresses user data. Defaults to false.
	// +optional
	GzipUserData *bool `json:"gzipUserData,omitempty"`
}

// RKE2ConfigStatus is the observed state of an RKE2Config.
type RKE2ConfigStatus struct {
	// conditions describe the current state of the config. Known types: Ready, DataSecretAvailable,
	// CertificatesAvailable, BootstrapSucceeded, Paused.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// initialization reports to Cluster API whether the bootstrap data exist.
	// +optional
	Initialization RKE2ConfigInitializationStatus `json:"initialization,omitempty,omitzero"`

	// dataSecretName is the name of the Secret, in the namespace of the config, that holds the bootstrap data.
	// +optional
	DataSecretName *string `json:"dataSecretName,omitempty"`

	// observedGeneration is the generation of the spec that this status was computed from.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
}

// RKE2ConfigInitializationStatus is the part of the status that Cluster API waits for before a machine is created.
// +kubebuilder:validation:MinProperties=1
type RKE2ConfigInitializationStatus struct {
	// dataSecretCreated is true once the Secret named by status.dataSecretName exists.
	// +optional
	DataSecretCreated *bool `json:"dataSecretCreated,omitempty"`
}

// RKE2Config describes how one machine becomes an RKE2 node. Drover generates the bootstrap data (cloud-config or
// Ignition) from the RKE2Config, and the infrastructure provider passes the data to the machine.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=rke2configs,scope=Namespaced,categories=cluster-api
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:metadata:labels={"cluster.x-k8s.io/v1beta1=v1beta1","cluster.x-k8s.io/v1beta2=v1beta2"}
// +kubebuilder:metadata:labels="cluster.x-k8s.io/provider=bootstrap-rke2"
// +kubebuilder:printcolumn:name="Cluster",type="string",JSONPath=".metadata.labels['cluster\\.x-k8s\\.io/cluster-name']",description="Cluster"
// +kubebuilder:printcolumn:name="Data secret created",type="boolean",JSONPath=".status.initialization.dataSecretCreated",description="Whether the bootstrap data exist"
// +kubebuilder:printcolumn:name="Age",type="date",JSONPath=".metadata.creationTimestamp",description="Time since creation"
type RKE2Config struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec is the desired configuration of the machine.
	// +optional
	Spec RKE2ConfigSpec `json:"spec,omitempty,omitzero"`

	// status is the observed state of the RKE2Config.
	// +optional
	Status RKE2ConfigStatus `json:"status,omitempty,omitzero"`
}

// GetConditions returns the conditions, for Cluster API's condition helpers.
func (c *RKE2Config) GetConditions() []metav1.Condition {
	return c.Status.Conditions
}

// SetConditions replaces the conditions, for Cluster API's condition helpers.
func (c *RKE2Config) SetConditions(conditions []metav1.Condition) {
	c.Status.Conditions = conditions
}

// RKE2ConfigList is a list of RKE2Configs.
//
// +kubebuilder:object:root=true
type RKE2ConfigList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	// items are the RKE2Configs of the list.
	Items []RKE2Config `json:"items"`
}
