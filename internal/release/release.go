// Package release is the table of what the releases of RKE2 change: settings that stop working, defaults, charts, and
// demands on the host. Admission, kubectl drover check and the preparation of a host all ask this table, and
// docs/reference/releases.md is generated from it.
package release

import (
	"slices"
	"sync"

	"github.com/drover-project/drover/internal/version"
)

// The range of minor versions that the table covers.
const (
	FirstMinor = 31
	LastMinor  = 37
)

// IsNewer reports whether a release is newer than the table. What such a release changes is unknown.
func IsNewer(v version.Version) bool {
	return v.HasNewerMinor(version.Version{Major: 1, Minor: LastMinor})
}

// Covers reports whether the table covers a release.
func Covers(v version.Version) bool { return v.Minor >= FirstMinor && !IsNewer(v) }

// Change is one row of the table.
type Change struct {
	// Since has the first releases with the change, and Until the first releases without it. An empty Since means
	// all earlier releases, and an empty Until all later ones.
	Since, Until Start
	Area         Area
	// Name is the flag or feature gate, for rows that the page shows in a list.
	Name string
	// Servers is true if the row is not about workers.
	Servers bool
	// The row applies to a node if all of When hold, and none of Unless.
	When, Unless []Condition
	// AtUpgrade is true if the row applies only to the upgrade that brings the change.
	AtUpgrade bool
	Effect    Effect
	// Problem says what happens, and Advice what to do. Neither contains a value of the user or the exact release.
	Problem, Advice string
	// If states the conditions that are no settings, for someone who can't see them. Without If, the row is silent
	// until the facts are known.
	If string
	// Field is the field to name if no setting is the cause.
	Field string
	// Source is where the row is from.
	Source string
}

// Area is what a change concerns.
type Area int

// The areas.
const (
	Settings Area = iota
	Charts
	Hosts
)

// Effect is how bad a change is for a node to which it applies.
type Effect int

// The effects, from the mildest to the worst.
const (
	// Caution means that the user should know.
	Caution Effect = iota
	// Disrupts means that RKE2 starts, and installs or removes something that the user has not asked for.
	Disrupts
	// Unprotected means that RKE2 starts, and ignores a setting that protects data.
	Unprotected
	// NoStart means that RKE2 or a component does not start.
	NoStart
)

// Refuses reports whether Drover refuses a setting with the effect.
func (e Effect) Refuses() bool { return e >= Unprotected }

// Changes returns all rows.
var Changes = sync.OnceValue(func() []Change {
	return slices.Concat(hostChanges(), settingChanges(), chartChanges(), argumentChanges())
})

// isIn reports whether a release has the change. The zero version stands for any release, so every change counts that
// comes with a later release.
func (c *Change) isIn(v version.Version) bool {
	if v.IsZero() {
		return len(c.Since) > 0 && len(c.Until) == 0
	}
	return c.Since.IsReached(v) && (len(c.Until) == 0 || !c.Until.IsReached(v))
}

// Start contains the first release of each minor version with a change, in ascending order. Earlier minor versions
// than the first never get the change, and later ones than the last have it from their beginning.
type Start []First

// First is the release v1.Minor.Patch+rke2rBuild. Build is 0 for the first build.
type First struct{ Minor, Patch, Build int }

// minor is the Start of a change that comes with a minor version.
func minor(number int) Start { return Start{{Minor: number}} }

// IsReached reports whether a release has the change. A release candidate counts as its release.
func (s Start) IsReached(v version.Version) bool {
	if len(s) == 0 {
		return true
	}
	v.Pre = ""
	first := s.firstFor(v)
	return v.Compare(version.Version{Major: 1, Minor: first.Minor, Patch: first.Patch, Release: first.Build}) >= 0
}

// Next returns the first release with the change to which a release can upgrade.
func (s Start) Next(v version.Version) string { return s.firstFor(v).String() }

func (s Start) firstFor(v version.Version) First {
	for _, first := range s {
		if v.Minor <= first.Minor {
			return first
		}
	}
	return s[len(s)-1]
}

// String returns the name of the release.
func (f First) String() string {
	return version.Version{Major: 1, Minor: f.Minor, Patch: f.Patch, Release: max(f.Build, 1)}.String()
}
