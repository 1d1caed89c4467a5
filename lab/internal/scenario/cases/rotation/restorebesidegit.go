package rotation

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/harness/gitops"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
)

// RestoreBesideGit is the scenario restore-beside-git.
var RestoreBesideGit = harness.Scenario{
	Name: "restore-beside-git",
	Purpose: "After a rotation, Git writes the new token back all the time. A snapshot from before is restored, and its server " +
		"starts. A second server waits until Git has the token of the snapshot.",
	Setup: harness.Setup{S3: true},
	Play:  playRestoreBesideGit,
}

func playRestoreBesideGit(ctx context.Context, r *harness.Run) {
	c := r.Create(ctx, harness.Spec{Name: "synced", Servers: 1, Version: harness.VersionOld,
		MaxSurge: 1, DrainSeconds: 30, Backups: restores.KeepBackups(ctx, r)})
	secret, kept := gitops.TokenSecret(c.Spec), restores.CheckTokenKept(ctx, c)
	harness.Require(restores.WriteMarker(ctx, c, "before"))
	file := restores.TakeSnapshot(ctx, c, "before", r.WaitFor)
	harness.Require(restores.WriteMarker(ctx, c, "after"))

	r.Note("rotating the token")
	rotation := &rotating{InPlace: &changes.InPlace{Cluster: c}, subject: rotations.JoinToken}
	rotation.createRotation(ctx, plainRotation)
	rotation.waitRotated(ctx, plainRotation)
	g, stop := gitops.Start(ctx, r, []string{secret}, func() time.Duration { return gitops.EagerSync })
	defer stop()
	rotated := g.Token(secret) != string(kept.Data["value"])
	r.Check("Git", "has another token than the snapshot", rotated, "%t", rotated)

	order := restores.Create(ctx, r, c.Spec, "back", restores.FileSource(file))
	order.WaitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	order.AcceptLoss(ctx)
	order.ExpectEnd(ctx, "Completed")
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	restores.CheckKept(ctx, c, "data")
	harness.Require(g.Sync(ctx))
	r.Check(gitops.FieldManager, "has written its token back", g.Corrections() > 0, "%d times", g.Corrections())

	r.Note("asking for a second server")
	c.Spec.Servers++
	c.PatchPlane(ctx, harness.Fields{"replicas": c.Spec.Servers})
	checkWaitsForToken(ctx, c)

	r.Note("committing the token of Secret %s", kept.Name)
	harness.Require(r.Management.Get(ctx, client.ObjectKeyFromObject(kept), kept), "read the kept token")
	harness.Require(g.CommitToken(ctx, secret, string(kept.Data["value"])))
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.CheckMembers(ctx)
}

// checkWaitsForToken waits for a message that names the Secret of the token, and records that only the first server has
// bootstrap data.
func checkWaitsForToken(ctx context.Context, c *harness.Cluster) {
	var message string
	c.WaitNone(ctx, "a wait that names Secret "+gitops.TokenSecret(c.Spec), func(ctx context.Context) []string {
		message = gitops.TokenWait(ctx, c)
		if message == "" {
			return []string{"no such wait"}
		}
		return nil
	})
	_, faults := c.Run.Watch(ctx, harness.ReactionTime, func(ctx context.Context) ([]string, error) {
		servers, err := c.Servers(ctx)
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
	c.Run.CheckNone("second server", "gets no bootstrap data with the token of Git", faults, "%s", harness.Shorten(message))
}
