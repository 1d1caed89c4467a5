package v1beta2

// Encoding is the encoding of a File's content in the API object.
// +kubebuilder:validation:Enum=base64;gzip;gzip+base64
type Encoding string

const (
	// Base64 is content encoded as base64.
	Base64 Encoding = "base64"
	// Gzip is content compressed with gzip.
	Gzip Encoding = "gzip"
	// GzipBase64 is content compressed with gzip and then encoded as base64.
	GzipBase64 Encoding = "gzip+base64"
)

// File is a file that is written to the machine before RKE2 is installed.
type File struct {
	// path is the absolute path of the file on the machine.
	// +required
	Path string `json:"path"`

	// owner is the owner of the file, as user or user:group, for example "root:root".
	// +optional
	Owner string `json:"owner,omitempty"`

	// permissions are the octal permission bits of the file, for example "0640".
	// +optional
	Permissions string `json:"permissions,omitempty"`

	// encoding is the encoding of content. If not set, content is plain text.
	// +optional
	Encoding Encoding `json:"encoding,omitempty"`

	// content is the literal content of the file.
	// +optional
	Content string `json:"content,omitempty"`

	// contentFrom references a Secret or ConfigMap with the content of the file. contentFrom takes precedence over
	// content.
	// +optional
	ContentFrom *FileSource `json:"contentFrom,omitempty"`
}

// FileSource references the content of a File: exactly one of secret and configMap.
// +kubebuilder:validation:XValidation:rule="!(has(self.secret) && has(self.configMap))",message="Only configMap or secret can be populated at once"
type FileSource struct {
	// secret references a key of a Secret.
	// +optional
	Secret *FileSourceRef `json:"secret,omitempty"`

	// configMap references a key of a ConfigMap.
	// +optional
	ConfigMap *FileSourceRef `json:"configMap,omitempty"`
}

// FileSourceRef references one key of a Secret or ConfigMap.
type FileSourceRef struct {
	// name is the name of the Secret or ConfigMap.
	// +required
	Name string `json:"name"`

	// key is the key in the Secret or ConfigMap. An empty value is an error.
	// +required
	Key string `json:"key"`

	// namespace is the namespace of the Secret or ConfigMap. Defaults to the
	// namespace of the RKE2Config.
	// +optional
	Namespace string `json:"namespace,omitempty"`
}
