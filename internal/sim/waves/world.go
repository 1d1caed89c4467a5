// Package waves is a model of a small fleet around the barrier of package wave, and explores all states of the model.
//
// The model has commits that reach the clusters one by one, a bad change whose harm shows late, rollbacks, pauses, lost
// connections, failures and restarts of the manager. One rollout is one step, because the planner's explorer covers the
// servers. The model knows the truth about each cluster, and the barrier knows only what a manager has observed.
package waves

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/drover-project/drover/internal/wave"
)

// Time passes in ticks. The clock of a state is always now, so a tick moves all stored times back.
const (
	tick      = time.Hour
	soakTicks = 2
)

var now = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// Value is the content of the settings that commits change.
type Value uint8

// The values. All clusters begin with Old.
const (
	Old Value = iota
	Bad
	Good
	// Corrected is Bad with a second setting that makes Bad harmless.
	Corrected
)

// Kind is how the setting looks to the barrier.
type Kind uint8

// The kinds.
const (
	// Shared is a setting that has the same text in all clusters.
	Shared Kind = iota
	// Own is a setting whose text differs from cluster to cluster.
	Own
	// Version is the RKE2 version.
	Version
)

// Commit gives a Value to the clusters of a range of waves.
type Commit struct {
	Value       Value
	First, Last int64
}

// Options describe one exploration.
type Options struct {
	// Waves contains the wave of each cluster, in ascending order.
	Waves []int64
	Kind  Kind
	// Commits are made in this order, each at any moment after the one before has reached all its clusters.
	Commits []Commit
	// HadBad is the number of clusters, from the first, that have run Bad before Old, when Bad was harmless.
	HadBad int
	// Retries is true if a tool applies a change again that it has rolled back.
	Retries bool
	// Faults is the highest number of faults on a path. A rollback is no fault.
	Faults uint8
}

// truth is what is true about a cluster.
type truth struct {
	// git is what the last commit asks for, and from is what a revert returns to.
	git, spec, runs, from Value
	// released is the spec before Bad.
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
	// isStale is true if the cluster has changed since its last reconcile.
	isStale bool
	// edits is the number of changes of the spec that the Record lacks, up to 2.
	edits uint8
}

// cluster is a cluster with the manager's knowledge.
type cluster struct {
	truth
	member   wave.Member
	standing wave.Standing
	// stored is the Record in the API, which is not written during a pause.
	stored wave.Record
}

type world struct {
	clusters []cluster
	// commits is the number of commits so far, and lag the number of ticks since the last one.
	commits, lag, faults uint8
}

func (w world) clone() world {
	w.clusters = slices.Clone(w.clusters)
	return w
}

// isUnhealthy reports whether the workloads fail. The harm of the bad change shows one tick after the rollout.
func (c *truth) isUnhealthy() bool { return c.broken || (c.runs == Bad && c.age > 0) }

// needsTurn reports whether the pending change is no revert.
func (c *truth) needsTurn() bool { return c.spec != c.runs && c.spec != c.from }

func (o Options) settings(cluster int, v Value) wave.Settings {
	if v == Corrected {
		out := o.settings(cluster, Bad)
		out["arguments"] = o.settings(cluster, Good)["files"]
		return out
	}
	switch o.Kind {
	case Version:
		return wave.Settings{wave.Version: fmt.Sprintf("v1.36.%d+rke2r1", v)}
	case Own:
		return wave.Settings{"files": fmt.Sprint(cluster, v)}
	default:
		return wave.Settings{"files": fmt.Sprint(v)}
	}
}

// running returns the settings in which the servers of a cluster differ from the spec.
func (o Options) running(i int, c *cluster) wave.Settings {
	runs, spec, out := o.settings(i, c.runs), o.settings(i, c.spec), wave.Settings{}
	for _, settings := range []wave.Settings{runs, spec} {
		for name := range settings {
			if runs[name] != spec[name] {
				out[name] = runs[name]
			}
		}
	}
	return out
}

func (o Options) firstRecord(i int) wave.Record {
	if i >= o.HadBad {
		return wave.NewRecord(o.settings(i, Old), 0)
	}
	m := wave.Member{Record: wave.NewRecord(o.settings(i, Bad), 0)}
	for _, at := range []time.Time{now.Add(-soakTicks * tick), now} {
		m.See(o.settings(i, Old), 0, wave.Sighting{At: at, Complete: true}, soakTicks*tick)
	}
	return m.Record
}

func (o Options) start() world {
	w := world{faults: o.Faults}
	for i, number := range o.Waves {
		record := o.firstRecord(i)
		w.clusters = append(w.clusters, cluster{
			truth:  truth{age: soakTicks, watchedFor: -1, isStale: true},
			member: wave.Member{Name: strconv.Itoa(i), Wave: number, Record: record},
			stored: record,
		})
	}
	return w
}

// times returns all times that the manager remembers about a cluster.
func (c *cluster) times() []*time.Time {
	w := &c.member.Watch
	return []*time.Time{&w.WaitsSince, &w.CompleteSince, &w.UnhealthySince, &w.HealthyAt, &c.member.AskedAt}
}
