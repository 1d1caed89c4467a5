package snapshot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/backup/bucket"
	"github.com/drover-project/drover/internal/backup/file"
	"github.com/drover-project/drover/internal/backup/storage"
	"github.com/drover-project/drover/internal/operation/restore"
)

const (
	// listInterval is the interval between two looks at the bucket of a control plane.
	listInterval = 10 * time.Minute
	// mostListed is the maximum number of scheduled snapshots for which there are
	// RKE2Snapshots. RKE2 never deletes the files of former servers.
	mostListed = 50
	// mostBeforeRollouts is the maximum number of snapshots that Drover keeps from before
	// rollouts.
	mostBeforeRollouts = 3
)

// List creates an RKE2Snapshot for each new file in the bucket of a control plane, and
// deletes the RKE2Snapshots of files that RKE2 has deleted.
func (r *Reconciler) List(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	cp := &controlplanev1.RKE2ControlPlane{}
	if err := r.Client.Get(ctx, req.NamespacedName, cp); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	cluster := &clusterv1.Cluster{}
	name := cp.Labels[clusterv1.ClusterNameLabel]
	if err := r.Client.Get(ctx, client.ObjectKey{Namespace: cp.Namespace, Name: name}, cluster); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if annotations.IsPaused(cluster, cp) || !cp.DeletionTimestamp.IsZero() || r.WatchFilter != "" && cp.Labels[clusterv1.WatchLabel] != r.WatchFilter {
		return ctrl.Result{}, nil
	}
	b, err := r.Storage.Open(ctx, cp)
	if errors.Is(err, storage.ErrNoBucket) {
		return ctrl.Result{}, nil
	}
	var files []bucket.Object
	if err == nil {
		files, err = b.List(ctx, "")
	}
	if err != nil {
		ctrl.LoggerFrom(ctx).Info("The snapshots in the bucket can't be listed", "cause", err.Error())
		return ctrl.Result{RequeueAfter: listInterval}, nil
	}
	return ctrl.Result{RequeueAfter: listInterval}, r.mirror(ctx, cp, name, files)
}

func (r *Reconciler) mirror(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, cluster string, files []bucket.Object) error {
	known := &controlplanev1.RKE2SnapshotList{}
	if err := r.Live.List(ctx, known, client.InNamespace(cp.Namespace), client.MatchingFields{"spec.clusterName": cluster}); err != nil {
		return fmt.Errorf("failed to list RKE2Snapshots: %w", err)
	}
	listed := map[string]bool{}
	var errs []error
	scheduled := newest(files)
	for i := range known.Items {
		s := &known.Items[i]
		listed[s.Spec.File], listed[s.Status.File] = true, true
		_, ours := s.Labels[controlplanev1.ScheduledSnapshotLabel]
		switch {
		case ours && !contains(scheduled, s.Spec.File):
			errs = append(errs, client.IgnoreNotFound(r.Client.Delete(ctx, s)))
		case !ours && s.Status.File != "" && !contains(files, s.Status.File):
			errs = append(errs, r.report(ctx, s, bucket.Object{}, fmt.Errorf("file %s: %w", s.Status.File, bucket.ErrNotFound)))
		}
	}
	for _, s := range formerRollouts(known.Items) {
		errs = append(errs, client.IgnoreNotFound(r.Client.Delete(ctx, &s)))
	}
	for _, o := range scheduled {
		if listed[o.Name] {
			continue
		}
		s := &controlplanev1.RKE2Snapshot{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: cp.Namespace, GenerateName: cluster + "-",
				Labels: map[string]string{clusterv1.ClusterNameLabel: cluster, controlplanev1.ScheduledSnapshotLabel: ""},
			},
			Spec: controlplanev1.RKE2SnapshotSpec{ClusterName: cluster, File: o.Name},
		}
		if filter := cp.Labels[clusterv1.WatchLabel]; filter != "" {
			s.Labels[clusterv1.WatchLabel] = filter
		}
		errs = append(errs, r.Client.Create(ctx, s))
	}
	return errors.Join(errs...)
}

// formerRollouts returns the snapshots from before rollouts that are no longer kept. The
// file is deleted with the RKE2Snapshot.
func formerRollouts(all []controlplanev1.RKE2Snapshot) []controlplanev1.RKE2Snapshot {
	var out []controlplanev1.RKE2Snapshot
	for _, s := range all {
		_, ours := s.Labels[controlplanev1.RolloutSnapshotLabel]
		// A snapshot that is not complete belongs to the current rollout.
		if ours && s.DeletionTimestamp.IsZero() && !s.Status.TakenAt.IsZero() {
			out = append(out, s)
		}
	}
	slices.SortFunc(out, func(a, b controlplanev1.RKE2Snapshot) int { return b.Status.TakenAt.Compare(a.Status.TakenAt.Time) })
	return out[min(len(out), mostBeforeRollouts):]
}

func contains(files []bucket.Object, name string) bool {
	return slices.ContainsFunc(files, func(o bucket.Object) bool { return o.Name == name })
}

// newest returns the newest snapshots. Prepared copies for restores are none.
func newest(files []bucket.Object) []bucket.Object {
	out := slices.DeleteFunc(slices.Clone(files), func(o bucket.Object) bool {
		return file.TakenAt(o.Name).IsZero() || strings.HasPrefix(o.Name, restore.CopyPrefix)
	})
	slices.SortFunc(out, func(a, b bucket.Object) int {
		return cmp.Or(file.TakenAt(b.Name).Compare(file.TakenAt(a.Name)), cmp.Compare(a.Name, b.Name))
	})
	return out[:min(len(out), mostListed)]
}
