package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/management/eventseries"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/verdict"
)

// WaitingEvent reports a wait once, after 10 seconds at the earliest. If you have to act, the event is a warning and
// comes immediately.
//
// Normal or Warning event on: RKE2ControlPlane, and the Machine that waits.
const WaitingEvent = "Waiting"

// reportedAfter is the minimum duration of a wait before it is reported. Most waits of a
// rollout are shorter, and an event for each of them would hide the others.
const reportedAfter = 10 * time.Second

// WaitStart is the begin of a wait, and whether the wait was reported.
type WaitStart struct {
	Since    time.Time
	Reported bool
}

// LongWait is a wait that has lasted for a while or needs an operator, with its event.
type LongWait struct {
	// Rule is the rule that waits.
	Rule string
	// Machine is the Machine that waits, empty for the control plane.
	Machine string
	// NeedsOperator is true if the wait does not end without an action by an
	// operator.
	NeedsOperator bool
	// Action is the action of the event. Each wait and each note has its own action, because the
	// events API merges events with the same action, and keeps the first note. The action begins with the rule.
	Action string
	// Note is the text of the event.
	Note string
}

// LongWaits returns the current waits by identity, and the waits that have to be reported
// now. before is the first result of the previous call. Two waits are equal if rule,
// Machine and blockers are equal, so that a changed number in the message does not create
// an event.
func LongWaits(before map[string]WaitStart, d model.Decision, now time.Time) (map[string]WaitStart, []LongWait) {
	waits := make(map[string]WaitStart, len(d.Waits))
	var due []LongWait
	for _, w := range d.Waits {
		id := identity(w)
		start, known := before[id]
		if !known {
			start.Since = now
		}
		if !start.Reported && (w.NeedsOperator || now.Sub(start.Since) >= reportedAfter) {
			start.Reported = true
			note := noteOf(w)
			due = append(due, LongWait{Rule: w.Rule, Machine: w.Machine, NeedsOperator: w.NeedsOperator, Action: id + "|" + note, Note: note})
		}
		waits[id] = start
	}
	return waits, due
}

// noteOf returns the text of the event for a wait.
func noteOf(w model.Wait) string {
	var link string
	if w.NeedsOperator {
		link = model.SeeRunbook(verdict.Runbook(w))
	}
	return eventseries.Note(model.Stable(WaitText(w)), link)
}

// identity returns the key by which waits are compared. A wait that starts to
// need an operator is a new wait.
func identity(w model.Wait) string {
	var blockers []string
	for _, b := range w.Blockers {
		blockers = append(blockers, b.Kind+"/"+b.Name)
	}
	slices.Sort(blockers)
	return fmt.Sprintf("%s|%s|%s|%t", w.Rule, w.Machine, strings.Join(blockers, ","), w.NeedsOperator)
}
