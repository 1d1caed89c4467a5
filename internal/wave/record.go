// Package wave decides whether a control plane may begin a change, given the control planes of earlier waves.
//
// The package is pure. A Record is what must survive a restart of the manager. A Watch is only in memory, so a restart
// closes the barrier until the earlier waves have been observed for the soak time again.
package wave

import (
	"maps"
	"slices"
	"time"
)

// Settings are the values that configure servers, by field. A value is a digest, except for Version. A field that is
// not set has no entry.
type Settings map[string]string

// Version is the field that contains the RKE2 version.
const Version = "version"

// maxWithdrawn is the number of withdrawn values that a Field remembers.
const maxWithdrawn = 8

// Record is the history of the settings of one control plane. A rollback leaves healthy servers and an old spec, so only
// the Record shows that there was a change. The methods never modify their receiver.
type Record struct {
	// Revision counts the changes of the settings, from 1.
	Revision int64 `json:"revision"`
	// Worked is the last revision that the servers have run for the soak time.
	Worked int64 `json:"worked,omitzero"`
	// Failed is true from a problem with the current revision until the control plane has been healthy for the soak time.
	Failed bool `json:"failed,omitzero"`
	// Generation is that of the last spec that Drover has seen.
	Generation int64 `json:"generation"`
	// HasGap is true if a change may have come and gone unobserved since the current revision began.
	HasGap bool             `json:"hasGap,omitzero"`
	Fields map[string]Field `json:"fields,omitzero"`
}

// Field is the history of one setting.
type Field struct {
	Value string `json:"value,omitzero"`
	// Revision is when the field got its Value, zero if the field has never changed.
	Revision int64 `json:"revision,omitzero"`
	// Before is the last other value that has worked. After a rollback, Before equals Value.
	Before string `json:"before,omitzero"`
	// Withdrawn are values that were rolled back, or replaced before they had worked.
	Withdrawn []string `json:"withdrawn,omitzero"`
}

// IsRolledBack reports whether the last change of the field has set the field back.
func (f Field) IsRolledBack() bool { return f.Revision > 0 && f.Value == f.Before }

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
	changed := r.differences(spec)
	if len(changed) == 0 {
		next.HasGap = r.HasGap || generation > r.Generation+1
		return next
	}
	next.Revision++
	next.Failed, next.HasGap = false, false
	next.Fields = map[string]Field{}
	maps.Copy(next.Fields, r.Fields)
	for _, name := range changed {
		f := r.Fields[name]
		f = f.changedTo(spec[name], f.Revision <= r.Worked)
		f.Revision = next.Revision
		next.Fields[name] = f
	}
	return next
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

func (f Field) changedTo(value string, hasWorked bool) Field {
	f.Withdrawn = slices.DeleteFunc(slices.Clone(f.Withdrawn), func(w string) bool { return w == value })
	isRollback := f.Revision > 0 && value == f.Before
	switch {
	case f.IsRolledBack(): // the value has worked before
	case hasWorked && !isRollback:
		f.Before = f.Value
	default:
		f.Withdrawn = append(f.Withdrawn, f.Value)
		f.Withdrawn = f.Withdrawn[max(0, len(f.Withdrawn)-maxWithdrawn):]
	}
	f.Value = value
	return f
}

// withWatch returns the Record with what a Watch shows about the current revision. If no later wave waits, the health
// checks are not read, and a revision has worked after the soak time without a known problem.
func (r Record) withWatch(w Watch, now time.Time, soak time.Duration) Record {
	hasLasted := now.Sub(w.CompleteSince) >= soak && w.Last.Health == NotChecked
	switch {
	case w.Revision != r.Revision, !w.Last.Complete:
	case w.Last.Health == Unhealthy && w.Last.Watched:
		r.Worked, r.Failed = min(r.Worked, r.Revision-1), true
	case w.Soaked, hasLasted && !r.Failed:
		r.Worked, r.Failed = r.Revision, false
	}
	return r
}
