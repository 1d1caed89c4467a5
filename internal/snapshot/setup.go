// Package snapshot contains the controller of RKE2Snapshots and the listing of buckets. The
// controller takes snapshots on request. The listing keeps the token of a cluster, shows
// the snapshots that RKE2 takes on schedule, and reports when they stop arriving.
//
// Drover copies the data of an etcd member itself and does not request a snapshot from
// RKE2. RKE2's request leaves a second file on the server, which no retention deletes,
// and never ends without quorum. Only a single server without a bucket gets that request.
package snapshot

import (
	"cmp"
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/lru"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/eventseries"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/snapshot/storage"
	"github.com/drover-project/drover/internal/workload/connect"
)

// Members provides access to etcd members. A connect.Connector is an implementation.
type Members interface {
	Voters(ctx context.Context, s *scope.Scope) (connect.Survivors, error)
}

// Reconciler takes and lists snapshots.
type Reconciler struct {
	operation.Lifecycle
	// Storage opens the bucket with the snapshots.
	Storage storage.Storage
	// Members provides access to etcd members.
	Members Members
	// RetryAfter is the time until a failed snapshot, deletion or listing is repeated. The
	// default is one minute.
	RetryAfter time.Duration

	recorder events.EventRecorder
	source   func(context.Context, *controlplanev1.RKE2ControlPlane) (source, error)
	// hashes contains the token hashes of files, because S3 needs a request for each.
	hashes *lru.Cache
	// shared contains the UIDs of the control planes whose shared folder was reported.
	shared *lru.Cache
}

// SetupWithManager registers the controller that takes snapshots and the controller that
// lists them.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	r.RetryAfter = cmp.Or(r.RetryAfter, time.Minute)
	r.hashes = lru.New(20_000)
	r.shared = lru.New(20_000)
	r.recorder = eventseries.Recorder(mgr.GetEventRecorder("rke2-snapshot-controller"), mgr.GetScheme())
	if r.source == nil {
		r.source = r.member
	}
	return errors.Join(
		operation.Register(mgr, r.Lifecycle, operation.Kind[*controlplanev1.RKE2Snapshot]{
			Name:        "rke2snapshot",
			New:         func() *controlplanev1.RKE2Snapshot { return &controlplanev1.RKE2Snapshot{} },
			NewList:     func() client.ObjectList { return &controlplanev1.RKE2SnapshotList{} },
			ClusterName: func(s *controlplanev1.RKE2Snapshot) string { return s.Spec.ClusterName },
			Concurrency: 4, Reconcile: r.reconcile,
		}),
		operation.Register(mgr, r.Lifecycle, operation.Kind[*controlplanev1.RKE2ControlPlane]{
			Name:        "rke2snapshot-list",
			New:         func() *controlplanev1.RKE2ControlPlane { return &controlplanev1.RKE2ControlPlane{} },
			NewList:     func() client.ObjectList { return &controlplanev1.RKE2ControlPlaneList{} },
			ClusterName: clusterOf,
			Concurrency: 10, Reconcile: r.list,
			ControlPlaneChanged: listingOutdated, Gone: forget,
			Watches: []operation.Watch{
				{Kind: &corev1.Secret{}, ClusterName: clusterOfToken}, {Kind: &controlplanev1.RKE2Snapshot{}, ClusterName: clusterOfRequested},
				{Kind: &clusterv1.Machine{}, ClusterName: r.clusterOfLostDisk},
			},
		}),
	)
}

// listingOutdated reports whether a change of a control plane needs another listing.
func listingOutdated(before, after *controlplanev1.RKE2ControlPlane) bool {
	return recencyChanged(before, after) || desired.SnapshotPrefix(before) != desired.SnapshotPrefix(after)
}

// clusterOfToken returns the Cluster whose token a Secret contains.
func clusterOfToken(secret client.Object) string {
	if cluster := secret.GetLabels()[clusterv1.ClusterNameLabel]; secret.GetName() == secrets.Names(cluster).Token {
		return cluster
	}
	return ""
}

// clusterOfRequested returns the Cluster of a snapshot that was taken on request, because its
// arrival or deletion changes the bucket. The listing itself causes the changes of the others.
func clusterOfRequested(o client.Object) string {
	s, ok := o.(*controlplanev1.RKE2Snapshot)
	if _, scheduled := o.GetLabels()[controlplanev1.ScheduledSnapshotLabel]; !ok || scheduled || !conditions.IsTrue(s, controlplanev1.SnapshotAvailableCondition) {
		return ""
	}
	return s.Spec.ClusterName
}
