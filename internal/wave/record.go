// Package wave decides whether a control plane may begin a change, given the control planes of earlier waves.
//
// The package is pure. A Record is what must survive a restart of the manager. A Watch is only in memory, so a restart
// closes the barrier until the earlier waves have been observed for the soak time again.
package wave

import (
	"slices"
	"time"
)

// Settings are the values that configure servers, by field. A value is a digest, except for Version. A field that is
// not set has no entry.
type Settings map[string]string

const (
	// Version is the field that contains the RKE2 version.
	Version = "version"
	// Restart is the field that requests a rollout without a change.
	Restart = "rollout.after"
)

// Record is the history of the settings of one control plane. A rollback leaves healthy servers and an old spec, so only
// the Record shows that there was a change. The methods never modify their receiver.
type Record struct {
	// Revision counts the changes of the settings, from 1.
	Revision int64 `json:"revision"`
	// Worked is the last revision that the servers have run for the soak time.
	Worked int64 `json:"worked,omitzero"`
	// Failed is true from a problem with the current revision until the control plane has been healthy for the soak time.
	Failed bool `json:"failed,omitzero"`
	// Unfinished is true from the begin of the rollout of the current revision, or from a problem, until the rollout is complete.
	Unfinished bool `json:"unfinished,omitzero"`
	// IsStep is true if the version is only a step of an upgrade over several minor versions.
	IsStep bool `json:"isStep,omitzero"`
	// Generation is that of the last spec that Drover has seen.
	Generation int64 `json:"generation"`
	// HasGap is true if a change may have come and gone unobserved since the current revision began.
	HasGap bool             `json:"hasGap,omitzero"`
	Fields map[string]Field `json:"fields,omitzero"`
}

// NewRecord returns the Record of a control plane whose servers run with these settings.
func NewRecord(running Settings, generation int64) Record {
	r := Record{Revision: 1, Generation: generation, Fields: map[string]Field{}}
	for name, value := range running {
		r.Fields[name] = Field{Value: value}
	}
	return r
}

// withSpec returns the Record after Drover has seen a spec.
func (r Record) withSpec(spec Settings, generation int64) Record {
	next := r
	next.Generation = generation
	changed, hasMissedSpecs := r.differences(spec), generation > r.Generation+1
	if len(changed) == 0 {
		next.HasGap = r.HasGap || hasMissedSpecs
		return next
	}
	next.Revision++
	next.Failed, next.Unfinished, next.HasGap = false, false, false
	// A topology replaces a step as soon as the servers have it, and each later cluster has to take the same step.
	passesStep := r.IsStep && !r.Failed && slices.Contains(changed, Version)
	worked := r.Worked
	if passesStep {
		worked = r.Revision
	}
	next.IsStep = r.IsStep && !slices.Contains(changed, Version)
	next.Fields = map[string]Field{}
	for name, f := range r.Fields {
		if !passesStep && r.suspects(f) {
			f = f.failedIn(r.Revision)
		}
		next.Fields[name] = f
	}
	for _, name := range changed {
		next.Fields[name] = next.Fields[name].changedTo(spec[name], next.Revision, worked)
		next.HasGap = next.HasGap || (hasMissedSpecs && next.Fields[name].Returned)
	}
	for name, f := range next.Fields {
		if failedIn := f.known(f.Value).FailedIn; failedIn > 0 && !f.hasWorked(r.Worked) {
			f.Corrections = next.changedSince(failedIn, name)
			next.Fields[name] = f
		}
	}
	return next
}

// suspects reports whether a field may be the cause of a problem with the current revision.
func (r Record) suspects(f Field) bool {
	isUnproven := r.Worked == 0 || f.Revision == r.Revision || !f.hasWorked(r.Worked)
	return isUnproven && (r.Failed || r.Unfinished)
}

func (r Record) differences(spec Settings) []string {
	var names []string
	for name, f := range r.Fields {
		if f.Value != spec[name] {
			names = append(names, name)
		}
	}
	for name := range spec {
		if _, known := r.Fields[name]; !known {
			names = append(names, name)
		}
	}
	return names
}

// changedSince returns the sorted names of the fields whose change may have corrected another field.
func (r Record) changedSince(revision int64, corrected string) []string {
	var names []string
	for name, f := range r.Fields {
		if f.Revision > revision && name != corrected && name != Restart {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// withWatch returns the Record with what a Watch shows about the current revision. If no later wave waits, the health
// checks are not read, and a revision has worked after the soak time without a known problem.
func (r Record) withWatch(w Watch, now time.Time, soak time.Duration) Record {
	hasLasted := now.Sub(w.CompleteSince) >= soak && w.Last.Health == NotChecked
	if w.Revision != r.Revision {
		return r
	}
	r.IsStep = r.IsStep || w.Last.IsStep
	r.Unfinished = !w.Last.Complete && (r.Unfinished || w.Last.HasBegun || w.Last.NeedsOperator)
	switch {
	case !w.Last.Complete:
	case w.Last.Health == Unhealthy && w.Last.Watched, w.Setbacks > 0:
		r.Failed = true
	case w.Soaked, hasLasted && !r.Failed:
		r.Worked, r.Failed = r.Revision, false
	}
	return r
}
