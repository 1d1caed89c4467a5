package restore

import (
	"testing"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/plan"
)

// The status of the control plane is written after the record.
func TestProgressRepeatsNoWaitThatIsOver(t *testing.T) {
	verifying := controlplanev1.Wait{Rule: "verify_data_before_restore", Cause: "Work", Message: "restore back: " + BeingVerified}
	asking := controlplanev1.Wait{Rule: plan.AcceptLossBeforeRestore, Message: "changes would be lost"}
	for _, test := range []struct {
		phase record.Phase
		wait  controlplanev1.Wait
		want  string
	}{
		{record.Verified, verifying, "The data are verified"},
		{record.Verified, asking, "The data are verified: changes would be lost"},
		{record.Started, verifying, "Servers are being replaced"},
		{record.Started, asking, "Servers are being replaced"},
		{record.Started, controlplanev1.Wait{Message: "Machine a starts"}, "Servers are being replaced: Machine a starts"},
	} {
		rec := &record.Record{Phase: test.phase}
		s := &scope.Scope{ControlPlane: &controlplanev1.RKE2ControlPlane{}, Operation: &record.Operation{Name: "back", Record: rec}}
		s.ControlPlane.Status.Waits = []controlplanev1.Wait{test.wait}
		if got := progressOf(s, "back", rec).completed.Message; got != test.want {
			t.Errorf("phase %s: got %q, want %q", test.phase, got, test.want)
		}
	}
}
