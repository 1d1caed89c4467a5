package wave

import "slices"

// maxKnown is the number of values that a Field remembers.
const maxKnown = 8

// Field is the history of one setting.
type Field struct {
	Value string `json:"value,omitzero"`
	// Revision is when the field got its Value, zero if the field has never changed.
	Revision int64 `json:"revision,omitzero"`
	// Returned is true if the field has had its Value before. Previous is then the value in between.
	Returned bool   `json:"returned,omitzero"`
	Previous string `json:"previous,omitzero"`
	// Known are the values in the order of their first appearance, with the current one. Known is empty until the first change.
	Known []Known `json:"known,omitzero"`
	// Corrections are the other fields that have changed after a failure of the Value, and before the Value has worked.
	Corrections []string `json:"corrections,omitzero"`
}

// Known is a value that a field has had.
type Known struct {
	Value string `json:"value,omitzero"`
	// HasLasted is true if the value was once replaced after the servers had run it for the soak time.
	HasLasted bool `json:"hasLasted,omitzero"`
	// WasUndone is true if the field has returned from the value to an earlier one.
	WasUndone bool `json:"wasUndone,omitzero"`
	// FailedIn is the last revision that had a problem with the value, or that has withdrawn the value. Zero means none.
	FailedIn int64 `json:"failedIn,omitzero"`
}

func (f Field) indexOf(value string) int {
	return slices.IndexFunc(f.Known, func(k Known) bool { return k.Value == value })
}

// known returns what the field remembers about a value, zero for nothing.
func (f Field) known(value string) Known {
	if i := f.indexOf(value); i >= 0 {
		return f.Known[i]
	}
	return Known{}
}

// with returns the Field with an entry added or replaced.
func (f Field) with(k Known) Field {
	f.Known = slices.Clone(f.Known)
	if i := f.indexOf(k.Value); i >= 0 {
		f.Known[i] = k
		return f
	}
	if f.Known = append(f.Known, k); len(f.Known) > maxKnown {
		forgotten := 0
		if !slices.ContainsFunc(f.Known[1:], func(k Known) bool { return k.HasLasted }) {
			forgotten = 1 // a rollback returns to the last value that has worked
		}
		f.Known = slices.Delete(f.Known, forgotten, forgotten+1)
	}
	return f
}

// hasWithdrawn reports whether a value was rolled back, or replaced before it had worked.
func (f Field) hasWithdrawn(value string) bool {
	return value != f.Value && f.known(value).FailedIn > 0
}

// hasWorked reports whether the Value has worked since its last problem. worked is that of the Record.
func (f Field) hasWorked(worked int64) bool {
	failedIn := f.known(f.Value).FailedIn
	return f.Revision <= worked && (failedIn == 0 || failedIn < worked)
}

// stepsBack is the number of values that are newer than the Value. The same commits give the same number in each
// cluster, also if each cluster has its own values.
func (f Field) stepsBack() int { return len(f.Known) - 1 - f.indexOf(f.Value) }

// hasReturnedLike reports whether both fields have returned, and by the same number of values.
func (f Field) hasReturnedLike(other Field) bool {
	return f.Returned && other.Returned && f.stepsBack() == other.stepsBack()
}

// isRetry reports whether the field has returned to its newest value, which has never lasted.
func (f Field) isRetry() bool {
	return f.Returned && f.stepsBack() == 0 && !f.known(f.Value).HasLasted
}

// failedIn returns the Field after a problem with the Value.
func (f Field) failedIn(revision int64) Field {
	return f.with(Known{Value: f.Value, HasLasted: f.known(f.Value).HasLasted, FailedIn: revision})
}

// changedTo returns the Field after a change. worked is that of the Record.
func (f Field) changedTo(value string, revision, worked int64) Field {
	returns := f.indexOf(value) >= 0
	left := Known{Value: f.Value, WasUndone: returns, HasLasted: f.Revision <= worked || f.known(f.Value).HasLasted}
	if returns || !f.hasWorked(worked) {
		left.FailedIn = revision
	}
	next := Field{Value: value, Revision: revision, Known: f.with(left).Known}
	if !returns {
		return next.with(Known{Value: value})
	}
	next.Returned, next.Previous = true, f.Value
	return next
}
