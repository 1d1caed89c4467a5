package scenario

import (
	"context"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// A published release starts slowly. These scenarios play the steps of longer ones once, and without faults.

var patchThree = Scenario{
	Name:    "patch-three",
	Purpose: "Three servers get a release, a setting and a file in place, one server after the other.",
	play: func(ctx context.Context, r *Run) {
		c := r.startInPlace(ctx, Spec{Name: "three", Servers: 3, MaxSurge: 1, InPlace: requireInPlace}, 0)
		checkCordon, state := c.cordon(ctx), hostState{versionNew, 1}
		c.ask(ctx, state)
		r.Figure(timeline.Took("change of three servers", c.reach(ctx, state)))
		c.checkNothingLeft(ctx)
		c.checkPods(ctx)
		c.checkRestarts(ctx, 1)
		checkCordon()
		c.end(ctx, "Three servers are changed in place")
	},
}

var rotateAndRestore = Scenario{
	Name:    "rotate-and-restore",
	Purpose: "The only server gets a new key for Secrets, new certificates and a new token. Then the snapshot from before is restored.",
	setup:   Setup{S3: true},
	play: func(ctx context.Context, r *Run) {
		c := r.startRotating(ctx, oneServer, encryptionKeys)
		c.rotatePlainly(ctx)
		for _, c.subject = range []rotationSubject{certificates, joinToken} {
			c.began = time.Now()
			c.rotateByCommand(ctx, c.subject.argument)
		}
		c.endRotations(ctx)
		began := time.Now()
		c.restoreFirstSnapshot(ctx)
		r.Figure(timeline.Took("restore", time.Since(began)))
	},
}
