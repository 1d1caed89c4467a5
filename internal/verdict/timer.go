package verdict

import (
	"path"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// A stalled control plane ends Helm's wait at once, and Flux may roll back. So an operator gets some time first.
const (
	// StallAfter is for problems that only an operator ends. A template or a Secret of the same commit arrives
	// within that time.
	StallAfter = 2 * time.Minute
	// StallAfterRetries is for problems that a retry, a MachineHealthCheck or a slow provider may end.
	StallAfterRetries = 10 * time.Minute
)

// graces is how long each cause needs an operator before the control plane is stalled. The other causes never stall:
// a hold is intended, only its owner knows how long a hook takes, and an unreachable cluster may be healthy.
var graces = map[model.WaitCause]time.Duration{
	model.CauseDrain:        StallAfter, // the default limit for volumes ends a drain after the same 5 minutes
	model.CauseConfirmation: StallAfter,
	model.CausePrerequisite: StallAfter,
	model.CauseEndpoint:     StallAfter,
	model.CauseQuorumLost:   StallAfter,
	model.CauseOverdue:      StallAfter,
	model.CauseFailed:       StallAfter,
	model.CauseHealth:       StallAfter,
	model.CauseHostDeletion: StallAfterRetries,
	model.CauseJoin:         StallAfterRetries,
	model.CauseUnhealthy:    StallAfterRetries,
	model.CauseAlarm:        StallAfterRetries,
	model.CauseFailing:      StallAfterRetries,
}

// Grace returns how long a cause needs an operator before the control plane is stalled, and false for never.
func Grace(c model.WaitCause) (time.Duration, bool) {
	grace, stalls := graces[c]
	return grace, stalls
}

// concern is something that needs an operator now, or if it lasts.
type concern struct {
	// subject names the timer. All attempts of one task have the same subject.
	subject string
	cause   model.WaitCause
	// wait describes the concern.
	wait *model.Wait
	// proven is true if the observation alone shows that an operator is needed.
	proven bool
	// patience is how long the concern may last without progress, zero for no limit.
	patience time.Duration
	left     Left
	// began is set if the concern is older than its first observation.
	began time.Time
	// progressed is the last progress that left does not show, zero for none.
	progressed time.Time
	// grace replaces that of the cause, unless zero.
	grace       time.Duration
	neverStalls bool
}

// Timer measures how long a task or a problem has lasted without progress. An expired Timer stays expired until its
// subject ends or progresses, so neither a retry nor a restart of the manager hides a problem.
type Timer struct {
	Subject string
	Cause   model.WaitCause
	// Since is the begin, or the last progress.
	Since time.Time
	// ExpiredAt is since when an operator is needed, zero until then.
	ExpiredAt time.Time
	// Left is the least work that was seen. A pod that comes back and leaves again is no progress.
	Left Left
}

// Left is the remaining work of a drain or a deletion.
type Left struct {
	// Steps counts phases of deletions, or workers.
	Steps int
	// Objects counts the pods or volumes of the current step, nil if unknown.
	Objects *int
}

func (l Left) isLessThan(before Left) bool {
	if l.Steps != before.Steps {
		return l.Steps < before.Steps
	}
	return l.Objects != nil && before.Objects != nil && *l.Objects < *before.Objects
}

func timerOf(timers []Timer, subject string) (Timer, bool) {
	for _, t := range timers {
		if t.Subject == subject {
			return t, true
		}
	}
	return Timer{}, false
}

// timers returns one Timer for each subject that needs one.
func (j *judge) timers(concerns []concern) []Timer {
	out := slices.DeleteFunc(slices.Clone(j.Last.Timers), func(t Timer) bool {
		return !j.mayBeHidden(t) && !slices.ContainsFunc(concerns, func(c concern) bool { return c.subject == t.Subject })
	})
	for _, c := range concerns {
		switch i := slices.IndexFunc(out, func(t Timer) bool { return t.Subject == c.subject }); {
		case i >= 0:
			out[i] = j.advance(out[i], c)
		case c.proven, c.patience > 0:
			out = append(out, j.advance(j.start(c), c))
		}
	}
	return out
}

// mayBeHidden reports whether the subject of a timer may last although the decision does not show it.
func (j *judge) mayBeHidden(t Timer) bool {
	switch {
	case j.lostContact(), j.awaitsConnection():
		return true
	case t.Cause == model.CauseHealth: // a server in a crash loop is unhealthy in between
		return j.Decision.Action == nil && slices.ContainsFunc(j.s.Machines, func(m model.Machine) bool { return j.s.IsUnhealthy(&m) })
	case !isTask(t.Cause):
		return false
	case j.Decision.Action != nil:
		return true
	case t.Cause == model.CauseFailing:
		return j.waitsFor(model.CauseUnhealthy, model.CauseQuorumLost, model.CauseAlarm, model.CausePrerequisite)
	default: // the subject ends with the Machine
		m, _ := j.s.MachineByName(path.Base(t.Subject))
		return m.Deleting || (m.Change != nil && m.Change.Step == model.StepDrain)
	}
}

func isTask(c model.WaitCause) bool {
	return c == model.CauseDrain || c == model.CauseHostDeletion || c == model.CauseFailing
}

// awaitsConnection reports whether the planner leaves its work aside until the endpoint or another address responds.
func (j *judge) awaitsConnection() bool {
	return j.waitsFor(model.CauseEndpoint, model.CauseUnreachable)
}

func (j *judge) waitsFor(causes ...model.WaitCause) bool {
	return len(j.Decision.Waits) > 0 && slices.Contains(causes, j.Decision.Waits[0].Cause)
}

func (j *judge) start(c concern) Timer {
	t := Timer{Subject: c.subject, Cause: c.cause, Since: j.now, Left: c.left}
	if !c.began.IsZero() {
		t.Since = c.began.Truncate(time.Second)
	}
	if t.Since.Before(j.ResumedAt) {
		t.Since = j.ResumedAt
	}
	return t
}

func (j *judge) advance(t Timer, c concern) Timer {
	if c.left.isLessThan(t.Left) || c.progressed.Truncate(time.Second).After(t.Since) {
		t = j.start(c)
	}
	if t.Left.Objects == nil && t.Left.Steps == c.left.Steps {
		t.Left = c.left
	}
	if c.proven {
		t.Cause = c.cause
	}
	switch {
	case !t.ExpiredAt.IsZero():
	case c.patience > 0 && j.now.Sub(t.Since) >= c.patience:
		t.ExpiredAt = j.now // a patience can shrink, and an earlier time would use up the grace
		if t.Cause == model.CauseWork {
			t.Cause = model.CauseOverdue
		}
	case c.proven:
		t.ExpiredAt = j.now
	}
	return t
}
