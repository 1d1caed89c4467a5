package act

import (
	"context"
	"fmt"
	"time"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
)

// doInTime carries out an action unless the observation is too old. The remaining time is
// the deadline of all requests, because an action may read or connect before its write.
func (a *Actor) doInTime(ctx context.Context, s *scope.Scope, observed model.Observation, action model.Action) error {
	if _, protects := action.(model.RestoreHooks); protects {
		return a.do(ctx, s, observed, action) // late hooks are safer than none
	}
	maxAge := workload.TimeoutsOf(ctx).Observation()
	left := maxAge - a.Now().Sub(oldestRead(observed))
	if left <= 0 {
		return refuse("the observation is older than %s, because the management cluster or the workload cluster responds slowly", maxAge)
	}
	if _, creates := action.(model.CreateMachine); creates {
		// The server joins minutes later. An interruption would only leave unused objects.
		return a.do(ctx, s, observed, action)
	}
	inTime, cancel := context.WithTimeout(ctx, left)
	defer cancel()
	err := a.do(inTime, s, observed, action)
	if err != nil && inTime.Err() != nil && ctx.Err() == nil {
		// This is no refusal, because a request that was sent in time may have succeeded.
		return fmt.Errorf("stopped because the observation is older than %s: %w", maxAge, err)
	}
	return err
}

// oldestRead returns the time of the oldest fact about the workload cluster. Nodes are
// read before etcd. If no member responded, no decision relies on a healthy member, and
// the time counts from the last attempt: the timeouts of all paths to etcd together would
// otherwise prevent every action, even a restore.
func oldestRead(observed model.Observation) time.Time {
	oldest := observed.Now
	include := func(at time.Time) {
		if !at.IsZero() && at.Before(oldest) {
			oldest = at
		}
	}
	include(observed.Etcd.Members.At)
	if observed.ControlPlane.HasMembers() && (!observed.Etcd.Members.Known || observed.Etcd.Path == model.Supervisor) {
		return oldest
	}
	for _, m := range observed.Machines {
		include(m.Node.At)
	}
	return oldest
}
