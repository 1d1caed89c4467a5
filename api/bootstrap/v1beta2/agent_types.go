package v1beta2

import (
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

// Format is the format of the bootstrap data.
// +kubebuilder:validation:Enum=cloud-config;ignition
type Format string

const (
	// CloudConfig is a YAML document for cloud-init. It is the default.
	CloudConfig Format = "cloud-config"
	// Ignition is a JSON document for Ignition.
	Ignition Format = "ignition"
)

// CISProfile is a hardening profile that RKE2 validates a node against.
// +kubebuilder:validation:Enum=cis;cis-1.23;cis-1.5;cis-1.6;etcd
type CISProfile string

const (
	// CIS is the profile for Kubernetes 1.25 and later.
	CIS CISProfile = "cis"
	// CIS123 is the previous name of the profile "cis".
	CIS123 CISProfile = "cis-1.23"
	// CIS15 is a profile for Kubernetes before 1.25.
	CIS15 CISProfile = "cis-1.5"
	// CIS16 is a profile for Kubernetes before 1.25.
	CIS16 CISProfile = "cis-1.6"
	// EtcdProfile runs etcd as the user etcd, without the other settings of the profile "cis".
	EtcdProfile CISProfile = "etcd"
)

// RKE2AgentConfig holds the settings of every RKE2 node. Most fields map to a key of /etc/rancher/rke2/config.yaml,
// which is given in parentheses.
// +kubebuilder:validation:XValidation:rule="!has(self.resolvConf) || !has(self.resolvConfPath)",message="only one of resolvConf or resolvConfPath may be set"
type RKE2AgentConfig struct {
	// dataDir is the directory in which RKE2 stores its state (data-dir). Defaults to /var/lib/rancher/rke2.
	// +optional
	DataDir string `json:"dataDir,omitempty"`

	// nodeLabels are the labels that RKE2 registers the node with, each as key=value (node-label).
	// +optional
	NodeLabels []string `json:"nodeLabels,omitempty"`

	// nodeAnnotations are the annotations of the Node object. On servers, Drover keeps the annotations in sync with
	// this field. On workers, the annotations are set once, at the first boot.
	// +optional
	NodeAnnotations map[string]string `json:"nodeAnnotations,omitempty"`

	// nodeTaints are the taints that RKE2 registers the node with, each as key=value:effect (node-taint).
	// +optional
	NodeTaints []string `json:"nodeTaints,omitempty"`

	// nodeName is the name of the Node (node-name). Every machine needs a different name. If several machines share
	// this config, use a cloud-init variable such as "{{ ds.meta_data.name }}".
	// +optional
	NodeName string `json:"nodeName,omitempty"`

	// ntp configures time synchronization on the machine.
	// +optional
	NTP *NTP `json:"ntp,omitempty"`

	// imageCredentialProviderConfigMap references a ConfigMap with two keys: credential-config.yaml is the kubelet's
	// credential provider configuration, credential-provider-binaries is the directory of the provider binaries.
	// +optional
	ImageCredentialProviderConfigMap *corev1.ObjectReference `json:"imageCredentialProviderConfigMap,omitempty"`

	// containerRuntimeEndpoint is the CRI socket that replaces the embedded containerd (container-runtime-endpoint).
	// +optional
	ContainerRuntimeEndpoint string `json:"containerRuntimeEndpoint,omitempty"`

	// snapshotter is the snapshotter of containerd (snapshotter).
	// +optional
	Snapshotter string `json:"snapshotter,omitempty"`

	// cisProfile is the hardening profile that RKE2 validates the node against (profile). The bootstrap data prepare
	// the machine for the profile.
	// +optional
	CISProfile CISProfile `json:"cisProfile,omitempty"`

	// podSecurityAdmissionConfigFile is the path of the Pod Security Admission configuration on the machine
	// (pod-security-admission-config-file).
	// +optional
	PodSecurityAdmissionConfigFile string `json:"podSecurityAdmissionConfigFile,omitempty"`

	// resolvConf references a ConfigMap. The value of the key resolv.conf becomes the kubelet's resolv.conf
	// (resolv-conf).
	// +optional
	ResolvConf *corev1.ObjectReference `json:"resolvConf,omitempty"`

	// resolvConfPath is the absolute path of a file on the machine that becomes the kubelet's resolv.conf (resolv-conf),
	// for example /run/systemd/resolve/resolv.conf. Drover does not write the file. Set this field or resolvConf, not both.
	// +optional
	// +kubebuilder:validation:Pattern=`^$|^/.*`
	ResolvConfPath string `json:"resolvConfPath,omitempty"`

	// protectKernelDefaults makes the kubelet fail if kernel settings differ from the kubelet's defaults
	// (protect-kernel-defaults).
	// +optional
	ProtectKernelDefaults bool `json:"protectKernelDefaults,omitempty"`

	// systemDefaultRegistry is the registry for all system images (system-default-registry).
	// +optional
	SystemDefaultRegistry string `json:"systemDefaultRegistry,omitempty"`

	// enableContainerdSElinux enables SELinux in containerd (selinux).
	// +optional
	EnableContainerdSElinux bool `json:"enableContainerdSElinux,omitempty"`

	// kubeletPath is the path of a kubelet binary on the machine that replaces RKE2's own kubelet (kubelet-path).
	// +optional
	KubeletPath string `json:"kubeletPath,omitempty"`

	// kubelet configures arguments and environment variables of the kubelet. The kubelet is a host process: extraMounts
	// and overrideImage have no effect.
	// +optional
	Kubelet *ComponentConfig `json:"kubelet,omitempty"`

	// kubeProxy configures arguments, environment variables, mounts and image of kube-proxy.
	// +optional
	KubeProxy *ComponentConfig `json:"kubeProxy,omitempty"`

	// runtimeImage is the image that contains RKE2's binaries (runtime-image).
	// +optional
	RuntimeImage string `json:"runtimeImage,omitempty"`

	// loadBalancerPort is the local port of RKE2's client load balancer for the supervisor (lb-server-port).
	// +optional
	LoadBalancerPort int `json:"loadBalancerPort,omitempty"`

	// extraConfig are keys of config.yaml that have no field of their own, such as node-ip. A value is a string, a
	// boolean, a number or a list, with at most 16 KiB. A key with a plus at the end, such as kubelet-arg+, appends to a
	// list. Keys that have a field, and keys that Drover manages, are refused. An unknown key gets a warning.
	// +optional
	// +kubebuilder:validation:MaxProperties=128
	ExtraConfig map[string]apiextensionsv1.JSON `json:"extraConfig,omitempty"`

	// airGapped installs RKE2 from artifacts on the machine (/opt/rke2-artifacts, /opt/install.sh) instead of from the
	// internet. The directory /opt/rke2-artifacts/VERSION takes precedence over the mirror in install.artifactURL. Without
	// both, a change in place takes the release from the node's registry.
	// +optional
	AirGapped bool `json:"airGapped,omitempty"`

	// airGappedChecksum is the expected SHA-256 checksum of the artifacts' checksum file. Only used with airGapped.
	// +optional
	AirGappedChecksum string `json:"airGappedChecksum,omitempty"`

	// install configures the sources of the RKE2 installation. With airGapped, only artifactURL has an effect. The field
	// has no effect if the machine image already contains the release.
	// +optional
	Install *Install `json:"install,omitempty"`

	// proxy configures the HTTP proxy of RKE2, containerd and the bootstrap commands.
	// +optional
	Proxy *Proxy `json:"proxy,omitempty"`

	// format is the format of the bootstrap data. Defaults to cloud-config.
	// +optional
	Format Format `json:"format,omitempty"`

	// additionalUserData is merged into the bootstrap data.
	// +optional
	AdditionalUserData AdditionalUserData `json:"additionalUserData,omitempty,omitzero"`
}

// NTP configures time synchronization on a machine.
type NTP struct {
	// servers are the host names or addresses of the NTP servers.
	// +optional
	Servers []string `json:"servers,omitempty"`

	// enabled turns on time synchronization. Defaults to true if servers are set.
	// +optional
	Enabled *bool `json:"enabled,omitempty"`
}

// AdditionalUserData is custom user data that is merged into the generated bootstrap data.
// +kubebuilder:validation:XValidation:rule="!has(self.data) || !has(self.config)",message="Only config or data could be populated at once"
type AdditionalUserData struct {
	// config is a complete document: cloud-config, or Butane if format is ignition. The keys write_files, runcmd and
	// ntp of a cloud-config are ignored, because the provider generates them. Use files and commands instead.
	// +optional
	Config string `json:"config,omitempty"`

	// data are top-level keys of the cloud-config with their YAML values. Not supported for Ignition.
	// +optional
	Data map[string]string `json:"data,omitempty"`

	// strict rejects config if the Butane compiler reports a warning. Only for Ignition.
	// +optional
	Strict bool `json:"strict,omitempty"`
}

// ComponentConfig customizes one component of RKE2.
type ComponentConfig struct {
	// extraEnv are environment variables of the component.
	// +optional
	ExtraEnv map[string]string `json:"extraEnv,omitempty"`

	// extraArgs are command line arguments of the component, each as name=value without leading dashes.
	// +optional
	ExtraArgs []string `json:"extraArgs,omitempty"`

	// extraMounts map paths on the machine to paths in the container of the component.
	// +optional
	ExtraMounts map[string]string `json:"extraMounts,omitempty"`

	// overrideImage is the image that replaces the component's image of the RKE2 release.
	// +optional
	OverrideImage string `json:"overrideImage,omitempty"`
}
