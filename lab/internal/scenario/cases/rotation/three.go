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
	Setup:   harness.Setup{S3: true},
	Plugin:  true,
	Play:    playPlainRotation(threeServers),
}

// One is the scenario rotate-one.
var One = harness.Scenario{
	Name:    "rotate-one",
	Purpose: "One server and a worker get new certificates, once and without faults.",
	Short:   true,
	Setup:   harness.Setup{S3: true},
	Plugin:  true,
	Play:    playPlainRotation(harness.Spec{Servers: 1, Workers: 1}),
}

func playPlainRotation(s harness.Spec) func(context.Context, *harness.Run) {
	return func(ctx context.Context, r *harness.Run) {
		c := startRotating(ctx, r, s, rotations.Certificates)
		c.rotatePlainly(ctx)
		c.endRotations(ctx)
	}
}
