package gather

import (
	"context"
	"iter"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/inspect"
)

// concurrency is the number of clusters that are read at the same time. An unreachable cluster counts
// until its timeout.
const concurrency = 32

// Many returns the Facts of each cluster as soon as they are read. open returns the session for a cluster.
func Many(ctx context.Context, clusters []client.ObjectKey, open func(client.ObjectKey) (*inspect.Session, error), o check.Options) iter.Seq[check.Facts] {
	o.Together = nil
	for _, key := range clusters {
		o.Together = append(o.Together, key.String())
	}
	return func(yield func(check.Facts) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		queue, read := make(chan client.ObjectKey, len(clusters)), make(chan check.Facts, len(clusters))
		for _, key := range clusters {
			queue <- key
		}
		close(queue)
		for range min(concurrency, len(clusters)) {
			go func() {
				for key := range queue {
					s, err := open(key)
					if err != nil {
						read <- check.Facts{Namespace: key.Namespace, Name: key.Name, Unreadable: err.Error()}
						continue
					}
					f, _ := Facts(ctx, s, o) // the error is in f
					read <- f
				}
			}()
		}
		for range clusters {
			if !yield(<-read) {
				return
			}
		}
	}
}
