package v1beta2

const (
	// RebootedAfterAnnotation contains the latest spec.rollout.rebootAfter since which the host is known to have booted (RFC 3339).
	//
	// Set by Drover on: Machine.
	RebootedAfterAnnotation = "rke2.controlplane.cluster.x-k8s.io/rebooted-after"

	// RebootDueAnnotation contains the spec.rollout.rebootAfter for which a worker has to reboot although its Machine is
	// newer, because its host has not confirmed a boot since that time (RFC 3339).
	//
	// Set by Drover on: Machine of a worker.
	RebootDueAnnotation = "rke2.controlplane.cluster.x-k8s.io/reboot-due"

	// RebootAssumedUntilAnnotation contains the creation time of the newest Machine that counts as rebooted only because it
	// is newer than spec.rollout.rebootAfter (RFC 3339), or "none". Earlier releases of Drover did not ask such hosts.
	//
	// Set by Drover on: control plane.
	RebootAssumedUntilAnnotation = "rke2.controlplane.cluster.x-k8s.io/reboot-assumed-until"

	// SkipRestartAnnotation keeps Drover from restarting the worker for any purpose, with any value. See
	// docs/workers.md.
	//
	// Set by you on: Machine of a worker.
	SkipRestartAnnotation = "rke2.controlplane.cluster.x-k8s.io/skip-restart"
)
