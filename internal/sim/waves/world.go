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
	"strings"
	"time"

	"github.com/drover-project/drover/internal/wave"
)

// Time passes in ticks. The clock of a state is always now, so a tick moves all stored times back.
const (
	tick      = time.Hour
	soakTicks = 2
)

var now = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// Value is the content of the one setting that commits change.
type Value uint8

// The values. All clusters begin with Old.
const (
	Old Value = iota
	Bad
	Good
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
	// Faults is the highest number of faults on a path. A rollback is no fault.
	Faults uint8
}

// truth is what is true about a cluster.
type truth struct {
	// git is what the last commit asks for, and from is what a revert returns to.
	git, spec, runs, from Value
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
	switch o.Kind {
	case Version:
		return wave.Settings{wave.Version: fmt.Sprintf("v1.36.%d+rke2r1", v)}
	case Own:
		return wave.Settings{"files": fmt.Sprint(cluster, v)}
	default:
		return wave.Settings{"files": fmt.Sprint(v)}
	}
}

func (o Options) start() world {
	w := world{faults: o.Faults}
	for i, number := range o.Waves {
		record := wave.NewRecord(o.settings(i, Old), 0)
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

// key returns the same text for states that behave the same. Only the differences between revisions matter.
func (w world) key() string {
	b := []byte{w.commits, w.lag, w.faults}
	flags := func(all ...bool) {
		var bits byte
		for i, set := range all {
			if set {
				bits |= 1 << i
			}
		}
		b = append(b, bits)
	}
	for i := range w.clusters {
		c := &w.clusters[i]
		r, watch := c.member.Record, c.member.Watch
		b = append(b, byte(c.git), byte(c.spec), byte(c.runs), byte(c.from), c.age, byte(c.watchedFor), c.edits, byte(watch.Last.Health))
		b = append(b, byte(watch.Setbacks), byte(watch.Last.HealthyFor/tick))
		flags(c.isDue, c.broken, c.offline, c.paused, c.troubleLasts, c.isStale, c.member.Current, c.member.Paused)
		flags(watch.Soaked, watch.Last.Waits, watch.Last.Complete, watch.Revision == r.Revision, watch.Last.Watched)
		for _, t := range c.times() {
			b = append(b, byte(min(now.Sub(*t)/tick, soakTicks+1)))
		}
		b = append(b, byte(min(r.Generation-c.stored.Generation, 2)))
		for _, r := range []wave.Record{r, c.stored} {
			for name, f := range r.Fields { // there is one
				flags(r.Failed, r.HasGap, r.Worked == r.Revision, f.Revision > 0, f.Revision <= r.Worked)
				b = append(b, f.Value+"/"+f.Before+"/"+watch.Last.Running[name]+"/"+strings.Join(f.Withdrawn, "/")...)
			}
		}
		b = append(b, '|')
	}
	return string(b)
}
