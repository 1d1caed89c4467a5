package scenario

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var snapshotBeforeUpgrade = Scenario{
	Name:    "snapshot-before-upgrade",
	Purpose: "An upgrade begins when a new snapshot is in the bucket, and takes no second one.",
	setup:   Setup{S3: true},
	play:    playSnapshotBefore,
}

func playSnapshotBefore(ctx context.Context, r *Run) {
	backups := r.keepBackups(ctx)
	c := r.Create(ctx, Spec{Name: "before", Servers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 30, Backups: backups, SnapshotBefore: "Rollout"})
	c.coverServers(ctx)
	began := time.Now()
	c.upgrade(ctx)
	r.Figure(timeline.Took("upgrade of the only server, with a snapshot", time.Since(began)))
	machines := must(c.servers(ctx))
	taken := r.rolloutSnapshots(ctx)
	r.Check("snapshot", "is taken once", len(taken) == 1, "%d snapshots %v", len(taken), taken)
	for name, at := range taken {
		// Both times are those of one computer.
		created := machines[0].CreationTimestamp.Time
		r.Check("snapshot", "is complete before the new server is created", !at.IsZero() && !at.After(created), "%s at %s, Machine at %s", name, at, created)
	}
	c.WaitNodesGone(ctx)
	c.CheckMembers(ctx)
	r.Add(c.leaving(ctx)...)
}

// rolloutSnapshots returns the times of the snapshots from before rollouts by name, zero for a snapshot that is not
// complete.
func (r *Run) rolloutSnapshots(ctx context.Context) map[string]time.Time {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(controlPlaneKind.GroupVersion().WithKind("RKE2SnapshotList"))
	err := r.Management.List(ctx, list, client.InNamespace(namespace), client.HasLabels{"rke2.controlplane.cluster.x-k8s.io/before-rollout"})
	require(err, "list RKE2Snapshots")
	out := map[string]time.Time{}
	for _, s := range list.Items {
		text, _, _ := unstructured.NestedString(s.Object, "status", "takenAt")
		out[s.GetName()], _ = time.Parse(time.RFC3339, text)
	}
	return out
}
