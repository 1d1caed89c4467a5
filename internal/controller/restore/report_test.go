package restore

import (
	"testing"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/operation/restore"
	"github.com/drover-project/drover/internal/plan"
)

// The status of the control plane is written after the record.
func TestProgressRepeatsNoWaitThatIsOver(t *testing.T) {
	verifying := controlplanev1.Wait{Rule: "verify_data_before_restore", Message: "restore back: " + restore.BeingVerified}
	asking := controlplanev1.Wait{Rule: plan.AcceptLossBeforeRestore, Message: "changes would be lost"}
	for _, test := range []struct {
		phase operation.Phase
		wait  controlplanev1.Wait
		want  string
	}{
		{operation.Verified, verifying, "The data are verified"},
		{operation.Verified, asking, "The data are verified: changes would be lost"},
		{operation.Started, verifying, "Servers are being replaced"},
		{operation.Started, asking, "Servers are being replaced"},
		{operation.Started, controlplanev1.Wait{Message: "Machine a starts"}, "Servers are being replaced: Machine a starts"},
	} {
		record := &operation.Record{Phase: test.phase}
		s := &scope.Scope{ControlPlane: &controlplanev1.RKE2ControlPlane{}, Operation: &operation.Operation{Name: "back", Record: record}}
		s.ControlPlane.Status.Waits = []controlplanev1.Wait{test.wait}
		if got := progress(s, "back", record).completed.Message; got != test.want {
			t.Errorf("phase %s: got %q, want %q", test.phase, got, test.want)
		}
	}
}
