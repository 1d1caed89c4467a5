package v1beta2

const (
	// RebootedAfterAnnotation contains the latest spec.rollout.rebootAfter since which the host is known to have booted (RFC 3339).
	//
	// Set by Drover on: Machine.
	RebootedAfterAnnotation = "rke2.controlplane.cluster.x-k8s.io/rebooted-after"

	// SkipRestartAnnotation makes reboots and the renewal of certificates leave out the worker, with any value. See
	// docs/operate/reboot.md.
	//
	// Set by you on: Machine of a worker.
	SkipRestartAnnotation = "rke2.controlplane.cluster.x-k8s.io/skip-restart"
)
