package fleet

import (
	"context"
	"errors"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
)

// View is the state of all clusters at one moment.
type View struct {
	// Clusters are sorted with Compare.
	Clusters []Cluster
	// Disconnected is why Clusters may be outdated, nil while the watch works.
	Disconnected error
}

const (
	// showInterval is the shortest time between two Views.
	showInterval = 250 * time.Millisecond
	// refreshInterval is the longest time between two Views. States also change with the time.
	refreshInterval = 10 * time.Second
	// watchTime is when the API server ends a watch. A watch that lasts much longer has lost its connection.
	watchTime = time.Minute
	// Pauses before the next attempt to list and watch.
	firstRetry, lastRetry = 500 * time.Millisecond, 10 * time.Second
)

// Watch calls show with the first View, and then after changes, until the context ends. The result is an error only if
// show fails, or if the first attempt to list and watch fails. After any later failure, Watch lists again.
func (s *Source) Watch(ctx context.Context, show func(View) error) error {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	w := &watcher{Source: s, changed: make(chan struct{}, 1)}
	failed := make(chan error, 1)
	wg.Go(func() { failed <- w.run(ctx) })
	var refresh <-chan time.Time
	for {
		select {
		case err := <-failed:
			return err
		case <-w.changed:
		case <-refresh:
		}
		if err := show(w.view()); err != nil {
			return err
		}
		refresh = time.After(refreshInterval)
		if !sleep(ctx, showInterval) {
			return nil
		}
	}
}

// watcher keeps the objects of a Source up-to-date. An informer would hide that its connection is lost.
type watcher struct {
	*Source
	changed chan struct{}

	mu           sync.Mutex
	all          []objects
	disconnected error
}

func (w *watcher) view() View {
	w.mu.Lock()
	defer w.mu.Unlock()
	return View{Clusters: w.clusters(w.all), Disconnected: w.disconnected}
}

func (w *watcher) update(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
	select {
	case w.changed <- struct{}{}:
	default:
	}
}

func (w *watcher) run(ctx context.Context) error {
	for pause := firstRetry; ; pause = min(2*pause, lastRetry) {
		began := time.Now()
		err := w.connect(ctx)
		switch {
		case ctx.Err() != nil:
			return nil //nolint:nilerr // the end of the context is the regular end
		case apierrors.IsResourceExpired(err), apierrors.IsGone(err):
			// The API server responds, and the next list closes the gap.
		case w.all == nil:
			return err
		default:
			w.update(func() { w.disconnected = err })
		}
		if time.Since(began) > watchTime {
			pause = firstRetry
		}
		if !sleep(ctx, pause) {
			return nil
		}
	}
}

// connect lists all kinds, and applies their changes until the first failure. The lists count only after all watches
// have begun, so that a user who may not watch never sees a connection.
func (w *watcher) connect(ctx context.Context) error {
	all, versions, err := w.listAll(ctx)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel(nil)
	streams := map[int]stream{}
	for i, k := range w.kinds {
		if all[i] == nil {
			continue
		}
		events, err := w.open(ctx, k, versions[i])
		if k.doesWithout(err) {
			all[i] = nil
			continue
		}
		if err != nil {
			return err
		}
		defer events.close()
		streams[i] = events
	}
	w.update(func() {
		w.all = all
		w.disconnected = nil
	})
	for i, events := range streams {
		wg.Go(func() { cancel(w.follow(ctx, w.kinds[i], events, all[i])) })
	}
	wg.Wait()
	return context.Cause(ctx)
}

// stream is one watch request.
type stream struct {
	events  <-chan watch.Event
	version string
	close   func()
}

func (w *watcher) open(ctx context.Context, k kind, version string) (stream, error) {
	ctx, cancel := context.WithTimeout(ctx, watchTime+w.timeout)
	events, err := k.watch(ctx, metav1.ListOptions{ResourceVersion: version, AllowWatchBookmarks: true, TimeoutSeconds: new(int64(watchTime.Seconds()))})
	if err != nil {
		cancel()
		return stream{}, w.explain("watch", k, err)
	}
	return stream{events.ResultChan(), version, func() { events.Stop(); cancel() }}, nil
}

// errBroken is the failure of a watch that ends at the wrong time. client-go reports no cause for a lost connection.
var errBroken = errors.New("the connection was lost")

// follow applies the events of one kind. If the API server ends the watch in time, the next watch continues.
func (w *watcher) follow(ctx context.Context, k kind, s stream, into objects) error {
	for {
		began := time.Now()
		version, err := w.apply(s, into)
		if lasted := time.Since(began); err == nil && (lasted < watchTime/2 || lasted > watchTime+w.timeout/2) {
			err = errBroken
		}
		if err != nil {
			return w.explain("watch", k, err)
		}
		if s, err = w.open(ctx, k, version); err != nil {
			return err
		}
	}
}

// apply applies all events of a stream, and returns the last resourceVersion.
func (w *watcher) apply(s stream, into objects) (string, error) {
	defer s.close()
	for e := range s.events {
		if e.Type == watch.Error {
			return "", apierrors.FromObject(e.Object)
		}
		o, err := meta.Accessor(e.Object)
		if err != nil {
			return "", err
		}
		s.version = o.GetResourceVersion()
		switch e.Type {
		case watch.Added, watch.Modified:
			w.update(func() { into[keyOf(o)] = o })
		case watch.Deleted:
			w.update(func() { delete(into, keyOf(o)) })
		default:
		}
	}
	return s.version, nil
}

// sleep waits, and reports whether the context still lasts.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
