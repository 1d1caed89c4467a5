package extension_test

import (
	"testing"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// A Prepare would remove the tasks of the rotation.
func TestChangeWaitsForTheRestartOfARotation(t *testing.T) {
	w := newWorld(t, require)
	edit(w, "worker", func(m *clusterv1.Machine) { m.Annotations[controlplanev1.RotationAnnotation] = "audit" })
	w.rollOut(first, patched)
	w.says("RKE2Rotation audit restarts the worker")
	w.Expect(w.tasks()).To(BeEmpty())
	edit(w, "worker", func(m *clusterv1.Machine) { delete(m.Annotations, controlplanev1.RotationAnnotation) })
	w.says("the host prepares the change")
}
