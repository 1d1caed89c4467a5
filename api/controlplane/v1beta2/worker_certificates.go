package v1beta2

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// WorkerCertificatesExpiryAnnotation contains when the certificates of a worker expire (RFC 3339), as read from its
// kubelet. If the annotation is removed, Drover reads the date again. See docs/operate/certificates.md.
//
// Set by Drover on: Machine of a worker.
const WorkerCertificatesExpiryAnnotation = "rke2.controlplane.cluster.x-k8s.io/worker-certificates-expiry"

// WorkerCertificatesStatus summarizes when the certificates of the workers expire. Windows Nodes, Nodes without a
// Machine or without RKE2, and Machines that are being deleted are left out.
type WorkerCertificatesStatus struct {
	// expireAt is the first known expiry. If not set, no time is known.
	// +optional
	ExpireAt metav1.Time `json:"expireAt,omitempty,omitzero"`

	// machine is the name of the Machine whose certificates expire at expireAt.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	Machine string `json:"machine,omitempty"`

	// unknown is the number of workers whose certificates Drover has not been able to read yet. These certificates may
	// expire before expireAt.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Unknown int32 `json:"unknown,omitempty"`

	// unknownMachine is the name of the first of these workers' Machines.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	UnknownMachine string `json:"unknownMachine,omitempty"`
}
