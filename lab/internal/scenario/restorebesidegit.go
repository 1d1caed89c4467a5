package scenario

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

var restoreBesideGit = Scenario{
	Name: "restore-beside-git",
	Purpose: "After a rotation, Git writes the new token back all the time. A snapshot from before is restored, and its server " +
		"starts. A second server waits until Git has the token of the snapshot.",
	setup: Setup{S3: true},
	play:  playRestoreBesideGit,
}

// eagerSync is a pause between syncs that is shorter than the way from a new Machine to its bootstrap data.
const eagerSync = 20 * time.Millisecond

func playRestoreBesideGit(ctx context.Context, r *Run) {
	c := r.Create(ctx, Spec{Name: "synced", Servers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 30, Backups: r.keepBackups(ctx)})
	secret, kept := c.Spec.tokenSecret(), c.checkTokenKept(ctx)
	require(c.write(ctx, "before"))
	file := c.takeSnapshot(ctx, "before", r.WaitFor)
	require(c.write(ctx, "after"))

	r.Note("rotating the token")
	rotation := &rotating{inPlace: &inPlace{Cluster: c}, subject: joinToken}
	rotation.createRotation(ctx, plainRotation)
	rotation.waitRotated(ctx, plainRotation)
	g, stop := r.startGit(ctx, []string{secret}, func() time.Duration { return eagerSync })
	defer stop()
	rotated := g.token(secret) != string(kept.Data["value"])
	r.Check("Git", "has another token than the snapshot", rotated, "%t", rotated)

	order := r.restore(ctx, c.Spec, "back", fileSource(file))
	order.waitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	order.acceptLoss(ctx)
	order.expectEnd(ctx, "Completed")
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.checkKept(ctx, "data")
	require(g.sync(ctx))
	r.Check(gitManager, "has written its token back", g.corrections() > 0, "%d times", g.corrections())

	r.Note("asking for a second server")
	c.Spec.Servers++
	c.PatchPlane(ctx, fields{"replicas": c.Spec.Servers})
	c.checkWaitsForToken(ctx)

	r.Note("committing the token of Secret %s", kept.Name)
	require(r.Management.Get(ctx, client.ObjectKeyFromObject(kept), kept), "read the kept token")
	require(g.commitToken(ctx, secret, string(kept.Data["value"])))
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.CheckMembers(ctx)
}

// checkWaitsForToken waits for a message that names the Secret of the token, and records that only the first server has
// bootstrap data.
func (c *Cluster) checkWaitsForToken(ctx context.Context) {
	var message string
	c.waitNone(ctx, "a wait that names Secret "+c.Spec.tokenSecret(), func(ctx context.Context) []string {
		if message = c.tokenWait(ctx); message == "" {
			return []string{"no such wait"}
		}
		return nil
	})
	_, faults := c.r.watch(ctx, reactionTime, func(ctx context.Context) ([]string, error) {
		servers, err := c.servers(ctx)
		var withData []string
		for _, m := range servers {
			if m.Spec.Bootstrap.DataSecretName != nil {
				withData = append(withData, m.Name)
			}
		}
		if len(withData) > 1 {
			return withData, nil
		}
		return nil, err
	})
	c.r.checkNone("second server", "gets no bootstrap data with the token of Git", faults, "%s", shorten(message))
}
