package v1beta2

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// IgnoredHealthChecksAnnotation contains names of spec.rollout.healthChecks, separated by commas. A rollout does not
// wait for these checks. See docs/operate/health-checks.md.
//
// Set by you on: control plane.
const IgnoredHealthChecksAnnotation = "rke2.controlplane.cluster.x-k8s.io/ignored-health-checks"

// PreviousConfigurationAnnotation contains a digest of the configuration before the last new change of the server. A
// change back to that configuration is a revert.
//
// Set by Drover on: Machine.
const PreviousConfigurationAnnotation = "rke2.controlplane.cluster.x-k8s.io/previous-configuration"

// HealthCheck selects objects of the workload cluster that must be healthy during a rollout. A check fails if it
// selects no object or more than 50, or if Drover can't read the objects. A workload with 0 replicas and a
// DaemonSet that matches no Node are unhealthy.
type HealthCheck struct {
	// name identifies the check in messages.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-zA-Z0-9]([-_.a-zA-Z0-9]*[a-zA-Z0-9])?$`
	Name string `json:"name"`

	// apiVersion is the group and version of the objects, for example cert-manager.io/v1. Defaults to apps/v1.
	// +optional
	// +kubebuilder:validation:MaxLength=317
	APIVersion string `json:"apiVersion,omitempty"`

	// kind is Deployment, StatefulSet or DaemonSet, which must be rolled out and available. Any other kind needs a
	// condition.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Kind string `json:"kind"`

	// namespace is the namespace of the objects. If not set, the check selects objects in all namespaces.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	Namespace string `json:"namespace,omitempty"`

	// objectName is the name of the object. Set objectName or selector.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	ObjectName string `json:"objectName,omitempty"`

	// selector selects the objects by their labels. An empty selector selects all objects of the kind.
	// +optional
	Selector *metav1.LabelSelector `json:"selector,omitempty"`

	// condition is the type of a condition in status.conditions that must be True, for example Ready.
	// +optional
	// +kubebuilder:validation:MaxLength=316
	Condition string `json:"condition,omitempty"`

	// maxUnavailable is the number of pods of each Deployment, StatefulSet or DaemonSet that may be unavailable. At least
	// one pod must be available. maxUnavailable excuses no unfinished rollout, and no new pod beside pods of a previous
	// revision. Defaults to 0.
	// +optional
	// +kubebuilder:validation:Minimum=0
	MaxUnavailable int32 `json:"maxUnavailable,omitempty"`
}

// APIVersionOrDefault returns apiVersion or its default.
func (c HealthCheck) APIVersionOrDefault() string {
	if c.APIVersion == "" {
		return "apps/v1"
	}
	return c.APIVersion
}

// SelectsPodOwners reports whether the check is about Deployments, StatefulSets or DaemonSets.
func (c HealthCheck) SelectsPodOwners() bool {
	ownsPods := c.Kind == "Deployment" || c.Kind == "StatefulSet" || c.Kind == "DaemonSet"
	return c.APIVersionOrDefault() == "apps/v1" && ownsPods
}

// MinHealthy returns minHealthySeconds or its default.
func (s RolloutSpec) MinHealthy() time.Duration { return secondsOr(s.MinHealthySeconds, time.Minute) }

// HealthCheckTimeout returns healthCheckTimeoutSeconds or its default.
func (s RolloutSpec) HealthCheckTimeout() time.Duration {
	return secondsOr(s.HealthCheckTimeoutSeconds, 5*time.Minute)
}

func secondsOr(seconds *int32, unset time.Duration) time.Duration {
	if seconds == nil {
		return unset
	}
	return time.Duration(*seconds) * time.Second
}

// TemplateRecordAnnotation contains a copy of the infrastructure template for repairs and reverts, as JSON of up to 64
// KiB.
//
// Set by Drover on: infrastructure machine of a server in a topology.
const TemplateRecordAnnotation = "rke2.controlplane.cluster.x-k8s.io/template-record"
