package observe

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/render"
)

// pendingVersion returns the next version of the Cluster's topology, empty if
// the control plane already has that version. During an upgrade over several
// minor versions, the annotation contains the current step.
func pendingVersion(s *scope.Scope) string {
	if !s.Cluster.Spec.Topology.IsDefined() {
		return ""
	}
	now, step := s.ControlPlane.Spec.Version, s.Cluster.Annotations[clusterv1.ClusterTopologyUpgradeStepAnnotation]
	switch final := s.Cluster.Spec.Topology.Version; {
	case now == final, now == step:
		return ""
	case step != "":
		return step
	default:
		return final
	}
}

// networkOptional reports whether no network plugin is expected: RKE2 installs
// none, and no Node was ever Ready. If a Node was Ready, its Ready condition
// changed after the Node was created.
func networkOptional(s *scope.Scope, w workloadView) bool {
	if w.problem != "" || !render.OfServers(&s.ControlPlane.Spec).Contains("cni", string(controlplanev1.None)) {
		return false
	}
	for _, node := range w.nodes {
		c := readyCondition(node)
		if c == nil || c.Status == corev1.ConditionUnknown {
			continue
		}
		if c.Status == corev1.ConditionTrue || c.LastTransitionTime.Sub(node.CreationTimestamp.Time) > firstReport {
			return false
		}
	}
	return true
}

// firstReport is the maximum time between the creation of a Node and the first
// report of its kubelet.
const firstReport = 10 * time.Second
