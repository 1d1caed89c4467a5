package v1beta2

const (
	// PassWaveAnnotation contains the status.wave.revision of the control plane. Later waves do not wait for a control
	// plane with its current revision in this annotation. The next change of the servers' settings ends the effect.
	PassWaveAnnotation = "rke2.controlplane.cluster.x-k8s.io/pass-wave"

	// WaveRecordAnnotation contains a copy of status.wave.record, because a move between management clusters does not
	// preserve the status.
	WaveRecordAnnotation = "rke2.controlplane.cluster.x-k8s.io/wave-record"
)

// WaveStatus is the state of a control plane under a manager that rolls out in waves.
type WaveStatus struct {
	// revision counts the changes of the settings that need a rollout.
	// +required
	// +kubebuilder:validation:Minimum=1
	Revision int64 `json:"revision"`

	// record contains digests of the current and of the rolled back settings. Only Drover should read the record.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=65536
	Record string `json:"record"`
}
