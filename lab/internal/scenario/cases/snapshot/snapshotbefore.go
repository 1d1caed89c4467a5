package snapshot

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// BeforeUpgrade is the scenario snapshot-before-upgrade.
var BeforeUpgrade = harness.Scenario{
	Name:    "snapshot-before-upgrade",
	Purpose: "An upgrade begins when a new snapshot is in the bucket, and takes no second one.",
	Setup:   harness.Setup{S3: true},
	Play:    playSnapshotBefore,
}

func playSnapshotBefore(ctx context.Context, r *harness.Run) {
	backups := restores.KeepBackups(ctx, r)
	c := r.Create(ctx, harness.Spec{Name: "before", Servers: 1, Version: harness.VersionOld,
		MaxSurge: 1, DrainSeconds: 30, Backups: backups, SnapshotBefore: "Rollout"})
	c.CoverServers(ctx)
	began := time.Now()
	c.Upgrade(ctx)
	r.Figure(timeline.Took("upgrade of the only server, with a snapshot", time.Since(began)))
	machines := harness.Must(c.Servers(ctx))
	taken := rolloutSnapshots(ctx, r)
	r.Check("snapshot", "is taken once", len(taken) == 1, "%d snapshots %v", len(taken), taken)
	for name, at := range taken {
		// Both times are those of one computer.
		created := machines[0].CreationTimestamp.Time
		r.Check("snapshot", "is complete before the new server is created", !at.IsZero() && !at.After(created), "%s at %s, Machine at %s", name, at, created)
	}
	c.WaitNodesGone(ctx)
	c.CheckMembers(ctx)
	r.Add(c.Leaving(ctx)...)
}

// rolloutSnapshots returns the times of the snapshots from before rollouts by name, zero for a snapshot that is not
// complete.
func rolloutSnapshots(ctx context.Context, r *harness.Run) map[string]time.Time {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(harness.ControlPlaneKind.GroupVersion().WithKind("RKE2SnapshotList"))
	err := r.Management.List(ctx, list, client.InNamespace(harness.Namespace), client.HasLabels{"rke2.controlplane.cluster.x-k8s.io/before-rollout"})
	harness.Require(err, "list RKE2Snapshots")
	out := map[string]time.Time{}
	for _, s := range list.Items {
		text, _, _ := unstructured.NestedString(s.Object, "status", "takenAt")
		out[s.GetName()], _ = time.Parse(time.RFC3339, text)
	}
	return out
}
