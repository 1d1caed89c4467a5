package ui

import (
	"cmp"
	"context"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// backup is an RKE2Snapshot or an RKE2Restore.
type backup struct {
	Name string `json:"name"`
	// Time is when the snapshot was taken, or else when the object was created.
	Time  time.Time `json:"time"`
	File  string    `json:"file,omitzero"`
	Bytes int64     `json:"bytes,omitzero"`
	// Done, Reason and Message are from the condition Available of a snapshot, or Completed of a restore.
	Done    bool   `json:"done"`
	Reason  string `json:"reason"`
	Message string `json:"message,omitzero"`
}

func readSnapshots(ctx context.Context, r client.Reader, namespace, cluster string) part[backup] {
	list := &controlplanev1.RKE2SnapshotList{}
	if err := r.List(ctx, list, client.InNamespace(namespace), client.MatchingFields{"spec.clusterName": cluster}); err != nil {
		return part[backup]{Problem: problem("rke2snapshots", namespace, err)}
	}
	var out []backup
	for _, s := range list.Items {
		b := backup{Name: s.Name, Time: cmp.Or(s.Status.TakenAt, s.CreationTimestamp).Time, File: cmp.Or(s.Status.File, s.Spec.File), Bytes: s.Status.SizeBytes}
		out = append(out, b.with(conditions.Get(&s, controlplanev1.SnapshotAvailableCondition)))
	}
	return newestFirst(out)
}

func readRestores(ctx context.Context, r client.Reader, namespace, cluster string) part[backup] {
	list := &controlplanev1.RKE2RestoreList{}
	if err := r.List(ctx, list, client.InNamespace(namespace)); err != nil {
		return part[backup]{Problem: problem("rke2restores", namespace, err)}
	}
	var out []backup
	for _, s := range list.Items {
		if s.Spec.ClusterName == cluster {
			b := backup{Name: s.Name, Time: s.CreationTimestamp.Time, File: cmp.Or(s.Spec.Source.File, s.Status.Snapshot.Copy), Bytes: s.Status.Snapshot.SizeBytes}
			out = append(out, b.with(conditions.Get(&s, controlplanev1.RestoreCompletedCondition)))
		}
	}
	return newestFirst(out)
}

func (b backup) with(c *metav1.Condition) backup {
	if c == nil {
		c = &metav1.Condition{Reason: controlplanev1.SnapshotPendingReason}
	}
	b.Done = c.Status == metav1.ConditionTrue
	b.Reason = c.Reason
	b.Message = c.Message
	return b
}

func newestFirst(all []backup) part[backup] {
	slices.SortStableFunc(all, func(a, b backup) int { return b.Time.Compare(a.Time) })
	return partOf(all)
}
