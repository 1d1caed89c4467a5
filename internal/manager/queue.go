package manager

import (
	"context"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/controlplane/rolloutlimit"
)

// queue returns the queue of rollouts, nil without a limit and without waves. The observer gets its view of the queue.
func (o Options) queue(_ context.Context, mgr ctrl.Manager, observing *observe.Options) (*rolloutlimit.Queue, error) {
	if o.MaxConcurrentRollouts == 0 && o.WaveSoakTime == 0 {
		return nil, nil
	}
	q := &rolloutlimit.Queue{Limit: o.MaxConcurrentRollouts, Soak: o.WaveSoakTime, Cache: mgr.GetCache(), WatchFilter: o.WatchFilter, Now: time.Now}
	observing.SlotState = q.SlotState
	if q.Soak > 0 {
		observing.Waves, observing.Watched = q.Waves, q.Watched
	}
	return q, nil
}
