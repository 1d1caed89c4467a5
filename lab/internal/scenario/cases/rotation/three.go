package rotation

import (
	"context"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
)

// Three is the scenario rotate-three: the first step of rotate-certificates, which restarts each host only once.
var Three = harness.Scenario{
	Name:    "rotate-three",
	Purpose: "Three servers and a worker get new certificates, once and without faults.",
	Short:   true,
	Setup:   harness.Setup{S3: true},
	Play: func(ctx context.Context, r *harness.Run) {
		c := startRotating(ctx, r, threeServers, rotations.Certificates)
		c.rotatePlainly(ctx)
		c.endRotations(ctx)
	},
}
