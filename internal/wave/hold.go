package wave

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// Reason is why a control plane keeps a later wave from beginning. A lower value is more urgent.
type Reason int

// The reasons. Hold.Text describes each.
const (
	Open Reason = iota
	Withdrawn
	RolledBack
	Corrected
	Gap
	Failing
	Unstable
	Paused
	Offline
	OlderVersion
	NotObserved
	Incomplete
	Soaking
	MayArrive
	LastLook
)

// Hold names a control plane of an earlier wave, and the Reason.
type Hold struct {
	Reason Reason
	// Blocker, Wave and Revision describe the control plane.
	Blocker        string
	Wave, Revision int64
	// Detail is the name of a field, or the Detail of a Sighting.
	Detail string
}

// Blocks reports whether the barrier stays closed for more than one observation.
func (h Hold) Blocks() bool { return h.Reason != Open && h.Reason != LastLook }

// isBefore reports whether h is the better explanation. Rollout slots go by name, so the last name stays true longest.
func (h Hold) isBefore(other Hold) bool {
	return cmp.Or(cmp.Compare(h.rank(), other.rank()), cmp.Compare(h.Wave, other.Wave), cmp.Compare(h.Reason, other.Reason),
		cmp.Compare(other.Blocker, h.Blocker)) < 0
}

// rank puts the earliest wave first among the usual steps, because the waves between wait for that wave too.
func (h Hold) rank() Reason {
	if h.Reason == Soaking {
		return Incomplete
	}
	return h.Reason
}

// Text returns a sentence whose subject is the Blocker.
func (h Hold) Text(soak time.Duration) string {
	withDetail := func(text string) string { return strings.TrimSuffix(text+": "+h.Detail, ": ") }
	var text string
	switch h.Reason {
	case Open:
		return ""
	case Withdrawn:
		text = "had the same change of " + h.Detail + ", and the change was rolled back or replaced"
	case RolledBack:
		text = "has rolled back its last change of " + h.Detail
	case Corrected:
		text = "has run the change successfully only with a change of " + h.Detail + ", which a later wave lacks"
	case Gap:
		text = "lacks the change of " + h.Detail + ", and may have rolled the change back unobserved"
	case Failing:
		text = withDetail("has a problem")
	case Unstable:
		text = "does not stay healthy for " + soak.String()
		if h.Detail != "" {
			text += "; the last restart was that of " + h.Detail
		}
	case Paused:
		text = "is paused"
	case Offline:
		text = "is unreachable"
	case OlderVersion:
		text = "does not have the version in its spec"
	case NotObserved:
		text = "has not been observed with its current spec"
	case Incomplete:
		text = withDetail("has not completed its rollout")
	case Soaking:
		text = "has not been observed healthy for " + soak.String() + " yet"
	case MayArrive:
		text = "may still get the change within " + soak.String()
	case LastLook:
		text = "is being observed once more"
	}
	return fmt.Sprintf("control plane %s of wave %d %s", h.Blocker, h.Wave, text)
}

// Remedy returns what ends the Hold.
func (h Hold) Remedy() string {
	switch h.Reason {
	case Withdrawn, RolledBack, Gap:
		return "revert the change in all clusters, or give all clusters a corrected change"
	case Corrected:
		return "give all clusters the correction, or revert the change in all clusters"
	case Failing, Unstable:
		return "repair the control plane, or revert the change in all clusters"
	case Paused:
		return "end the pause"
	case Offline:
		return "restore the connection to the cluster"
	case OlderVersion:
		return "upgrade the control plane first"
	default:
		return "wait"
	}
}
