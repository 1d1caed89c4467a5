package v1beta2

import "time"

// InPlaceMode is whether a change reaches a running node in place or by a replacement.
// +kubebuilder:validation:Enum=Never;Prefer;Require
type InPlaceMode string

const (
	// InPlaceNever replaces the Machine for each change.
	InPlaceNever InPlaceMode = "Never"
	// InPlacePrefer changes a node in place if all changed fields allow that, and otherwise replaces the Machine.
	InPlacePrefer InPlaceMode = "Prefer"
	// InPlaceRequire never replaces a Machine for a change. If a field needs a replacement, the rollout waits.
	InPlaceRequire InPlaceMode = "Require"
)

// InPlaceSpec configures changes of running nodes without a replacement.
type InPlaceSpec struct {
	// mode is Never (the default), Prefer or Require. With Prefer and Require, Drover changes the version, the settings
	// of RKE2, the registries and some files on the running hosts, one server at a time. If another field has changed,
	// Prefer replaces the server, and Require waits and names the field. Failed servers are replaced in every mode.
	// +optional
	Mode InPlaceMode `json:"mode,omitempty"`

	// healthTimeoutSeconds is how long RKE2 may take to become healthy after its restart. After that time, the host
	// reverts the change by itself, unless the minor version of Kubernetes or etcd has changed. After a reboot, the time
	// begins when the host has booted. Defaults to 600.
	// +optional
	// +kubebuilder:validation:Minimum=30
	// +kubebuilder:validation:Maximum=7200
	HealthTimeoutSeconds *int32 `json:"healthTimeoutSeconds,omitempty"`

	// restoreOnFailure confirms that the host of a single server may roll back a change that it can't revert, such as a
	// new minor version. If RKE2 is not healthy within healthTimeoutSeconds, the host restores its previous files and
	// the snapshot from just before the restart. All writes since that snapshot are lost. The field has no effect with
	// several servers or with an external datastore. In a cluster that manages itself, such a change waits until the
	// field is removed.
	// +optional
	RestoreOnFailure bool `json:"restoreOnFailure,omitempty"`

	// extraPaths are further paths at which files change in place, on servers and on workers. List a path only if a
	// changed file takes effect by itself or with a restart of RKE2, because no command runs again. A path is absolute
	// and includes all files below. A star matches any text without a slash. A change of this list restarts and
	// replaces no Machine.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=512
	ExtraPaths []string `json:"extraPaths,omitempty"`

	// workersFollowWindows lets workers that are changed in place restart only during spec.rollout.windows.
	// +optional
	WorkersFollowWindows bool `json:"workersFollowWindows,omitempty"`
}

// Enabled reports whether the mode allows changes in place.
func (m InPlaceMode) Enabled() bool { return m == InPlacePrefer || m == InPlaceRequire }

// HealthTimeout returns healthTimeoutSeconds or its default.
func (s InPlaceSpec) HealthTimeout() time.Duration {
	return secondsOr(s.HealthTimeoutSeconds, 10*time.Minute)
}
