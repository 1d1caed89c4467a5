package operation

import (
	"context"
	"encoding/json"
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/operation/transfer"
)

// Work is the rest of a reconcile. Its results are those of Kind.Reconcile.
type Work func(ctx context.Context) (after time.Duration, err error)

// Continue hands the rest of a reconcile to the background, so that no bucket holds a worker. The caller returns without
// using its objects again. The object is not reconciled until the work has ended. The work is canceled if the object is
// deleted, paused or created again, if its Cluster or bucket changes, or if the manager stops.
//
// If the work has to wait, nothing runs, and the result says why. The object is reconciled again when the work gets a
// place. The object keeps its position as long as each reconcile calls Continue with the same class.
func Continue(ctx context.Context, class transfer.Class, cluster string, work Work) (queued string) {
	p, _ := ctx.Value(passKey{}).(*pass)
	if p.ticket != nil && p.ticket.Class() != class {
		p.ticket.Remove()
		p.ticket = nil
	}
	if p.ticket == nil {
		p.ticket = p.transfers.Add(class, types.NamespacedName{Namespace: p.request.Namespace, Name: cluster}, func() { p.queue.Add(p.request) })
	}
	p.continued = true
	queued = p.ticket.Waits()
	if queued == "" {
		p.work = work
	}
	return queued
}

type passKey struct{}

// pass is one reconcile of an object, with its work in the background.
type pass struct {
	*background
	request ctrl.Request
	// basis is what the pass began with.
	basis basis
	// ticket is nil until the pass, or the one before, has called Continue.
	ticket    *transfer.Ticket
	continued bool
	// work is nil unless the ticket has a place.
	work Work
	// cancel is nil unless the work runs.
	cancel context.CancelFunc
	// again is true if a reconcile was requested during the work.
	again bool
}

// basis identifies what work is for. Work ends if its basis changes.
type basis struct {
	// object is empty for the work after a deletion, which is never canceled.
	object, cluster, controlPlane types.UID
	deleting                      bool
	bucket                        string
}

func basisOf(object client.Object, t Target) basis {
	b := basis{object: object.GetUID(), deleting: !object.GetDeletionTimestamp().IsZero()}
	if t.Cluster != nil {
		b.cluster = t.Cluster.UID
	}
	if t.ControlPlane != nil {
		b.controlPlane = t.ControlPlane.UID
		settings, _ := json.Marshal(t.ControlPlane.Spec.ServerConfig.Etcd.BackupConfig.S3) // plain values never fail
		b.bucket = string(settings)
	}
	return b
}

// background contains the passes of one controller that wait or run.
type background struct {
	transfers *transfer.Queue
	// queue is the controller's.
	queue workqueue.TypedRateLimitingInterface[ctrl.Request]
	// failures delays the repetition of failed work. The controller sees only the successful start.
	failures workqueue.TypedRateLimiter[ctrl.Request]

	mu      sync.Mutex
	passes  map[ctrl.Request]*pass
	running sync.WaitGroup
}

// connect is a source of the controller, which gets its queue before the first reconcile.
func (b *background) connect(_ context.Context, queue workqueue.TypedRateLimitingInterface[ctrl.Request]) error {
	b.queue = queue
	return nil
}

// Start implements manager.Runnable: a manager that stops waits until all work has removed its files.
func (b *background) Start(ctx context.Context) error {
	<-ctx.Done()
	b.running.Wait()
	return nil
}

// busy returns the pass whose work runs for a request, nil for none. The request is repeated after the work.
func (b *background) busy(request ctrl.Request) *pass {
	b.mu.Lock()
	defer b.mu.Unlock()
	p := b.passes[request]
	if p == nil || p.cancel == nil {
		return nil
	}
	p.again = true
	return p
}

// begin returns a new pass for a request that is not busy, with the ticket of the previous pass.
func (b *background) begin(request ctrl.Request) *pass {
	b.mu.Lock()
	defer b.mu.Unlock()
	p := &pass{background: b, request: request}
	if previous := b.passes[request]; previous != nil {
		p.ticket, p.basis = previous.ticket, previous.basis
	}
	return p
}

// restsOn sets the basis. A ticket for another basis is given up.
func (p *pass) restsOn(now basis) {
	if p.ticket != nil && p.basis != now {
		p.ticket.Remove()
		p.ticket = nil
	}
	p.basis = now
}

// end is called when the worker leaves the pass, and starts the work. ctx ends with the manager.
func (p *pass) end(ctx context.Context) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.continued || ctx.Err() != nil {
		p.forget()
		p.failures.Forget(p.request)
		return
	}
	p.passes[p.request] = p
	if work := p.work; work != nil {
		p.work = nil
		ctx, p.cancel = context.WithCancel(ctx)
		p.running.Go(func() { p.run(ctx, work) })
	}
}

func (p *pass) forget() {
	if p.ticket != nil {
		p.ticket.Remove()
	}
	delete(p.passes, p.request)
}

// run runs the work, and requests the next reconcile.
func (p *pass) run(ctx context.Context, work Work) {
	var after time.Duration
	var err error
	displaced := p.ticket.Run(ctx, func(ctx context.Context) {
		defer func() {
			if cause := recover(); cause != nil { // as controller-runtime does for a reconcile
				err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
			}
		}()
		after, err = work(ctx)
	})
	interrupted := displaced || ctx.Err() != nil
	if err != nil && !interrupted {
		ctrl.LoggerFrom(ctx).Error(err, "Reconciler error")
	}
	p.cancel()

	p.mu.Lock()
	defer p.mu.Unlock()
	if displaced {
		p.passes[p.request] = &pass{background: p.background, request: p.request, basis: p.basis, ticket: p.ticket}
	} else {
		p.forget()
	}
	if err == nil {
		p.failures.Forget(p.request)
	}
	switch {
	case interrupted, p.again:
		p.queue.Add(p.request)
	case err != nil:
		p.queue.AddAfter(p.request, p.failures.When(p.request))
	case after > 0:
		p.queue.AddAfter(p.request, after)
	}
}
