package snapshot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/operation/transfer"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/snapshot/storage"
)

const (
	// listInterval is the interval between two looks at the bucket of a control plane.
	listInterval = 10 * time.Minute
	// mostListed is the maximum number of scheduled snapshots for which there are
	// RKE2Snapshots. RKE2 never deletes the files of previous servers.
	mostListed = 50
	// mostExamined is the maximum number of files whose metadata one listing reads. Most
	// files of a shared folder can belong to other clusters.
	mostExamined = 1000
)

// listing is the content of a bucket or a disk.
type listing struct {
	store storage.Store
	// all are the files in the folder.
	all []bucket.Object
	// own are the newest snapshots of the cluster, the newest first.
	own []bucket.Object
	// foreign is the name of one snapshot of another cluster, empty if none was found.
	foreign string
}

// clusterOf returns the name of a control plane's Cluster. Cluster API sets the owner and
// the label some time after the creation.
func clusterOf(cp *controlplanev1.RKE2ControlPlane) string {
	for _, owner := range cp.OwnerReferences {
		if owner.Kind == clusterv1.ClusterKind && strings.HasPrefix(owner.APIVersion, clusterv1.GroupVersion.Group+"/") {
			return owner.Name
		}
	}
	return cp.Labels[clusterv1.ClusterNameLabel]
}

// list keeps the token of a control plane with a bucket, and then shows what the bucket contains.
func (r *Reconciler) list(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, t operation.Target) (time.Duration, error) {
	if t.ControlPlane == nil || t.ControlPlane.UID != cp.UID {
		return 0, nil
	}
	onHost := desired.KeepsSnapshotsOnHost(cp) && r.Storage.OpenDisk != nil && scope.Initialized(cp)
	if cp.Spec.ServerConfig.Etcd.BackupConfig.S3 == nil && !onHost {
		return 0, errors.Join(r.forgetHost(ctx, cp, t.Cluster.Name), r.publish(ctx, cp, recency{}))
	}
	own, failure := r.tokensOf(ctx, t.Cluster)
	if failure == nil && !onHost { // a file on a host does not outlive its Cluster
		if err := own.keep(ctx); err != nil {
			return 0, err
		}
	}
	switch {
	case !cp.DeletionTimestamp.IsZero():
		return 0, forget(ctx, client.ObjectKeyFromObject(cp))
	case secrets.IsNotFound(failure) && !scope.Initialized(cp):
		return r.RetryAfter, nil // a Secret without the cluster's label is not watched
	}
	operation.Continue(ctx, transfer.Listing, t.Cluster.Name, func(ctx context.Context) (time.Duration, error) {
		var found listing
		if failure == nil {
			found, failure = r.read(ctx, cp, own)
		}
		return r.reportListing(ctx, cp, t, found, failure)
	})
	return 0, nil
}

// reportListing writes the result of a listing.
func (r *Reconciler) reportListing(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, t operation.Target, found listing, failure error) (time.Duration, error) {
	if paused, err := r.Paused(ctx, cp, t); paused || err != nil {
		return r.RetryAfter, err
	}
	if transfer.Canceled(ctx) {
		return 0, nil
	}
	if failure != nil {
		return r.RetryAfter, r.reportUnlisted(ctx, cp, t.Cluster.Name, failure)
	}
	status := r.reportShared(cp, found.foreign, judge(cp, found.own, time.Now()))
	return listInterval, errors.Join(r.mirror(ctx, cp, t.Cluster.Name, found), r.publish(ctx, cp, status))
}

// reportUnlisted writes that a listing has failed. No RKE2Snapshot changes, unless its host is deleted.
func (r *Reconciler) reportUnlisted(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, cluster string, failure error) error {
	status := unlisted(cp, failure)
	if !desired.KeepsSnapshotsOnHost(cp) {
		return r.publish(ctx, cp, status)
	}
	// There is no condition for the cause.
	r.recorder.Eventf(cp, nil, corev1.EventTypeWarning, hostUnlistedEvent, "List", "Failed to list the snapshots on the host: %.700s", failure.Error())
	lost, err := r.reportDeletedHosts(ctx, cp.Namespace, cluster)
	if status.newest != nil && slices.Contains(lost, status.newest.File) {
		status.newest = nil
	}
	return errors.Join(err, r.publish(ctx, cp, status))
}

// read lists the bucket. The time limit leaves time to report a slow bucket.
func (r *Reconciler) read(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, own *tokens) (listing, error) {
	ctx, cancel := context.WithTimeout(ctx, 4*time.Minute)
	defer cancel()
	b, err := r.Storage.Store(ctx, cp)
	if err != nil {
		return listing{}, err
	}
	out := listing{store: b}
	if out.all, err = b.List(ctx, ""); err != nil {
		return listing{}, err
	}
	var snapshots []bucket.Object
	for _, o := range bucket.Snapshots(out.all) {
		if desired.IsForeignFile(cp, o.Name) {
			out.foreign = cmp.Or(out.foreign, o.Name)
		} else {
			snapshots = append(snapshots, o)
		}
	}
	for _, o := range snapshots[:min(len(snapshots), mostExamined)] {
		hash, err := r.hashOf(ctx, cp, b, o)
		if err == nil {
			err = own.check(ctx, hash)
		}
		switch {
		case err == nil:
			out.own = append(out.own, o)
			if len(out.own) == mostListed {
				return out, nil
			}
		case errors.Is(err, errOtherCluster):
			out.foreign = cmp.Or(out.foreign, o.Name)
		case !errors.Is(err, bucket.ErrNotFound) && !errors.Is(err, bucket.ErrInvalidName):
			return listing{}, err
		}
	}
	return out, nil
}

// hashOf returns the token hash in the metadata of a file.
func (r *Reconciler) hashOf(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, b storage.Store, o bucket.Object) (string, error) {
	if o.HostPath != "" {
		return "", nil
	}
	key := struct {
		controlPlane   types.UID
		name           string
		size, modified int64
	}{cp.UID, o.Name, o.Size, o.Modified.UnixNano()}
	if hash, known := r.hashes.Get(key); known {
		return hash.(string), nil
	}
	o, err := b.Stat(ctx, o.Name)
	if err == nil {
		r.hashes.Add(key, o.Metadata[bucket.TokenHash])
	}
	return o.Metadata[bucket.TokenHash], err
}

// mirror creates an RKE2Snapshot for each new file, and deletes those that are no longer kept.
func (r *Reconciler) mirror(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, cluster string, found listing) error {
	known := &controlplanev1.RKE2SnapshotList{}
	if err := r.Live.List(ctx, known, client.InNamespace(cp.Namespace), client.MatchingFields{"spec.clusterName": cluster}); err != nil {
		return fmt.Errorf("failed to list RKE2Snapshots: %w", err)
	}
	var errs []error
	surplus := previousRollouts(cp, known.Items)
	for i := range known.Items {
		s := &known.Items[i]
		_, scheduled := s.Labels[controlplanev1.ScheduledSnapshotLabel]
		// The RKE2Snapshots of an earlier Cluster with this name stay for a restore.
		inherited := desired.IsForeignFile(cp, s.Spec.File) && contains(found.all, s.Spec.File)
		switch {
		case !s.DeletionTimestamp.IsZero() || annotations.HasPaused(s):
		case scheduled && !inherited && !contains(found.own, s.Spec.File), slices.Contains(surplus, s.Name):
			// The label may have been removed since, to keep the snapshot.
			errs = append(errs, client.IgnoreNotFound(r.Client.Delete(ctx, s, client.Preconditions{UID: &s.UID, ResourceVersion: &s.ResourceVersion})))
		case conditions.IsTrue(s, controlplanev1.SnapshotAvailableCondition) && !contains(found.all, s.Status.File):
			// The snapshot may have been taken since the listing.
			if _, err := found.store.Stat(ctx, s.Status.File); errors.Is(err, bucket.ErrNotFound) || errors.Is(err, bucket.ErrInvalidName) {
				errs = append(errs, r.report(ctx, s, bucket.Object{}, err))
			}
		case conditions.GetReason(s, controlplanev1.SnapshotAvailableCondition) == controlplanev1.SnapshotFileMissingReason && contains(found.own, s.Status.File):
			errs = append(errs, r.report(ctx, s, bucket.Object{}, nil))
		}
	}
	for _, o := range found.own {
		if slices.ContainsFunc(known.Items, func(s controlplanev1.RKE2Snapshot) bool { return names(&s, cp, o.Name) }) {
			continue
		}
		if _, err := found.store.Stat(ctx, o.Name); errors.Is(err, bucket.ErrNotFound) {
			continue // deleted with its RKE2Snapshot since the listing
		}
		errs = append(errs, r.Client.Create(ctx, &controlplanev1.RKE2Snapshot{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: cp.Namespace, GenerateName: cluster + "-",
				Labels: map[string]string{clusterv1.ClusterNameLabel: cluster, controlplanev1.ScheduledSnapshotLabel: ""},
			},
			Spec: controlplanev1.RKE2SnapshotSpec{ClusterName: cluster, File: o.Name},
		}))
	}
	return errors.Join(errs...)
}

// errLeftOnHost is why Drover no longer uses a snapshot on a host.
var errLeftOnHost = fmt.Errorf("the file is only on the host of one server, and lost with that host: copy the file to a bucket (%soperate/without-bucket.md); %w",
	model.Manual, storage.ErrNoBucket)

// hostUnlistedEvent reports that Drover can't list the snapshots on the host of a single server without a bucket. The
// status keeps the snapshot that was found last. The note contains the cause.
//
// Warning event on: RKE2ControlPlane.
const hostUnlistedEvent = "SnapshotsNotListed"

// forgetHost reports the snapshots on a host as unusable once the control plane no longer has a single server.
func (r *Reconciler) forgetHost(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, cluster string) error {
	if desired.KeepsSnapshotsOnHost(cp) {
		return nil
	}
	known := &controlplanev1.RKE2SnapshotList{}
	if err := r.Client.List(ctx, known, client.InNamespace(cp.Namespace)); err != nil {
		return fmt.Errorf("failed to list RKE2Snapshots: %w", err)
	}
	var errs []error
	for i := range known.Items {
		if s := &known.Items[i]; s.Spec.ClusterName == cluster && s.Status.OnHost && !annotations.HasPaused(s) {
			errs = append(errs, r.report(ctx, s, bucket.Object{}, errLeftOnHost))
		}
	}
	return errors.Join(errs...)
}

// names reports whether a snapshot names a file, or may be about to.
func names(s *controlplanev1.RKE2Snapshot, cp *controlplanev1.RKE2ControlPlane, name string) bool {
	if fileOf(s) == name {
		return true
	}
	return fileOf(s) == "" && !isScheduled(cp, name) && strings.HasPrefix(name, baseName(s.Name, cp)+"-")
}

func contains(files []bucket.Object, name string) bool {
	return slices.ContainsFunc(files, func(o bucket.Object) bool { return o.Name == name })
}
