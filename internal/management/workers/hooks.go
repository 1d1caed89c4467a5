package workers

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// hostHooks keep the host of a worker (ADR 22). While no server's Machine stays, Cluster API skips the drain with its
// hook, and stops only at the other one.
var hostHooks = []string{controlplanev1.PreDrainHookDrainNeedsServerAnnotation, controlplanev1.PreTerminateHookDrainNeedsServerAnnotation}

// HasHostHooks reports whether a Machine has one of the hooks that keep the host of a worker.
func HasHostHooks(m *clusterv1.Machine) bool {
	return slices.ContainsFunc(hostHooks, func(hook string) bool { return metav1.HasAnnotation(m.ObjectMeta, hook) })
}

// AddHostHooks adds both hooks.
func AddHostHooks(m *clusterv1.Machine) {
	for _, hook := range hostHooks {
		metav1.SetMetaDataAnnotation(&m.ObjectMeta, hook, "")
	}
}

// RemoveHostHooks removes both hooks.
func RemoveHostHooks(m *clusterv1.Machine) {
	for _, hook := range hostHooks {
		delete(m.Annotations, hook)
	}
}
