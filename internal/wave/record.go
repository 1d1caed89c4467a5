// Package wave decides whether a control plane may begin a change, given the control planes of earlier waves. The rules
// are at the top of docs/operate/waves.md.
//
// The package is pure. A SettingsRecord is what must survive a restart of the manager and a move. A Watch is only in memory, so
// a restart closes the barrier until the earlier waves have been observed for the soak time again. All times are by
// the clock of one manager: an Offset translates those of another shard.
package wave

import (
	"cmp"
	"maps"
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

// SettingsRecord is what Drover remembers about the settings of one control plane. A copy shares its maps, so a method clones a
// map before it writes.
type SettingsRecord struct {
	// Revision counts the changes of the settings and the missed specs, from 1.
	Revision int64 `json:"revision"`
	// Generation is that of the last spec that Drover has seen.
	Generation int64 `json:"generation"`
	// Created is zero for a control plane that ran before Drover first saw it.
	Created time.Time `json:"created,omitzero"`
	// ChangedAt is when the revision began, and SoakedAt when a change has last soaked.
	ChangedAt time.Time `json:"changedAt"`
	SoakedAt  time.Time `json:"soakedAt,omitzero"`
	// GapAt is when Drover last found that it had missed a spec.
	GapAt time.Time `json:"gapAt,omitzero"`
	// Failed is true from a lasting problem until the control plane has soaked. Unfinished is true while the rollout of
	// the revision is under way, and HasRun after that.
	Failed     bool `json:"failed,omitzero"`
	Unfinished bool `json:"unfinished,omitzero"`
	HasRun     bool `json:"hasRun,omitzero"`
	// IsStep is true if the version is only a step of an upgrade over several minor versions.
	IsStep bool             `json:"isStep,omitzero"`
	Fields map[string]Field `json:"fields,omitzero"`
	Wait   Wait             `json:"wait,omitzero"`
}

// Field is one setting.
type Field struct {
	Value string `json:"value,omitzero"`
	// Since is when the field got its Value, or was last rejected.
	Since time.Time `json:"since,omitzero"`
	// Soaked is the last value that has soaked, and Previous the value before Value.
	Soaked   string `json:"soaked,omitzero"`
	Previous string `json:"previous,omitzero"`
	// IsDropped is true if Previous was rejected, or has not soaked.
	IsDropped bool `json:"isDropped,omitzero"`
	// RejectedAt is when a value was last rolled back, replaced before it had soaked, or followed by what may be its
	// correction. The field had that value from RejectedFrom.
	RejectedAt   time.Time `json:"rejectedAt,omitzero"`
	RejectedFrom time.Time `json:"rejectedFrom,omitzero"`
	// Cleared is when this control plane last withdrew or completed a change that earlier waves may reject. A value that
	// an earlier wave got before that time no longer stops the control plane.
	Cleared time.Time `json:"cleared,omitzero"`
}

// NewRecord returns the SettingsRecord of a control plane whose servers run with these settings.
func NewRecord(running Settings, generation int64, created time.Time) SettingsRecord {
	r := SettingsRecord{Revision: 1, Generation: generation, Created: created, Fields: map[string]Field{}}
	for name, value := range running {
		r.Fields[name] = Field{Value: value, Soaked: value, Previous: value, Since: created}
	}
	return r
}

// unsoaked returns the fields whose value has not soaked, with the last value that has.
func (r *SettingsRecord) unsoaked() Settings {
	out := Settings{}
	for name, f := range r.Fields {
		if f.Value != f.Soaked {
			out[name] = f.Soaked
		}
	}
	return out
}

// Differences returns the fields in which two Settings differ, with the values of the first.
func Differences(from, to Settings) Settings {
	out := Settings{}
	for _, settings := range []Settings{from, to} {
		for name := range settings {
			if from[name] != to[name] {
				out[name] = from[name]
			}
		}
	}
	return out
}

// seeSpec records a spec. isGated reports whether the new value of a field has to wait for the earlier waves.
func (m *Member) seeSpec(spec Settings, now time.Time, isGated func(name string) bool) {
	r := &m.Record
	r.ChangedAt = cmp.Or(r.ChangedAt, now)
	changed := Differences(r.values(), spec)
	if len(changed) == 0 {
		return
	}
	// A topology replaces a step as soon as the servers have it, and each later cluster has to take the same step.
	passesStep := r.IsStep && !r.Failed && r.Fields[Version].Value != spec[Version]
	// Example: the canary runs a new kubelet argument, and gets a new file before the argument has soaked. The file may
	// correct a harm that no check shows, so the argument counts as rejected.
	hasReachedServers := r.Failed || r.Unfinished || r.HasRun
	mayBeCorrection := hasReachedServers && !passesStep && !m.Passed
	fields := map[string]Field{}
	for name, f := range r.Fields {
		isSuspect := f.Value != f.Soaked || (r.Failed && f.Since.Equal(r.ChangedAt))
		switch {
		case passesStep:
			f.Soaked = f.Value
		case m.Passed:
			f.RejectedAt = time.Time{}
			f.RejectedFrom = time.Time{}
			f.IsDropped = false
		case mayBeCorrection && isSuspect:
			f = f.rejected(now)
		}
		fields[name] = f
	}
	for name := range changed {
		f := fields[name]
		returns := spec[name] == f.Previous || spec[name] == f.Soaked
		// Example: v1, v2, v3 before v2 has soaked. That rejects v2, but only in the first wave: a later wave that still
		// waited with v2 has learned nothing about it.
		replacesUnsoaked := f.Value != f.Soaked && !m.IsLater
		// Example: v1, v2, v1. To remove the request for a restart afterwards is no rollback.
		isRollback := returns && name != Restart
		if replacesUnsoaked || isRollback {
			f = f.rejected(now)
		}
		switch {
		case returns && isGated(name): // the withdrawn value is back
			f.Cleared = time.Time{}
		case returns:
			f.Cleared = now
			r.Wait.Stops = maps.Clone(r.Wait.Stops)
			delete(r.Wait.Stops, name)
		}
		hasFailed := r.Failed && !m.Passed
		f.IsDropped = f.Value != f.Soaked || f.RejectedAt.Equal(now) || hasFailed
		f.Previous = f.Value
		f.Value = spec[name]
		f.Since = now
		fields[name] = f
	}
	r.IsStep = r.IsStep && r.Fields[Version].Value == spec[Version]
	r.Revision++
	r.ChangedAt = now
	r.Fields = fields
	r.Failed = false
	r.Unfinished = false
	r.HasRun = false
}

// values returns the recorded spec.
func (r *SettingsRecord) values() Settings {
	out := Settings{}
	for name, f := range r.Fields {
		out[name] = f.Value
	}
	return out
}

func (f Field) rejected(now time.Time) Field {
	if !f.RejectedAt.Equal(now) {
		f.RejectedFrom = cmp.Or(f.Since, now)
		f.RejectedAt = now
		f.Since = now
	}
	return f
}

// seeWatch records what a Watch shows. Without health checks, a change has also soaked after the soak time without a
// known problem. If the checks prove something to others, only Watched observations count.
func (r *SettingsRecord) seeWatch(w *Watch, now time.Time, soak time.Duration, provesToOthers bool) {
	if w.Revision != r.Revision {
		return
	}
	last := &w.Last
	needsChecks := last.HasChecks && provesToOthers
	showsNoProblem := last.Health == NotChecked && !needsChecks
	hasLasted := last.Complete && showsNoProblem && now.Sub(w.CalmSince) >= soak
	isOnTrial := len(r.unsoaked()) > 0
	hasSoaked := (w.Soaked || hasLasted) && !w.isFailing()
	if last.Complete && (r.Unfinished || hasSoaked) {
		r.endWait()
	}
	r.IsStep = r.IsStep || last.IsStep
	r.HasRun = r.HasRun || last.Complete
	hasBegun := r.Unfinished || last.HasBegun || last.NeedsOperator
	r.Unfinished = hasBegun && !last.Complete
	switch {
	case hasSoaked && isOnTrial:
		r.Failed = false
		r.SoakedAt = now
		r.Fields = maps.Clone(r.Fields)
		for name, f := range r.Fields {
			f.Soaked = f.Value
			r.Fields[name] = f
		}
	case hasSoaked:
		r.Failed = false
	case last.Complete && (isOnTrial || last.Watched):
		r.Failed = r.Failed || w.isFailing()
	}
}

// endWait records that the servers have the spec, so that what has stopped this change does not stop the next one.
func (r *SettingsRecord) endWait() {
	r.Fields = maps.Clone(r.Fields)
	for name, stop := range r.Wait.Stops {
		if stop.Kind == Rejected {
			f := r.Fields[name]
			f.Cleared = stop.From.Add(time.Nanosecond)
			r.Fields[name] = f
		}
	}
	r.Wait = Wait{}
}
