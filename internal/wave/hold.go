package wave

import (
	"fmt"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// Reason is why a change may not begin. A higher value is more urgent.
type Reason int

// The reasons. Each describes a control plane of an earlier wave.
const (
	// Open means that nothing holds the change back.
	Open Reason = iota
	// LastLook means that the control plane has soaked, and is observed once more before the change begins.
	LastLook
	// Unconfirmed means that the control plane has not been observed healthy recently.
	Unconfirmed
	// MayArrive means that the control plane does not have the change, and may still get it.
	MayArrive
	// Resting means that the rollout is held, or waits for a window. Unlike Incomplete, that is planned.
	Resting
	// Soaking means that the control plane runs the change, and has not been healthy for long enough.
	Soaking
	// Incomplete means that the rollout has not ended.
	Incomplete
	// NotObserved means that no observation has the current spec.
	NotObserved
	// OlderVersion means that the spec has an older version than the change.
	OlderVersion
	// Paused means that the control plane is paused, and therefore not observed.
	Paused
	// Silent means that the control plane belongs to another manager, which does not answer.
	Silent
	// Failing means that the control plane has a problem now.
	Failing
	// Alone means that the earlier wave has no control plane left, and the change had not soaked there.
	Alone
	// Stopped means that an operator has to decide. Hold.Kind says why.
	Stopped
)

// Hold names a control plane of an earlier wave, and the Reason.
type Hold struct {
	Reason Reason
	// Blocker, Shard, Wave and Revision describe the control plane. IsGone is true if the Blocker is in no earlier wave now.
	// The Blocker of a Stop is empty if it is in another fleet.
	Blocker, Shard string
	Wave, Revision int64
	IsGone         bool
	// Kind and Field describe a Stop.
	Kind  Kind
	Field string
	// Detail is a correction that the later control plane lacks, or a text of a Sample.
	Detail string
	// IsOverdue is true after Barrier.Patience.
	IsOverdue bool
}

// hold accepts a nil peer, which is one that is gone.
func (p *peer) hold(r Reason) Hold {
	if p == nil || r == Open {
		return Hold{Reason: r, IsGone: p == nil}
	}
	h, last := Hold{Reason: r, Blocker: p.Name, Shard: p.Shard, Wave: p.Wave, Revision: p.Record.Revision}, &p.Watch.Last
	switch {
	case r == Failing && p.Watch.Loops:
		h.Detail = "a container restarts again and again; the last restart was that of " + last.LastRestart
	case r == Failing, r == Incomplete, r == Resting:
		h.Detail = last.Detail
	}
	return h
}

func (p *peer) stop(kind Kind, field string) Hold {
	h := p.hold(Stopped)
	h.Kind = kind
	h.Field = field
	return h
}

// Blocks reports whether the barrier stays closed for more than one observation.
func (h Hold) Blocks() bool { return h.Reason > LastLook || h.IsOverdue }

var stopTexts = map[Kind]string{
	Failed:   "has failed while the change of %s was waiting",
	Missed:   "may have rolled back a change of %s unobserved",
	Dropped:  "had the same change of %s, and the change was rolled back or replaced",
	Rejected: "has rolled back or corrected a change of %s, and no canary has soaked the value of the later wave since",
}

// Text returns a sentence about the Hold.
func (h Hold) Text(b Barrier) string {
	text := map[Reason]string{
		LastLook:     "is being observed once more",
		Unconfirmed:  "has not been observed healthy in the last " + model.FailureAfter.String(),
		MayArrive:    "may still get the change within " + b.Soak.String(),
		Resting:      "has not completed its rollout: " + h.Detail,
		Soaking:      "has not been observed healthy for " + b.Soak.String() + " yet",
		Incomplete:   "has not completed its rollout: " + h.Detail,
		NotObserved:  "has not been observed with its current spec",
		OlderVersion: "does not have the version in its spec",
		Paused:       "is paused",
		Silent:       "is not reported by the manager with --watch-filter=" + h.Shard,
		Failing:      "has a problem: " + h.Detail,
		Stopped:      fmt.Sprintf(stopTexts[h.Kind], h.Field),
	}[h.Reason]
	if h.Reason == Stopped && h.Detail != "" {
		text = fmt.Sprintf("has rolled back or corrected a change of %s, and has a value of %s since, which a later wave lacks", h.Field, h.Detail)
	}
	switch text = strings.TrimSuffix(text, ": "); {
	case h.Reason == Alone && b.HasFleets:
		return "no control plane of the awaited wave is left in the fleet, and the change had not soaked there"
	case h.Reason == Alone:
		return fmt.Sprintf("no control plane of wave %d is left, and the change had not soaked there", h.Wave)
	case h.IsGone && h.Blocker == "":
		return fmt.Sprintf("a control plane that is not in the fleet any more has stopped the change of %s", h.Field)
	case h.IsGone:
		return fmt.Sprintf("control plane %s, which is in no earlier wave now, %s", h.Blocker, text)
	case h.IsOverdue && h.Reason != Stopped:
		text += fmt.Sprintf(", and the wait has made no progress for %s", b.Patience().Round(time.Minute))
	}
	return fmt.Sprintf("control plane %s of wave %d %s", h.Blocker, h.Wave, text)
}

// Remedy returns what ends the Hold.
func (h Hold) Remedy() string {
	switch {
	case h.Reason == Stopped, h.Reason == Alone:
		return "revert the change in all clusters, or let a canary soak the same values"
	case h.Reason == Failing:
		return "repair the control plane, or revert the change in all clusters"
	case h.Reason == Paused:
		return "end the pause"
	case h.Reason == Silent:
		return "check that the manager runs, with the same release and flags as the other managers"
	case h.Reason == OlderVersion:
		return "upgrade the control plane first"
	case h.IsOverdue:
		return "find out why the control plane does not complete its rollout and stay healthy"
	default:
		return "wait"
	}
}
