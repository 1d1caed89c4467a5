package v1beta2

// WorkerCertificatesExpiryAnnotation contains when the certificates of a worker expire (RFC 3339), as read from its
// kubelet. If the annotation is removed, Drover reads the date again. See docs/operate/certificates.md.
//
// Set by Drover on: Machine of a worker.
const WorkerCertificatesExpiryAnnotation = "rke2.controlplane.cluster.x-k8s.io/worker-certificates-expiry"
