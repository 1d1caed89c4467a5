package rollout

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// readPatience is how long the management cluster may be unreachable. A cluster that manages itself is, for a while.
const readPatience = 10 * time.Minute

// follow shows the progress until all clusters are done. Without a terminal, nobody would see a problem, so the command
// also ends when each remaining cluster needs an operator.
func (u *Upgrade) follow(ctx context.Context, keys []client.ObjectKey) error {
	watching := ctx
	if u.Timeout > 0 {
		var cancel context.CancelFunc
		watching, cancel = context.WithTimeout(ctx, u.Timeout)
		defer cancel()
	}
	u.began = time.Now()
	view := newView(u.Console, u.target())
	latest := map[client.ObjectKey]progress{}
	for read := time.Now(); ; {
		err := u.round(watching, keys, latest)
		if err == nil {
			read = time.Now()
		}
		all := sorted(latest)
		if watching.Err() == nil {
			view.show(all, err)
		}
		isLost := err != nil && watching.Err() == nil && (u.NoWait || time.Since(read) > readPatience)
		if isLost {
			u.writeEnd(all)
			writeWaysBack(u.Console, unfinished(all))
			return err
		}
		if err == nil && (u.NoWait || u.hasEnded(all)) {
			return u.end(all, len(keys))
		}
		select {
		case <-watching.Done():
			return u.end(all, len(keys))
		case <-time.After(u.Pause):
		}
	}
}

// round reads each cluster that has not ended.
func (u *Upgrade) round(ctx context.Context, keys []client.ObjectKey, latest map[client.ObjectKey]progress) error {
	clusters, err := readWithWorkers(ctx, u.Client, keys)
	if err != nil {
		return err
	}
	var failure error
	for _, c := range clusters {
		if last, seen := latest[c.key]; seen && (last.stage == done || last.stage == stopped) {
			continue
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		c.goesBack = u.checked[c.key].GoesBack
		p, err := u.progressOf(ctx, c, len(keys) == 1)
		if err != nil {
			failure = err
			continue
		}
		latest[c.key] = p
	}
	return failure
}

func sorted(latest map[client.ObjectKey]progress) []progress {
	return slices.SortedFunc(maps.Values(latest), func(a, b progress) int {
		return cmp.Or(cmp.Compare(a.stage, b.stage), cmp.Compare(a.key.String(), b.key.String()))
	})
}

func (u *Upgrade) hasEnded(all []progress) bool {
	return !slices.ContainsFunc(all, func(p progress) bool {
		return p.stage == upgradingServers || p.stage == upgradingWorkers || (p.stage == needsOperator && u.Console.IsLive())
	})
}

// end prints what remains, and returns the outcome.
func (u *Upgrade) end(all []progress, clusters int) error {
	if len(all) == clusters && all[0].stage == done {
		return nil
	}
	u.writeEnd(all)
	outcome := ErrInProgress
	switch {
	case len(all) > 0 && all[0].stage <= needsOperator:
		outcome = ErrNeedsOperator
	case u.NoWait && len(all) == clusters:
		return nil
	}
	writeWaysBack(u.Console, unfinished(all))
	return outcome
}

// unfinished returns the clusters whose upgrade goes on. A later wave has the version too, although it only waits.
func unfinished(all []progress) []*cluster {
	var out []*cluster
	for _, p := range all {
		if p.stage != stopped && p.stage != done {
			out = append(out, p.cluster)
		}
	}
	return out
}

func (u *Upgrade) writeEnd(all []progress) {
	if len(all) == 0 || len(unfinished(all)) > 0 {
		u.Console.Line("")
		u.Console.Line("Neither the servers nor the workers need the command to go on.")
		u.Console.Line("Run the same command again to follow it.")
	}
}
