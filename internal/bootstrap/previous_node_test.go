package bootstrap

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plan"
)

func TestAWorkerWaitsForTheNodeOfARemovedServer(t *testing.T) {
	w := running(t)
	w.server("first", nil)
	report := func(waits ...controlplanev1.Wait) {
		cp := w.controlPlane()
		w.patchStatus(cp, func() { cp.Status.Waits = waits })
	}
	for _, test := range []struct {
		worker string
		wait   controlplanev1.Wait
		holds  bool
	}{
		{"host-is-still-taken", controlplanev1.Wait{Rule: plan.WaitForHostDeletion, Machine: "first"}, false},
		{"machine-has-just-gone", controlplanev1.Wait{Rule: plan.WaitForHostDeletion, Machine: "gone"}, true},
		{"node-is-going", controlplanev1.Wait{Rule: plan.DeleteNodeOfRemovedServer}, true},
		{"node-stays", controlplanev1.Wait{Rule: plan.DeleteNodeOfRemovedServer, NeedsOperator: true}, false},
	} {
		test.wait.Message, test.wait.Since = "a wait", metav1.Now()
		report(test.wait)
		w.worker(test.worker, nil)
		if test.holds {
			w.waits(test.worker, bootstrapv1.DataSecretNotAvailableReason, "until the Node of a removed server is gone")
			report()
		}
		w.hasData(test.worker)
	}

	report(controlplanev1.Wait{Rule: plan.DeleteNodeOfRemovedServer, Message: "a wait", Since: metav1.Now()})
	w.worker("nobody-ends-the-wait", nil)
	w.waits("nobody-ends-the-wait", bootstrapv1.DataSecretNotAvailableReason, "until the Node of a removed server is gone")
	w.updateControlPlane(func(cp *controlplanev1.RKE2ControlPlane) {
		metav1.SetMetaDataAnnotation(&cp.ObjectMeta, clusterv1.PausedAnnotation, "")
	})
	w.hasData("nobody-ends-the-wait")
}
