package restore_test

import (
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func TestOnlyANewTokenAsksToRenewTheCopy(t *testing.T) {
	t.Parallel()
	w := healthyWorld(t)
	w.patch(&controlplanev1.RKE2ControlPlane{}, "cp", annotation(workersDone, "yes"))
	w.rotate("a", certificates, false)
	w.Expect(conditions.GetMessage(w.awaitRotation("a", completed), controlplanev1.RotationCompletedCondition)).To(Equal("Node v is left out"))
	w.rotate("b", controlplanev1.RotateToken, false)
	w.awaitRotation("b", completed, "Node v is left out. ", "kubectl drover export c -n "+w.cluster.Namespace+" --output-file FILE")
}
