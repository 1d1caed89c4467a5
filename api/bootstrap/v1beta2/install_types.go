package v1beta2

// InstallMethod is an installation method of RKE2's install script.
// +kubebuilder:validation:Enum=tar;rpm
type InstallMethod string

const (
	// InstallTar installs RKE2 from a tar archive.
	InstallTar InstallMethod = "tar"
	// InstallRPM installs RKE2 from RPM packages.
	InstallRPM InstallMethod = "rpm"
)

// Install configures the sources of the RKE2 installation. Each source defaults to the official location.
type Install struct {
	// scriptURL is the URL of the install script. Defaults to https://get.rke2.io.
	// +optional
	// +kubebuilder:validation:Pattern=`^https?://`
	ScriptURL string `json:"scriptURL,omitempty"`

	// scriptChecksum is the expected SHA-256 checksum of the install script, in hexadecimal. The install script
	// verifies its own downloads against the checksums of the release.
	// +optional
	// +kubebuilder:validation:Pattern=`^[0-9a-fA-F]{64}$`
	ScriptChecksum string `json:"scriptChecksum,omitempty"`

	// artifactURL is a mirror of https://github.com/rancher/rke2/releases/download (INSTALL_RKE2_ARTIFACT_URL).
	// With airGapped, a host fetches the release and its image archives from the mirror, unless the host has the
	// directory /opt/rke2-artifacts/VERSION.
	// +optional
	// +kubebuilder:validation:Pattern=`^https?://`
	ArtifactURL string `json:"artifactURL,omitempty"`

	// channelURL is a mirror of https://update.rke2.io/v1-release/channels (INSTALL_RKE2_CHANNEL_URL).
	// +optional
	// +kubebuilder:validation:Pattern=`^https?://`
	ChannelURL string `json:"channelURL,omitempty"`

	// method is the installation method (INSTALL_RKE2_METHOD). If not set, the install script chooses by distribution.
	// +optional
	Method InstallMethod `json:"method,omitempty"`
}

// Proxy configures the HTTP proxy of a machine.
type Proxy struct {
	// httpProxy is the URL of the proxy for http (HTTP_PROXY). A password in the URL is visible to all readers of this
	// object.
	// +optional
	HTTPProxy string `json:"httpProxy,omitempty"`

	// httpsProxy is the URL of the proxy for https (HTTPS_PROXY).
	// +optional
	HTTPSProxy string `json:"httpsProxy,omitempty"`

	// noProxy are hosts, domains and address ranges that are reached without the proxy (NO_PROXY). Drover adds the
	// machine itself, the cluster's pods, services and domain, the control-plane endpoint and the server that the
	// machine joins through. Add the network of the machines.
	// +optional
	// +listType=atomic
	NoProxy []string `json:"noProxy,omitempty"`
}
