// Package verdict decides what a control plane does, and whether it is settled, progresses, waits as planned or needs an
// operator. Conditions, events, metrics and the kubectl plugin display the result. The planner never reads it.
//
// The package is pure. What Judge has to remember is part of its result, which the manager keeps in the status.
package verdict

import (
	"cmp"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// State is the verdict in one word. The values are part of the API.
type State string

// The states.
const (
	// Settled means that the desired servers exist and are healthy, and that the workers are available.
	Settled State = "Settled"
	// Progressing means that something is under way, or that a problem is new and may pass.
	Progressing State = "Progressing"
	// Waiting means that a rollout waits as planned, possibly for days.
	Waiting State = "Waiting"
	// NeedsOperator means that an operator or another controller has to act.
	NeedsOperator State = "NeedsOperator"
)

// Verdict is what all views show.
type Verdict struct {
	State State `json:"state"`
	// Activity is the work that the control plane has. It is empty in the status of an earlier release.
	Activity Topic `json:"activity,omitzero"`
	// Pending is the work that rollouts have left, and PausedMachines are servers. Holds describes both.
	Pending        []string `json:"pending,omitzero"`
	PausedMachines []string `json:"pausedMachines,omitzero"`
	// Cause, Rule and Message describe the most urgent problem, or else the first wait.
	Cause   model.WaitCause `json:"cause,omitzero"`
	Rule    string          `json:"rule,omitzero"`
	Message string          `json:"message,omitzero"`
	// Remedies and the following fields are set only for NeedsOperator.
	Remedies []model.WaitRemedy `json:"remedies,omitzero"`
	// Since is the begin of the problem, or the last progress.
	Since time.Time `json:"since,omitzero"`
	// StallsAt is when Helm, Flux and Argo CD get a failure, zero for never. Stalled is true from then on.
	StallsAt time.Time `json:"stallsAt,omitzero"`
	Stalled  bool      `json:"stalled,omitzero"`
}

// Memory is a Verdict with what the next one needs.
type Memory struct {
	Verdict
	Timers    []Timer
	NewServer NewServer
}

// Input is the input of Judge.
type Input struct {
	Observation model.Observation
	Decision    model.Decision
	// Failure is the error of the last action, empty for none.
	Failure string
	// Refused is true if the action was refused, because the objects changed after each observation.
	Refused bool
	// Unready is why the servers are not known to be healthy, empty if they are.
	Unready string
	// LastContact is when the workload cluster was last observed, zero if unknown.
	LastContact time.Time
	// Last is the previous Memory.
	Last Memory
	// SpecChanged is true if Last is about another spec.
	SpecChanged bool
	// ResumedAt is the end of the last pause, zero for none. A Memory from before does not count either.
	ResumedAt time.Time
}

// Result is the result of Judge.
type Result struct {
	Memory
	// Waits are those of the Decision, and the warnings about workers. NeedsOperator is also true for each wait that has lasted too long.
	Waits []model.Wait
	// FailureLasts is true if the Failure needs an operator.
	FailureLasts bool
	// Rules are all rules under which an operator is needed.
	Rules []string
	// Recheck is the time until the Result changes without any event, zero for never.
	Recheck time.Duration
}

// Judge returns the verdict about an observation.
func Judge(in Input) Result {
	if slices.ContainsFunc(in.Last.Timers, func(t Timer) bool { return t.Since.Before(in.ResumedAt) }) {
		in.Last = Memory{}
	}
	// The status stores whole seconds.
	j := &judge{Input: in, s: &in.Observation, now: in.Observation.Now.Truncate(time.Second)}
	if in.SpecChanged {
		j.Last = j.keptForNewSpec()
	}
	stranded, unavailable := j.workerWaits(), j.ofUnavailableWorkers()
	out := Result{Waits: slices.Concat(in.Decision.Waits, stranded, make([]model.Wait, len(unavailable)))}
	ofPlanner, ofWorkers := out.Waits[:len(in.Decision.Waits)], out.Waits[len(in.Decision.Waits):]
	for i := range unavailable {
		w := &ofWorkers[len(stranded)+i]
		*w, unavailable[i].wait = *unavailable[i].wait, w
	}
	out.NewServer = j.followNewServer()
	concerns := slices.Concat(j.ofEtcd(), j.ofRefusal(), j.ofSecrets(), j.ofNewServers(out.NewServer), j.ofAction(), j.ofWaits(ofPlanner), j.ofRestarts(), j.ofEndpoint(), j.ofServers(), j.ofContact())
	concerns = slices.Concat(concerns, j.ofWaits(ofWorkers[:len(stranded)]), unavailable) // last, so that a worker hides no other problem
	out.Timers = j.timers(concerns)

	var problems []Verdict
	for _, c := range concerns {
		t, timed := timerOf(out.Timers, c.subject)
		if !timed {
			continue
		}
		if t.ExpiredAt.IsZero() {
			out.recheckAfter(t.Since.Add(c.patience).Sub(j.now))
			continue
		}
		problems = append(problems, j.problem(c, t))
		c.wait.NeedsOperator = true
		out.FailureLasts = out.FailureLasts || c.subject == actionSubject
		out.addRule(c.wait.Rule)
	}

	switch {
	case len(problems) > 0:
		out.Verdict = mostUrgent(problems)
	case j.lastVerdictHolds():
		out.Verdict = j.Last.Verdict
		out.addRule(out.Rule)
	default:
		out.Verdict = j.withoutProblem(concerns)
	}
	if !out.StallsAt.IsZero() {
		out.StallsAt = j.announce(out.StallsAt)
		out.Stalled = j.Last.Stalled || !j.now.Before(out.StallsAt)
		out.recheckAfter(out.StallsAt.Sub(j.now))
	}
	j.describe(&out.Verdict)
	return out
}

// describe adds the work to a Verdict.
func (j *judge) describe(v *Verdict) {
	v.Activity, v.Pending, v.PausedMachines = j.activity(v.Cause), pending(j.s), pausedMachines(j.s)
}

type judge struct {
	Input
	s   *model.Observation
	now time.Time
}

// keptForNewSpec returns what counts of the last Memory after a change of the spec, which may correct most causes. A drain
// and a deletion go on, and only their Stalled begins again: Helm would fail before its change can have an effect.
func (j *judge) keptForNewSpec() Memory {
	goesOn := func(c model.WaitCause) bool { return c == model.CauseDrain || c == model.CauseHostDeletion }
	kept := Memory{Timers: slices.DeleteFunc(slices.Clone(j.Last.Timers), func(t Timer) bool { return !goesOn(t.Cause) })}
	if j.Last.State == NeedsOperator && goesOn(j.Last.Cause) {
		kept.Verdict = j.Last.Verdict
		kept.Stalled = false
		kept.StallsAt = time.Time{}
	}
	return kept
}

// announce returns when the control plane stalls. Also an old problem is announced for StallAfter first, as after a
// change of the spec.
func (j *judge) announce(due time.Time) time.Time {
	announced := j.Last.StallsAt
	if j.Last.Stalled { // one problem after the other is no recovery
		return cmp.Or(announced, j.now)
	}
	earliest := j.now.Add(StallAfter)
	if !announced.IsZero() && announced.Before(earliest) {
		earliest = announced
	}
	if due.Before(earliest) {
		return earliest
	}
	return due
}

func (r *Result) recheckAfter(d time.Duration) {
	if d > 0 {
		r.Recheck = min(cmp.Or(r.Recheck, d), d)
	}
}

func (r *Result) addRule(name string) {
	if name != "" && !slices.Contains(r.Rules, name) {
		r.Rules = append(r.Rules, name)
	}
}

// problem returns the verdict about a concern whose timer has expired.
func (j *judge) problem(c concern, t Timer) Verdict {
	v := Verdict{State: NeedsOperator, Cause: t.Cause, Rule: c.wait.Rule, Message: c.wait.Message, Remedies: c.wait.Remedies, Since: t.Since}
	sameProblem := j.Last.Cause == v.Cause && j.Last.Rule == v.Rule
	if c.cause == model.CauseWork && v.Cause == model.CauseFailing && sameProblem {
		// A retry does not know why the attempt before has failed.
		v.Message = j.Last.Message
		v.Remedies = j.Last.Remedies
	}
	if len(v.Remedies) == 0 {
		v.Remedies = []model.WaitRemedy{model.RemedyCorrectBlocker}
	}
	if grace, stalls := Grace(t.Cause); stalls && !c.neverStalls {
		v.StallsAt = t.ExpiredAt.Add(cmp.Or(c.grace, grace))
	}
	return v
}

// mostUrgent returns a fault of etcd, or else the problem that stalls first. A hold hides no other problem.
func mostUrgent(problems []Verdict) Verdict {
	rank := func(v Verdict) int {
		switch {
		case v.Cause == model.CauseQuorumLost, v.Cause == model.CauseAlarm:
			return 0
		case !v.StallsAt.IsZero():
			return 1
		case v.Cause != model.CauseHold:
			return 2
		default:
			return 3
		}
	}
	return slices.MinFunc(problems, func(a, b Verdict) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), a.StallsAt.Compare(b.StallsAt))
	})
}

// lastVerdictHolds reports whether a problem may last although the observation does not show it: the cluster or its
// endpoint is unreachable, or a retry is about to begin. Settled never holds, because that needs evidence.
func (j *judge) lastVerdictHolds() bool {
	retries := j.Decision.Action != nil && j.Decision.Rule == j.Last.Rule && j.Last.Cause == model.CauseFailing
	isInterrupted := isTask(j.Last.Cause) && j.awaitsConnection()
	isHidden := j.lostContact() && !j.Last.IsRefusal() // the kubeconfig is checked also in an outage
	return j.Last.State == NeedsOperator && (retries || isInterrupted || isHidden)
}

func (j *judge) withoutProblem(concerns []concern) Verdict {
	v := Verdict{State: Progressing}
	if len(concerns) > 0 {
		w := concerns[0].wait
		v = Verdict{State: Progressing, Cause: w.Cause, Rule: w.Rule, Message: w.Message}
	}
	switch {
	case j.Decision.Settled() && len(concerns) == 0:
		v.State = Settled
	case j.Decision.Action == nil && IsPlanned(v.Cause):
		v.State = Waiting
	case v.Cause == model.CauseUnhealthy && j.newServerStarts():
		v.Cause = model.CauseJoin
	}
	return v
}

// newServerStarts reports whether the server that has joined last has not been healthy since. Its Node registers
// before its static pods are ready. The timer for an unhealthy server runs nevertheless.
func (j *judge) newServerStarts() bool {
	if j.Last.State != Progressing || j.Last.Cause != model.CauseJoin || len(j.s.Machines) == 0 {
		return false
	}
	newest := slices.MaxFunc(j.s.Machines, func(a, b model.Machine) int { return a.Created.Compare(b.Created) })
	return !slices.ContainsFunc(j.s.Machines, func(m model.Machine) bool { return m.Name != newest.Name && !m.Deleting && j.s.IsUnhealthy(&m) })
}

// IsPlanned reports whether a wait with this cause may last for days without a problem.
func IsPlanned(c model.WaitCause) bool {
	return c == model.CauseWindow || c == model.CauseQueue || c == model.CauseTopology
}

// isIdle reports whether Drover changes no server now, and is not about to.
func (j *judge) isIdle() bool {
	works := func(w model.Wait) bool {
		return !IsPlanned(w.Cause) && w.Cause != model.CauseHold && w.Rule != plan.UpgradeWorkersAfterServers
	}
	return j.Decision.Action == nil && !slices.ContainsFunc(j.Decision.Waits, works)
}
