package v1beta2

import corev1 "k8s.io/api/core/v1"

// Registry is the content of /etc/rancher/rke2/registries.yaml.
type Registry struct {
	// mirrors are mirrors by registry. The key "*" applies to every registry without a key of its own.
	// +optional
	Mirrors map[string]Mirror `json:"mirrors,omitempty"`

	// configs are credentials and TLS settings by host (and port) of the registry or mirror.
	// +optional
	Configs map[string]RegistryConfig `json:"configs,omitempty"`
}

// Mirror lists the mirror endpoints of a registry.
type Mirror struct {
	// endpoint lists the URLs of the mirrors. containerd tries the mirrors in order, and the registry last.
	// +optional
	Endpoint []string `json:"endpoint,omitempty"`

	// rewrite maps regular expressions for image names to replacements. The replacements apply to images from the
	// mirror.
	// +optional
	Rewrite map[string]string `json:"rewrite,omitempty"`
}

// RegistryConfig holds the credentials and TLS settings of a registry.
type RegistryConfig struct {
	// authSecret references a Secret with the keys username and password, or with the key identity-token. The namespace
	// defaults to the namespace of the RKE2Config.
	// +optional
	AuthSecret corev1.ObjectReference `json:"authSecret,omitempty,omitzero"`

	// tls configures the verification of the registry's certificate and the client certificate.
	// +optional
	TLS TLSConfig `json:"tls,omitempty,omitzero"`
}

// TLSConfig is the TLS part of a RegistryConfig.
type TLSConfig struct {
	// tlsConfigSecret references a Secret with any of the keys tls.crt and tls.key (client certificate) and ca.crt
	// (CA of the registry).
	// +optional
	TLSConfigSecret corev1.ObjectReference `json:"tlsConfigSecret,omitempty,omitzero"`

	// insecureSkipVerify disables the verification of the registry's certificate. Defaults to false.
	// +optional
	InsecureSkipVerify bool `json:"insecureSkipVerify,omitempty"`
}
