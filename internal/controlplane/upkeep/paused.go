package upkeep

import (
	"slices"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
)

// unpaused returns the names of the Machines that upkeep may change, together with their
// infrastructure machines, RKE2Configs and Nodes.
func unpaused(s *scope.Scope) []string {
	return slices.DeleteFunc(s.Names(), func(name string) bool { return isPaused(s, s.Machines[name], controlplanev1.FieldManager) })
}

// isPaused reports whether an object of a server is paused. If the field manager has
// copied the annotation from the spec, the pause ends with the removal from the spec.
func isPaused(s *scope.Scope, obj client.Object, manager string) bool {
	if !annotations.HasPaused(obj) {
		return false
	}
	_, inSpec := s.ControlPlane.Spec.MachineTemplate.ObjectMeta.Annotations[clusterv1.PausedAnnotation]
	return inSpec || !appliedBy(obj, manager).owns("metadata", "annotations", clusterv1.PausedAnnotation)
}
