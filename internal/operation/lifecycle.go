// Package operation contains the lifecycle that all objects share which refer to a Cluster
// by name, such as snapshots and restores: finding the Cluster, pause, watch filter, owner,
// queue and conditions.
package operation

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/operation/transfer"
)

// Target is what an object refers to. Both objects are from a cache.
type Target struct {
	// Cluster is nil if the Cluster does not exist.
	Cluster *clusterv1.Cluster
	// ControlPlane is nil until both objects exist.
	ControlPlane *controlplanev1.RKE2ControlPlane
}

// Scope loads the scope of the Target's control plane, with the readers of scope.Load. The result is nil until the
// control plane exists, and the Target's Cluster owns it.
func (t Target) Scope(ctx context.Context, c, cached client.Reader) (*scope.Scope, error) {
	if t.ControlPlane == nil {
		return nil, nil //nolint:nilnil // there is no control plane yet
	}
	s, err := scope.Load(ctx, c, cached, t.ControlPlane)
	hasOtherOwner := err == nil && s.Cluster.Name != t.Cluster.Name
	if errors.Is(err, scope.ErrNoCluster) || hasOtherOwner {
		return nil, nil //nolint:nilnil // the Cluster does not own the control plane yet
	}
	return s, err
}

// Object is an object with conditions.
type Object interface {
	client.Object
	GetConditions() []metav1.Condition
	SetConditions([]metav1.Condition)
}

// Kind is what differs between the controllers.
type Kind[T Object] struct {
	// Name is the name of the controller.
	Name string
	// New returns an empty object.
	New func() T
	// NewList returns an empty list.
	NewList func() client.ObjectList
	// ClusterName returns the name of the object's Cluster, empty if it is not known yet.
	ClusterName func(T) string
	// Owned makes the Cluster an owner of the object.
	Owned bool
	// Concurrency is the number of objects that are reconciled simultaneously.
	Concurrency int
	// ControlPlaneChanged reports whether a change of the control plane needs a reconcile.
	// It is optional. Changes of spec, labels, owners and pause always need one.
	ControlPlaneChanged func(before, after *controlplanev1.RKE2ControlPlane) bool
	// Watches are other kinds whose changes need a reconcile.
	Watches []Watch
	// Reconcile gets an object that was read without a cache, also if it is being deleted.
	// It is not called during a pause, or if the Cluster does not match the watch filter.
	// The result is the time until the next call, or zero to wait for a change. Requests to
	// buckets belong in Continue.
	Reconcile func(ctx context.Context, object T, t Target) (after time.Duration, err error)
	// WhilePaused is called instead of Reconcile during a pause, with the kind and name of the
	// paused object, or ThisObject. It is optional, and may only write the status.
	WhilePaused func(ctx context.Context, object T, paused string) error
	// Obsolete reports whether the work that runs in the background has lost its purpose, for a cause
	// that only the kind knows. It is optional.
	Obsolete func(ctx context.Context, object T, t Target) (bool, error)
	// Gone is called if the object no longer exists. It is optional.
	Gone func(ctx context.Context, key client.ObjectKey) error
}

// ThisObject means that the reconciled object itself is paused.
const ThisObject = "this object"

// Watch causes a reconcile of a Cluster's objects if an object of another kind appears, goes or changes.
type Watch struct {
	// Kind is an empty object.
	Kind client.Object
	// ClusterName returns the name of the object's Cluster, empty if the object does not matter.
	ClusterName func(client.Object) string
}

// Lifecycle is what all controllers share.
type Lifecycle struct {
	// Client reads from the manager's cache.
	Client client.Client
	// Live reads without a cache.
	Live client.Reader
	// WatchFilter is the required value of the Cluster's label cluster.x-k8s.io/watch-filter.
	// If empty, the objects of all Clusters are reconciled.
	WatchFilter string
	// Transfers is shared by all controllers of a manager. If nil, each controller has its own.
	Transfers *transfer.Queue
}

// Paused reports whether the Cluster, the control plane or the object is paused. It reads
// without a cache, because a pause can begin during long work. An object that no longer
// exists, or was created again, counts as paused: the result of the work is not for it.
func (l Lifecycle) Paused(ctx context.Context, object client.Object, t Target) (bool, error) {
	ctx, cancel := transfer.Linger(ctx) // the pause may have canceled the work already
	defer cancel()
	all := []client.Object{object}
	if t.Cluster != nil {
		all = append(all, t.Cluster)
	}
	if t.ControlPlane != nil {
		all = append(all, t.ControlPlane)
	}
	for _, known := range all {
		current := empty(known)
		err := l.Live.Get(ctx, client.ObjectKeyFromObject(known), current)
		if apierrors.IsNotFound(err) {
			return true, nil
		}
		if err != nil {
			return false, fmt.Errorf("failed to find out whether %s is paused: %w", known.GetName(), err)
		}
		if current.GetUID() != known.GetUID() || paused(current) {
			return true, nil
		}
	}
	return false, nil
}

// empty returns an empty object of the same type. A read into a copy would keep removed fields.
func empty(like client.Object) client.Object {
	object, _ := reflect.New(reflect.TypeOf(like).Elem()).Interface().(client.Object)
	return object
}

// paused follows Cluster API: a Cluster is paused by its spec, other objects by an annotation.
func paused(object client.Object) bool {
	if cluster, ok := object.(*clusterv1.Cluster); ok {
		return ptr.Deref(cluster.Spec.Paused, false)
	}
	return annotations.HasPaused(object)
}

// reconciler is the controller of one kind.
type reconciler[T Object] struct {
	Lifecycle
	kind       Kind[T]
	background *background
}

// Reconcile implements reconcile.Reconciler.
func (r reconciler[T]) Reconcile(manager context.Context, req ctrl.Request) (ctrl.Result, error) {
	ctx, cancel := context.WithTimeout(manager, time.Minute)
	defer cancel()
	if p := r.background.busy(req); p != nil {
		return ctrl.Result{}, r.supervise(ctx, p)
	}
	p := r.background.begin(req)
	defer p.end(manager)
	return r.reconcile(context.WithValue(ctx, passKey{}, p), p)
}

// supervise cancels the work of a pass if its result is no longer wanted.
func (r reconciler[T]) supervise(ctx context.Context, p *pass) error {
	if p.basis.object == "" {
		return nil
	}
	object := r.kind.New()
	if err := r.Live.Get(ctx, p.request.NamespacedName, object); client.IgnoreNotFound(err) != nil {
		return err
	}
	t, err := r.target(ctx, client.ObjectKey{Namespace: p.request.Namespace, Name: r.kind.ClusterName(object)})
	if err != nil {
		return err
	}
	obsolete := basisOf(object, t) != p.basis || r.filtersOut(t) || pausedOf(object, t) != ""
	if !obsolete && r.kind.Obsolete != nil {
		obsolete, err = r.kind.Obsolete(ctx, object, t)
	}
	if obsolete {
		p.cancel()
	}
	return err
}

func (r reconciler[T]) reconcile(ctx context.Context, p *pass) (ctrl.Result, error) {
	// The cache can lack what the last reconcile wrote, and the work would be repeated.
	object, key := r.kind.New(), p.request.NamespacedName
	err := r.Live.Get(ctx, key, object)
	if apierrors.IsNotFound(err) && r.kind.Gone != nil {
		p.restsOn(basis{})
		return ctrl.Result{}, r.kind.Gone(ctx, key)
	}
	if err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	t, err := r.target(ctx, client.ObjectKey{Namespace: key.Namespace, Name: r.kind.ClusterName(object)})
	if err != nil || r.filtersOut(t) {
		return ctrl.Result{}, err
	}
	p.restsOn(basisOf(object, t))
	if paused := pausedOf(object, t); paused != "" {
		if r.kind.WhilePaused != nil {
			err = r.kind.WhilePaused(ctx, object, paused)
		}
		return ctrl.Result{}, err
	}
	// An operation works without an owner, so only an outdated object ends the reconcile.
	if owned, err := r.own(ctx, object, t.Cluster); err == nil {
		object = owned
	} else if apierrors.IsConflict(err) {
		return ctrl.Result{}, err
	} else {
		ctrl.LoggerFrom(ctx).Error(err, "The object is not moved or deleted with its Cluster")
	}
	after, err := r.kind.Reconcile(ctx, object, t)
	if err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: after}, nil
}

func (l Lifecycle) target(ctx context.Context, key client.ObjectKey) (Target, error) {
	if key.Name == "" {
		return Target{}, nil
	}
	cluster, cp := &clusterv1.Cluster{}, &controlplanev1.RKE2ControlPlane{}
	if err := l.Client.Get(ctx, key, cluster); err != nil {
		return Target{}, client.IgnoreNotFound(err)
	}
	key, ok := scope.ControlPlaneOf(cluster)
	if !ok {
		return Target{Cluster: cluster}, nil
	}
	if err := l.Client.Get(ctx, key, cp); err != nil {
		return Target{Cluster: cluster}, client.IgnoreNotFound(err)
	}
	return Target{Cluster: cluster, ControlPlane: cp}, nil
}

// Admitted returns the Target of a Cluster whose object no longer exists, and reports whether
// the pause and the watch filter allow work on the Cluster.
func (l Lifecycle) Admitted(ctx context.Context, cluster client.ObjectKey) (Target, bool, error) {
	t, err := l.target(ctx, cluster)
	if err != nil || t.Cluster == nil {
		return t, false, err
	}
	return t, !l.filtersOut(t) && pausedOf(t.Cluster, t) == "", nil
}

func (l Lifecycle) filtersOut(t Target) bool {
	return t.Cluster != nil && l.WatchFilter != "" && t.Cluster.Labels[clusterv1.WatchLabel] != l.WatchFilter
}

// pausedOf returns the kind and name of a paused object, empty for none.
func pausedOf(object client.Object, t Target) string {
	switch {
	case t.Cluster != nil && paused(t.Cluster):
		return "Cluster " + t.Cluster.Name
	case t.ControlPlane != nil && paused(t.ControlPlane):
		return "RKE2ControlPlane " + t.ControlPlane.Name
	case paused(object):
		return ThisObject
	default:
		return ""
	}
}

// own makes the Cluster an owner, in place of a previous Cluster of the same name. The same patch records the creation,
// so that the queue keeps its order in a move to another management cluster.
func (r reconciler[T]) own(ctx context.Context, object T, cluster *clusterv1.Cluster) (T, error) {
	if !r.kind.Owned || cluster == nil {
		return object, nil
	}
	if !cluster.DeletionTimestamp.IsZero() || !object.GetDeletionTimestamp().IsZero() {
		return object, nil
	}
	owned := clone(object)
	if err := controllerutil.SetOwnerReference(cluster, owned, r.Client.Scheme()); err != nil {
		return object, fmt.Errorf("failed to set the owner: %w", err)
	}
	annotations.AddAnnotations(owned, map[string]string{controlplanev1.CreatedAtAnnotation: controlplanev1.CreatedAt(owned).UTC().Format(time.RFC3339)})
	if equality.Semantic.DeepEqual(object, owned) {
		return object, nil
	}
	if err := r.Client.Patch(ctx, owned, optimistic.From(object)); err != nil {
		return object, fmt.Errorf("failed to set the owner: %w", err)
	}
	return owned, nil
}

func clone[T Object](object T) T {
	out, _ := object.DeepCopyObject().(T)
	return out
}
