package v1beta2

const (
	// PassWaveAnnotation contains the number in status.wave.revision. Later waves do not wait for this revision of the
	// control plane. The next change of the servers' settings ends the effect. See docs/operate/waves.md.
	//
	// Set by you on: control plane.
	PassWaveAnnotation = "rke2.controlplane.cluster.x-k8s.io/pass-wave"

	// PassStopAnnotation contains the number in status.wave.revision of a control plane that a canary has stopped. This
	// revision then waits only for the present state of the earlier waves. See docs/operate/waves.md.
	//
	// Set by you on: control plane.
	PassStopAnnotation = "rke2.controlplane.cluster.x-k8s.io/pass-stop"

	// WaveRecordAnnotation contains a copy of status.wave.record, so that a move to another management cluster
	// preserves which changes were rolled back or stopped.
	//
	// Set by Drover on: control plane.
	WaveRecordAnnotation = "rke2.controlplane.cluster.x-k8s.io/wave-record"
)

// WaveStatus is the state of a control plane under a manager that rolls out in waves.
type WaveStatus struct {
	// revision counts the changes of the settings that need a rollout.
	// +required
	// +kubebuilder:validation:Minimum=1
	Revision int64 `json:"revision"`

	// record contains digests of the settings, and what has stopped a change. Only Drover should read the record.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=65536
	Record string `json:"record"`

	// report contains the health and the questions that managers with different values of --watch-filter exchange. Only
	// Drover should read the report.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=65536
	Report string `json:"report,omitempty"`
}
