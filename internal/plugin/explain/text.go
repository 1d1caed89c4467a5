package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
)

// The maximum number of lines of each kind, to fit on a screen.
const (
	mostBlockingObjects = 4
	mostBlockers        = 3
	mostOptions         = 3
	mostWaits           = 2
	// mostDetail is the maximum length of the Machine controller's own text.
	mostDetail = 200
)

// page collects lines with a heading on the left.
type page struct{ strings.Builder }

// indent is the width of the headings.
const indent = 12

func (p *page) line(heading, format string, args ...any) {
	text := Printable(strings.TrimSpace(fmt.Sprintf(format, args...)))
	fmt.Fprintf(&p.Builder, "%-*s%s\n", indent, heading, text)
}

// atMost yields the first items of a list, and then writes a line with the number of the others.
func atMost[T any](p *page, most int, items []T) func(yield func(int, T) bool) {
	return func(yield func(int, T) bool) {
		for i, item := range items[:min(most, len(items))] {
			if !yield(i, item) {
				return
			}
		}
		if len(items) > most {
			p.line("", "and %d more", len(items)-most)
		}
	}
}

// Text returns the Explanation for a terminal.
func (e Explanation) Text() string {
	e = e.Quiet()
	p := &page{}
	p.WriteString(e.headline() + "\n")
	p.line(headCluster, "%s/%s, control plane %s, %s", e.Namespace, e.Cluster, e.ControlPlane, e.Version)
	for _, reason := range e.Paused {
		p.line(headPaused, "%s", reason)
	}
	for _, text := range e.Holds {
		if !slices.ContainsFunc(e.Waits[:min(len(e.Waits), mostWaits)], func(w Wait) bool { return w.Message == text }) {
			p.line(headHeld, "%s", cut(text, 2*mostDetail))
		}
	}
	if e.Limited != "" {
		p.line(headNote, "limited view: %s. The waits are those that the controller reported", e.Limited)
	}
	p.line(headServers, "%s", e.Servers.text())
	e.Rotation.write(p)
	e.writeSchedule(p)
	e.writeHealth(p)
	if e.Leaving != nil {
		e.Leaving.write(p, e.Now)
	}
	e.writeChanges(p)
	e.writeWaits(p)
	e.writeBlockingObjects(p)
	e.writeDrains(p)
	for _, failure := range e.Failures {
		p.line(headError, "%s", failure)
	}
	e.writeVerdict(p)
	for _, text := range e.Warnings {
		p.line(headWarning, "%s", text)
	}
	for _, text := range e.Notes {
		p.line(headNote, "%s", text)
	}
	e.writeRepairs(p)
	if e.State != Settled {
		p.line(headNext, "%s", e.Next)
	}
	for i, option := range e.Options {
		heading := headYouCan
		if i > 0 {
			heading = ""
		}
		if i < mostOptions {
			p.line(heading, "- %s", option)
		}
	}
	if e.Runbook != "" {
		p.line(headRunbook, "%s", e.Runbook)
	}
	WriteDenied(&p.Builder, e.Denied)
	return p.String()
}

// writeHealth writes the state of etcd, and what is unhealthy.
func (e Explanation) writeHealth(p *page) {
	if e.Quorum != "" {
		p.line(headEtcd, "%s", e.Quorum)
	}
	for _, r := range atMost(p, mostBlockers, e.UnhealthyMembers) {
		lag := ""
		if r.Lag > model.MaxLag {
			lag = fmt.Sprintf(" (%d entries)", r.Lag)
		}
		p.line("", "%s %s%s", r.label(), cut(r.Health, mostDetail), lag)
	}
	for _, text := range atMost(p, mostBlockers, e.UnhealthyComponents) {
		p.line(headUnhealthy, "%s", cut(text, mostDetail))
	}
	for _, text := range e.Health {
		p.line(headReported, "%s", text)
	}
}

// writeVerdict writes why an operator is needed, unless other lines show that.
func (e Explanation) writeVerdict(p *page) {
	v := e.Verdict
	if v != nil && v.State == verdict.Progressing && isAboutWorkers(v.Cause) {
		p.line(headWaitsFor, "%s%s", cut(v.Message, 2*mostDetail), since(v.Since, e.Now))
	}
	if v == nil || v.State != verdict.NeedsOperator {
		return
	}
	showsCause := func(w Wait) bool { return w.NeedsOperator && w.Rule == v.Rule && w.Cause != model.CauseWork }
	switch {
	case v.Cause == model.CauseDrain, v.Cause == model.CauseHostDeletion:
		p.line(headNeedsYou, "no progress%s", since(v.Since, e.Now))
	case slices.Contains(e.Failures, v.Message):
		p.line(headNeedsYou, "each attempt fails%s", since(v.Since, e.Now))
	case v.Cause == model.CauseQuorumLost, v.Cause == model.CauseAlarm: // the first line has both
	case !slices.ContainsFunc(e.Waits, showsCause):
		p.line(headNeedsYou, "%s%s", cut(v.Message, 2*mostDetail), since(v.Since, e.Now))
	}
}

// writeSchedule writes what the waits do not show of the rollout slot and of the maintenance windows.
func (e Explanation) writeSchedule(p *page) {
	if e.HasSlot {
		p.line(headSlot, "the rollout has a rollout slot until its end")
	}
	if e.ClosedWindow != nil && (len(e.Waits) == 0 || e.Waits[0].Rule != plan.WaitForMaintenanceWindow) {
		p.line(headWindow, "closed: the change of the next healthy server does not begin before %s", e.ClosedWindow.Opening)
	}
}

func (s Servers) text() string {
	out := fmt.Sprintf("%d desired, %d current, %d up-to-date", s.Desired, s.Current, s.UpToDate)
	if s.Leaving > 0 {
		out += fmt.Sprintf(", %d being removed", s.Leaving)
	}
	if s.NotBegun {
		out += fmt.Sprintf("; the change of server %d of %d has not begun", s.Rollout, s.Desired)
	}
	switch s.Method {
	case Replacement:
		out += fmt.Sprintf("; server %d of %d is being replaced", s.Rollout, s.Desired)
	case InPlace:
		out += fmt.Sprintf("; server %d of %d is being changed in place", s.Rollout, s.Desired)
	}
	return out
}

func (l *Leaving) write(p *page, now time.Time) {
	p.line(headLeaving, "Machine %s, step %d of %d, done when %s", l.Machine, l.Step, l.Steps, l.Title)
	where := "the Machine controller has not begun"
	if l.Phase != model.PhaseNone {
		where = "Machine controller: " + string(l.Phase)
	}
	p.line("", "%s%s", where, since(l.Since, now))
	if l.Detail != "" {
		p.line("", "%s", cut(l.Detail, mostDetail))
	}
	if len(l.Queued) > 0 {
		p.line(headQueued, "%s: one server leaves at a time", strings.Join(l.Queued, ", "))
	}
}

func (e Explanation) writeWaits(p *page) {
	if e.Action != "" {
		heading := headNow
		if e.State == Paused {
			heading = headPending
		}
		p.line(heading, "%s [rule %s]", e.Action, e.Rule)
	}
	for i, w := range atMost(p, mostWaits, e.Waits) {
		rule := ""
		if w.Rule != "" {
			rule = " [rule " + w.Rule + "]"
		}
		p.line(headWaitsFor, "%s%s%s", e.brief(w.Message), rule, since(w.Since, e.Now))
		if i == 0 && w.Why != "" {
			p.line(headBecause, "%s", w.Why)
		}
		if !e.takesAdvice() {
			continue
		}
		for _, b := range atMost(p, mostBlockers, w.Blockers) {
			p.line(e.blockedBy(slices.Contains(w.Stuck, b.Name)), "%s %s%s: %s", b.Kind, b.Name, since(b.Since, e.Now), b.Unblock)
		}
	}
}

// brief removes the text of a host or of the Machine controller from a message if
// another line shows the text.
func (e Explanation) brief(message string) string {
	for _, o := range e.BlockingObjects {
		if o.Kind == "Node" {
			message = strings.TrimSuffix(message, ": "+o.Why)
		}
	}
	if e.Leaving != nil && e.Leaving.Detail != "" {
		message = strings.ReplaceAll(message, " ("+e.Leaving.Detail+")", "")
		message = strings.ReplaceAll(message, ": "+e.Leaving.Detail, "")
	}
	return cut(message, 2*mostDetail)
}

func (e Explanation) writeBlockingObjects(p *page) {
	for _, o := range atMost(p, mostBlockingObjects, e.BlockingObjects) {
		name := o.Name
		if slices.ContainsFunc(e.BlockingObjects, func(other BlockingObject) bool { return other.Name == o.Name && other.Machine != o.Machine }) {
			name += " of Machine " + o.Machine
		}
		if !o.isSentence {
			o.Why = o.Kind + " " + name + ": " + o.Why
		}
		p.line(e.blockedBy(o.Stuck), "%s%s", o.Why, since(o.Since, e.Now))
	}
}

func (e Explanation) blockedBy(stuck bool) string {
	switch {
	case stuck:
		return headStuck
	case e.State == Blocked, e.State == Paused:
		return headBlockedBy
	default:
		return headWaitsOn
	}
}

// SecretsWarning follows each RBAC rule for Secrets.
const SecretsWarning = "grant this rule only to administrators of the workload cluster: the Secrets give full control"

// WriteDenied writes the missing permissions.
func WriteDenied(b *strings.Builder, denied []Denied) {
	for _, d := range denied {
		fmt.Fprintf(b, "%-*s%s %s in %s; sufficient RBAC rule:\n%-*s%s\n", indent, headForbidden, d.Verb, d.Resource, d.Where(), indent, "", d.Rule())
		if d.Resource == "secrets" {
			fmt.Fprintf(b, "%-*s%s\n", indent, "", SecretsWarning)
		}
	}
}

// since returns a duration in parentheses, empty if unknown.
func since(t, now time.Time) string {
	if t.IsZero() || now.Sub(t) < time.Second {
		return ""
	}
	return " (for " + Age(now.Sub(t)) + ")"
}

// Age returns a duration with its two largest units.
func Age(d time.Duration) string {
	d = d.Truncate(time.Second)
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%ds", int(d.Seconds()))
	case d < time.Hour:
		return fmt.Sprintf("%dm%ds", int(d.Minutes()), int(d.Seconds())%60)
	case d < 24*time.Hour:
		return fmt.Sprintf("%dh%dm", int(d.Hours()), int(d.Minutes())%60)
	default:
		return fmt.Sprintf("%dd%dh", int(d.Hours())/24, int(d.Hours())%24)
	}
}

func cut(text string, most int) string {
	text = strings.Join(strings.Fields(text), " ")
	if runes := []rune(text); len(runes) > most {
		return string(runes[:most-3]) + "..."
	}
	return text
}
