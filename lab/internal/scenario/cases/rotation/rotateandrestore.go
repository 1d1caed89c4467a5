package rotation

import (
	"context"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// RotateAndRestore is the scenario rotate-and-restore.
var RotateAndRestore = harness.Scenario{
	Name:      "rotate-and-restore",
	Purpose:   "The only server gets a new key for Secrets, new certificates and a new token. Then the snapshot from before is restored.",
	Setup:     harness.Setup{S3: true},
	Plugin:    true,
	OneServer: true,
	Play: func(ctx context.Context, r *harness.Run) {
		c := startRotating(ctx, r, oneServer, rotations.EncryptionKeys)
		c.rotatePlainly(ctx)
		for _, c.subject = range []rotations.Subject{rotations.Certificates, rotations.JoinToken} {
			c.Began = time.Now()
			c.rotateByCommand(ctx, c.subject.Argument)
		}
		c.endRotations(ctx)
		began := time.Now()
		c.restoreFirstSnapshot(ctx)
		r.Figure(timeline.Took("restore", time.Since(began)))
	},
}
