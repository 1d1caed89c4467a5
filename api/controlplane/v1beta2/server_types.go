package v1beta2

import (
	corev1 "k8s.io/api/core/v1"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// CNI is a network plugin that is packaged with RKE2.
// +kubebuilder:validation:Enum=none;calico;canal;cilium;flannel
type CNI string

const (
	// None installs no network plugin. Install a network plugin yourself.
	None CNI = "none"
	// Calico installs Calico.
	Calico CNI = "calico"
	// Canal installs Canal.
	Canal CNI = "canal"
	// Cilium installs Cilium.
	Cilium CNI = "cilium"
	// Flannel installs Flannel.
	Flannel CNI = "flannel"
)

// DisabledKubernetesComponent is a Kubernetes component that can be disabled.
// +kubebuilder:validation:Enum=scheduler;kubeProxy;cloudController
type DisabledKubernetesComponent string

const (
	// DisableScheduler disables kube-scheduler (disable-scheduler).
	DisableScheduler DisabledKubernetesComponent = "scheduler"
	// DisableKubeProxy disables kube-proxy (disable-kube-proxy).
	DisableKubeProxy DisabledKubernetesComponent = "kubeProxy"
	// DisableCloudController disables the cloud controller manager (disable-cloud-controller).
	DisableCloudController DisabledKubernetesComponent = "cloudController"
)

// DisabledPluginComponent is a packaged chart that can be disabled.
// +kubebuilder:validation:Enum=rke2-coredns;rke2-ingress-nginx;rke2-metrics-server;rke2-snapshot-controller;rke2-snapshot-controller-crd;rke2-snapshot-validation-webhook;rke2-traefik;rke2-traefik-crd;rke2-runtimeclasses;rke2-security-responder;rancher-vsphere-cpi;rancher-vsphere-csi;harvester-cloud-provider;harvester-csi-driver;rke2-ovirt-csi-driver;rke2-gateway-api-crd
type DisabledPluginComponent string

// IngressController is an ingress controller that is packaged with RKE2.
// +kubebuilder:validation:Enum=none;traefik;ingress-nginx
type IngressController string

// SecretsEncryptionProvider is an encryption scheme for Secrets in etcd.
// +kubebuilder:validation:Enum=aescbc;secretbox
type SecretsEncryptionProvider string

// RKE2ServerConfig holds the settings that apply to servers only. Most fields map to a key of
// /etc/rancher/rke2/config.yaml, which is given in parentheses.
type RKE2ServerConfig struct {
	// auditPolicySecret references a Secret with the key audit-policy.yaml, the audit policy of the API server
	// (audit-policy-file).
	// +optional
	AuditPolicySecret *corev1.ObjectReference `json:"auditPolicySecret,omitempty"`

	// bindAddress is the address that the server listens on (bind-address).
	// +optional
	BindAddress string `json:"bindAddress,omitempty"`

	// advertiseAddress is the address of the API server that is advertised to the cluster (advertise-address).
	// +optional
	AdvertiseAddress string `json:"advertiseAddress,omitempty"`

	// tlsSan are additional host names and addresses in the server's certificate (tls-san). Drover always adds the
	// endpoint of the Cluster.
	// +optional
	TLSSan []string `json:"tlsSan,omitempty"`

	// serviceNodePortRange is the port range of NodePort services (service-node-port-range).
	// +optional
	ServiceNodePortRange string `json:"serviceNodePortRange,omitempty"`

	// clusterDNS is the address of the cluster's DNS service (cluster-dns).
	// +optional
	ClusterDNS string `json:"clusterDNS,omitempty"`

	// clusterDomain is the DNS domain of the cluster (cluster-domain). All servers need the same value.
	// +optional
	ClusterDomain string `json:"clusterDomain,omitempty"`

	// disableComponents are the components of RKE2 to disable.
	// +optional
	DisableComponents DisableComponents `json:"disableComponents,omitempty,omitzero"`

	// cni is the network plugin (cni). Defaults to the default of RKE2.
	// +optional
	CNI CNI `json:"cni,omitempty"`

	// cniMultusEnable installs Multus in addition to cni.
	// +optional
	CNIMultusEnable bool `json:"cniMultusEnable,omitempty"`

	// ingressController are the ingress controllers to install (ingress-controller). The first ingress controller is
	// the default.
	// +optional
	IngressController []IngressController `json:"ingressController,omitempty"`

	// pauseImage is the image of the pause container (pause-image).
	// +optional
	PauseImage string `json:"pauseImage,omitempty"`

	// etcd configures etcd and its snapshots.
	// +optional
	Etcd EtcdConfig `json:"etcd,omitempty,omitzero"`

	// secretsEncryption configures the encryption of Secrets in etcd.
	// +optional
	SecretsEncryption *SecretsEncryption `json:"secretsEncryption,omitempty"`

	// kubeAPIServer configures arguments, environment variables, mounts and image of kube-apiserver.
	// +optional
	KubeAPIServer *bootstrapv1.ComponentConfig `json:"kubeAPIServer,omitempty"`

	// kubeControllerManager configures arguments, environment variables, mounts and image of kube-controller-manager.
	// +optional
	KubeControllerManager *bootstrapv1.ComponentConfig `json:"kubeControllerManager,omitempty"`

	// kubeScheduler configures arguments, environment variables, mounts and image of kube-scheduler.
	// +optional
	KubeScheduler *bootstrapv1.ComponentConfig `json:"kubeScheduler,omitempty"`

	// cloudControllerManager configures arguments, environment variables, mounts and image of the cloud controller
	// manager.
	// +optional
	CloudControllerManager *bootstrapv1.ComponentConfig `json:"cloudControllerManager,omitempty"`

	// cloudProviderName is the name of the cloud provider (cloud-provider-name).
	// +optional
	CloudProviderName string `json:"cloudProviderName,omitempty"`

	// cloudProviderConfigMap references a ConfigMap with the key cloud-config, the configuration of the cloud provider
	// (cloud-provider-config).
	// +optional
	CloudProviderConfigMap *corev1.ObjectReference `json:"cloudProviderConfigMap,omitempty"`

	// supervisorMetrics exposes RKE2's own metrics on the supervisor port (supervisor-metrics).
	// +optional
	SupervisorMetrics bool `json:"supervisorMetrics,omitempty"`

	// embeddedRegistry enables the distributed image mirror between nodes (embedded-registry).
	// +optional
	EmbeddedRegistry bool `json:"embeddedRegistry,omitempty"`

	// externalDatastoreSecret references a Secret with the key endpoint, and optionally ca.pem, cert.pem and key.pem,
	// of a datastore that replaces embedded etcd (datastore-endpoint, datastore-cafile, datastore-certfile,
	// datastore-keyfile).
	// +optional
	ExternalDatastoreSecret *corev1.ObjectReference `json:"externalDatastoreSecret,omitempty"`
}

// DisableComponents lists the components of RKE2 to disable.
type DisableComponents struct {
	// kubernetesComponents are the Kubernetes components to disable.
	// +optional
	KubernetesComponents []DisabledKubernetesComponent `json:"kubernetesComponents,omitempty"`

	// pluginComponents are the packaged charts to disable (disable).
	// +optional
	PluginComponents []DisabledPluginComponent `json:"pluginComponents,omitempty"`
}

// SecretsEncryption configures the encryption of Secrets in etcd.
type SecretsEncryption struct {
	// provider is the encryption scheme (secrets-encryption-provider).
	// +optional
	Provider SecretsEncryptionProvider `json:"provider,omitempty"`

	// encryptionKeySecret references a Secret with the key encryptionKey, the encryption key. If not set, RKE2
	// generates a key.
	// +optional
	EncryptionKeySecret *corev1.ObjectReference `json:"encryptionKeySecret,omitempty"`
}
