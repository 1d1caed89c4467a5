// Package waves is a model of a small fleet around the barrier of package wave, and explores all states of the model.
//
// The model has commits that reach the clusters one by one, a list with a bad item whose harm shows late, rollbacks,
// canaries that vanish, noise, pauses, lost connections, failures and restarts of the manager. A canary may join
// another fleet, or belong to a second manager that stops. The clocks of the managers agree. One rollout is one step,
// because the planner's explorer covers the servers. The model knows the truth about each cluster, and the barrier knows
// only what a manager has observed.
package waves

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/drover-project/drover/internal/wave"
)

// Time passes in ticks. Each other move takes an instant, so that the times show the order of events.
const (
	tick      = time.Hour
	instant   = time.Millisecond
	soakTicks = 2
	soak      = soakTicks * tick
)

// Value is the content of the settings that commits change: a set of items.
type Value uint8

// The items. All clusters begin with Old, which has none. Fix is in a second field, and makes Bad harmless.
const (
	Old Value = 0
	Bad Value = 1 << iota
	Good
	Fix
)

func (v Value) harms() bool { return v&Bad != 0 && v&Fix == 0 }

// Kind is how the setting looks to the barrier.
type Kind uint8

// The kinds.
const (
	// Shared is a list that has the same text in all clusters.
	Shared Kind = iota
	// Own is a list whose text differs from cluster to cluster.
	Own
	// Version is the RKE2 version.
	Version
)

// Commit gives a Value to the clusters of a range of waves.
type Commit struct {
	Value       Value
	First, Last int64
	// Adds is true if each cluster keeps the items that its spec has.
	Adds bool
}

// Fault is a kind of event that no path to the goal may rely on.
type Fault uint8

// The faults.
const (
	// Restarts are those of the manager.
	Restarts Fault = 1 << iota
	// Troubles are failures, lost connections and pauses that last.
	Troubles
	// Noise is one observation without health.
	Noise
	// Vanishing is a canary that is deleted, moved or given the order unlimited.
	Vanishing
	// Regrouping is a canary whose Namespace gets the label of another fleet.
	Regrouping
	// Outages are those of the manager of the first wave, with Options.Shards.
	Outages
)

// Options describe one exploration.
type Options struct {
	// Waves contains the wave of each cluster, in ascending order.
	Waves []int64
	Kind  Kind
	// Commits are made in this order, each at any moment after the one before has reached all its clusters.
	Commits []Commit
	// Shards is true if the first wave has a manager of its own.
	Shards bool
	// Retries is true if a tool applies a change again that it has rolled back.
	Retries bool
	// Operator is true if a person passes a harmless change when Drover asks.
	Operator bool
	// Faults are the kinds of faults, and MaxFaults is their highest number on a path. A rollback is no fault.
	Faults    Fault
	MaxFaults uint8
}

// truth is what is true about a cluster.
type truth struct {
	// git is what the last commit asks for, and from is what a revert returns to.
	git, spec, runs, from Value
	// released is the spec before the harmful one.
	released Value
	// hasShownHarm is true after a rollback, and after an observation of the harm.
	hasShownHarm bool
	// isDue is true until the last commit has arrived.
	isDue bool
	// age is the number of ticks for which runs has been healthy, up to soakTicks.
	age uint8
	// watchedFor is the same for what the manager has observed without interruption, -1 for nothing.
	watchedFor int8
	// A trouble has lasted once a tick has passed.
	broken, offline, paused, troubleLasts bool
	// isElsewhere is true for a cluster that is gone to another fleet, and hasNoManager while its shard is down.
	isElsewhere, hasNoManager bool
	isGone, isNoisy           bool
	// isStale is true if the cluster has changed since its last reconcile.
	isStale bool
	// edits is the number of changes of the spec that the Record lacks, up to 2.
	edits uint8
}

// cluster is a cluster with the manager's knowledge.
type cluster struct {
	truth
	member wave.Member
	result wave.Result
	// stored is the Record in the API, which is not written during a pause.
	stored wave.SettingsRecord
	// report is the stored Report, only with Options.Shards.
	report wave.Report
}

type world struct {
	clusters []cluster
	now      time.Time
	// commits is the number of commits so far, and lag the number of ticks since the last one.
	commits, lag, faults uint8
}

func (w world) clone() world {
	w.clusters, w.now = slices.Clone(w.clusters), w.now.Add(instant)
	return w
}

func (w world) any(matches func(cluster) bool) bool { return slices.ContainsFunc(w.clusters, matches) }

// isUnhealthy reports whether the workloads fail. The harm shows one tick after the rollout.
func (c *truth) isUnhealthy() bool { return c.broken || c.isNoisy || (c.runs.harms() && c.age > 0) }

// followsSchedule reports whether the pending change is no revert.
func (c *truth) followsSchedule() bool { return c.spec != c.runs && c.spec != c.from }

func (o Options) settings(cluster int, v Value) wave.Settings {
	own := ""
	if o.Kind == Own {
		own = strconv.Itoa(cluster)
	}
	out := wave.Settings{"files": own + "/" + strconv.Itoa(int(v&^Fix))}
	if o.Kind == Version {
		out = wave.Settings{wave.Version: fmt.Sprintf("v1.36.%d+rke2r1", v&^Fix)}
	}
	if v&Fix != 0 {
		out["arguments"] = own + "fix"
	}
	return out
}

func (o Options) reportOf(m *wave.Member) wave.Report {
	if !o.Shards {
		return wave.Report{}
	}
	return m.Report("writer", map[string]time.Time{"reader": m.Watch.Last.At})
}

func (o Options) start() world {
	w := world{faults: o.MaxFaults, now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
	for i, number := range o.Waves {
		m := wave.Member{Name: strconv.Itoa(i), Wave: number, Current: true, Record: wave.NewRecord(o.settings(i, Old), 0, time.Time{})}
		m.See(o.settings(i, Old), wave.Sample{At: w.now.Add(-soak), Complete: true}, soak)
		w.clusters = append(w.clusters, cluster{truth: truth{age: soakTicks, watchedFor: -1}, member: m, stored: m.Record, report: o.reportOf(&m)})
	}
	return w
}
