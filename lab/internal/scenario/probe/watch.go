package probe

import (
	"context"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	// watchSeconds is the duration of one watch request. If the etcd of an API server no longer exists, a watch stays
	// open without events. Therefore the watch is renewed often.
	watchSeconds = 10
	// rewatchPause limits the number of attempts if the connection fails.
	rewatchPause = 150 * time.Millisecond
	listTimeout  = 5 * time.Second
)

// seen is one change of a watched object. If the time of the change is unknown, revision is 0 and written is zero.
// Deletions never have a time stamp.
type seen[T client.Object] struct {
	// before is the previous version, and nil for the first one.
	before, now T
	gone        bool
	revision    int64
	written     time.Time
}

// follower lists and watches objects.
type follower[T client.Object] struct {
	client client.WithWatch
	list   client.ObjectList
	opts   []client.ListOption
	tell   func(seen[T])
	known  map[client.ObjectKey]T
	// revision is where the next watch begins, or "" if a new list is necessary.
	revision string
}

// follow lists and watches objects until ctx ends, and calls tell for every change in order, in one goroutine. A new
// watch continues at the last revision, so no change is missed. If the revision is too old, follow lists the objects
// again.
func follow[T client.Object](ctx context.Context, c client.WithWatch, list client.ObjectList, tell func(seen[T]), opts ...client.ListOption) {
	f := &follower[T]{client: c, list: list, opts: opts, tell: tell, known: map[client.ObjectKey]T{}}
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if f.revision == "" {
			f.relist(ctx)
		}
		if f.revision != "" {
			f.watch(ctx)
		}
	}, rewatchPause)
}

// FollowObjects calls tell with each version of each object of a kind in a namespace, until ctx ends.
func FollowObjects(ctx context.Context, c client.WithWatch, kind schema.GroupVersionKind, namespace string, tell func(*unstructured.Unstructured)) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	follow(ctx, c, list, func(s seen[*unstructured.Unstructured]) { tell(s.now) }, client.InNamespace(namespace))
}

func (f *follower[T]) take(s seen[T]) {
	id := client.ObjectKeyFromObject(s.now)
	if known, ok := f.known[id]; ok && known.GetUID() != s.now.GetUID() {
		// Between two lists, another object has taken the name.
		f.take(seen[T]{now: known, gone: true})
	}
	s.before = f.known[id]
	if s.gone {
		delete(f.known, id)
	} else {
		f.known[id] = s.now
	}
	f.tell(s)
}

func (f *follower[T]) relist(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	fresh := f.list.DeepCopyObject().(client.ObjectList)
	if err := f.client.List(ctx, fresh, f.opts...); err != nil {
		return
	}
	present := map[client.ObjectKey]bool{}
	_ = meta.EachListItem(fresh, func(o runtime.Object) error {
		object := o.(T)
		present[client.ObjectKeyFromObject(object)] = true
		f.take(seen[T]{now: object})
		return nil
	})
	for id, object := range f.known {
		if !present[id] {
			f.take(seen[T]{now: object, gone: true})
		}
	}
	f.revision = fresh.GetResourceVersion()
}

func (f *follower[T]) watch(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, (watchSeconds+3)*time.Second)
	defer cancel()
	opts := (&client.ListOptions{}).ApplyOptions(f.opts)
	opts.Raw = &metav1.ListOptions{ResourceVersion: f.revision, TimeoutSeconds: ptr.To(int64(watchSeconds)), AllowWatchBookmarks: true}
	w, err := f.client.Watch(ctx, f.list, opts)
	if err != nil {
		f.failed(err)
		return
	}
	defer w.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case event, open := <-w.ResultChan():
			if !open {
				return
			}
			object, ok := event.Object.(T)
			if event.Type == watch.Error || !ok {
				f.failed(apierrors.FromObject(event.Object))
				return
			}
			f.revision = object.GetResourceVersion()
			switch event.Type {
			case watch.Bookmark:
			case watch.Deleted:
				f.take(seen[T]{now: object, gone: true, revision: number(f.revision)})
			default:
				f.take(seen[T]{now: object, revision: number(f.revision), written: written(object)})
			}
		}
	}
}

// failed requests a new list if the API server no longer knows the revision.
func (f *follower[T]) failed(err error) {
	if apierrors.IsGone(err) || apierrors.IsResourceExpired(err) {
		f.revision = ""
	}
}

// dated adds to an event what is known of the moment of its change.
func (s seen[T]) dated(e timeline.Event) timeline.Event {
	switch e.Kind {
	case timeline.MachineDeleting, timeline.HookReleased, timeline.PodTerminating:
		// What takes something away, or asks for a deletion, is not stamped: the stamp is that of an earlier write.
	default:
		e.Written = s.written
	}
	return e
}

// written returns the time of the last write that set a field of an object, in whole seconds. The time comes from the
// managed fields.
func written(o client.Object) time.Time {
	var last time.Time
	for _, f := range o.GetManagedFields() {
		if f.Time != nil && f.Time.After(last) {
			last = f.Time.Time
		}
	}
	return last
}

// number parses a resourceVersion, which is a whole number (guaranteed since Kubernetes 1.35).
func number(revision string) int64 {
	n, _ := strconv.ParseInt(revision, 10, 64)
	return n
}
