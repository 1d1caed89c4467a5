package rollout

import (
	"context"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// SingleServerReplace is the scenario single-server-replace.
var SingleServerReplace = harness.Scenario{
	Name:      "single-server-replace",
	Purpose:   "The only server of a cluster is replaced in an upgrade. No acknowledged write is lost.",
	OneServer: true,
	Play:      playSingle,
}

func playSingle(ctx context.Context, r *harness.Run) {
	replaceOnly(ctx, r, harness.Spec{Name: "single"}, "The only server is replaced")
}

// replaceOnly creates a cluster with one server and upgrades it by replacement.
func replaceOnly(ctx context.Context, r *harness.Run, s harness.Spec, title string) {
	s.Servers, s.Version, s.MaxSurge, s.DrainSeconds = 1, harness.VersionOld, 1, 60
	c := r.Create(ctx, s)
	c.ReplaceOnlyServer(ctx, title, c.Upgrade)
}
