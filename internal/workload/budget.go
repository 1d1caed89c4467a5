package workload

import (
	"context"
	"runtime/debug"
	"sync"
)

// The limits count the bytes of replies, and the memory of the objects that they decode into (ADR 43).
const (
	// largestReply limits one reply. Lists that grow with the cluster are read in pages.
	largestReply = 64 << 20
	// allowance is what an account may use whatever other clusters do. An observation of five servers needs less.
	allowance = 2 << 20
	// largestShare limits the share of a namespace in a manager without a memory limit.
	largestShare = 512 << 20
)

// replies is the budget of this process.
var replies = &budget{share: sync.OnceValue(func() int64 { return shareOf(debug.SetMemoryLimit(-1)) })}

// shareOf returns the share of one namespace. While a reply is decoded, it is in memory up to three times.
func shareOf(memoryLimit int64) int64 { return min(max(memoryLimit/6, largestReply), largestShare) }

// budget limits what accounts use beyond their allowance. One namespace can't use up the budget.
type budget struct {
	share func() int64

	mu          sync.Mutex
	byNamespace map[string]int64
	total       int64
}

// account is the memory of the replies for one piece of work on one cluster. The budget's lock guards the fields.
type account struct {
	namespace string
	used      int64
	closed    bool
	// whole is the account of which this one is a part, nil for none. A part has no allowance of its own.
	whole *account
}

type accountKey struct{}

// WithAccount returns a context whose replies count against the budget of a namespace until done is called. Call done
// when their objects are no longer used.
func WithAccount(ctx context.Context, namespace string) (_ context.Context, done func()) {
	a := &account{namespace: namespace}
	return context.WithValue(ctx, accountKey{}, a), func() { replies.close(a) }
}

// withPart is WithAccount for replies that are needed for a shorter time than the account of the context.
func withPart(ctx context.Context) (_ context.Context, done func()) {
	whole := accountOf(ctx)
	if whole == nil {
		return ctx, func() {}
	}
	part := &account{whole: whole}
	return context.WithValue(ctx, accountKey{}, part), func() { replies.close(part) }
}

func accountOf(ctx context.Context) *account {
	a, _ := ctx.Value(accountKey{}).(*account)
	return a
}

// charge adds bytes to an account, or takes them off if bytes is negative. The error is a Refusal. charge does not wait,
// because a worker that waits holds up other teams.
func (b *budget) charge(a *account, bytes int64) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.change(a, bytes)
}

func (b *budget) change(a *account, bytes int64) error {
	if a.closed {
		return nil
	}
	if a.whole != nil {
		err := b.change(a.whole, bytes)
		if err == nil {
			a.used += bytes
		}
		return err
	}
	more := max(a.used+bytes-allowance, 0) - max(a.used-allowance, 0)
	switch share := b.share(); {
	case more <= 0:
	case b.byNamespace[a.namespace]+more > share:
		return Refuse("Drover refuses a reply: the replies of the workload clusters in this namespace need more than %d MiB at the same time", share>>20)
	case b.total+more > share+share/4:
		return Refuse("Drover refuses a reply: the manager has no memory left for large replies of workload clusters")
	}
	a.used += bytes
	b.total += more
	if b.byNamespace == nil {
		b.byNamespace = map[string]int64{}
	}
	b.byNamespace[a.namespace] += more
	if b.byNamespace[a.namespace] == 0 {
		delete(b.byNamespace, a.namespace)
	}
	return nil
}

func (b *budget) close(a *account) {
	b.mu.Lock()
	defer b.mu.Unlock()
	_ = b.change(a, -a.used) // only more memory can be refused
	a.closed = true
}
