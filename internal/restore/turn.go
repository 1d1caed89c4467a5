package restore

import (
	"context"
	"errors"
	"sync"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/operation/transfer"
	"github.com/drover-project/drover/internal/snapshot/storage"
)

const (
	// looksPerNamespace is the number of workers of the control-plane controller that wait for the buckets of one namespace.
	looksPerNamespace = 2
	// turnTimeout is how long a further worker waits for its turn.
	turnTimeout = 300 * time.Millisecond
)

var (
	// turns contains a channel with the capacity looksPerNamespace for each namespace that has had a restore.
	turns sync.Map

	errNoTurn = errors.New("other buckets of this namespace are slow to respond, so the bucket is checked later")
)

// lookInTurn is LookForCopy for an observation, which needs a fresh answer and so can't leave its worker.
func lookInTurn(ctx context.Context, buckets storage.Storage, cp *controlplanev1.RKE2ControlPlane, rec *record.Record) error {
	if !transfer.HasPlace(ctx) {
		stored, _ := turns.LoadOrStore(cp.Namespace, make(chan struct{}, looksPerNamespace))
		turn, _ := stored.(chan struct{})
		select {
		case turn <- struct{}{}:
			defer func() { <-turn }()
		case <-time.After(turnTimeout):
			return errNoTurn
		}
	}
	return LookForCopy(ctx, buckets, cp, rec)
}
