package explain

import (
	"cmp"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
)

// State is the state of a control plane in one word.
type State string

// The states.
const (
	// Settled: the control plane matches the spec.
	Settled State = "settled"
	// InProgress: Drover acts, or waits for something that ends without an
	// operator.
	InProgress State = "in progress"
	// Blocked: an operator or another controller has to act.
	Blocked State = "blocked"
	// Paused: the control plane is paused.
	Paused State = "paused"
)

// Input is the input of Explain.
type Input struct {
	// Observation is the observation, Decision the planner's decision on it.
	Observation model.Observation
	Decision    model.Decision
	// BlockingObjects are the objects that block Machines, beyond the Observation.
	BlockingObjects []BlockingObject
	// Drains are the running drains that have a timeout.
	Drains []Drain
	// Workers are the workers whose host has another name or address.
	Workers []Worker
	// Quota is etcd's quota according to the spec in bytes, negative for none.
	Quota int64
	// Denied are the missing permissions.
	Denied []Denied
	// Limited is the reason for which etcd or the workload cluster could not be
	// read, empty if both were read. If set, the waits come from Reported.
	Limited string
	// Forbidden is true if Limited is a missing permission. The Observation then says nothing about health.
	Forbidden bool
	// Assumes is true if any request was refused, so that the Observation may have assumed values.
	Assumes bool
	// Reported is the status that the controller reported.
	Reported Reported
	// Paused are the fields and annotations that pause the control plane, with
	// the time if known.
	Paused []string
	// Summary is what the command status shows beside the state.
	Summary Summary
}

// Summary contains the findings about a control plane that no rule waits for, one sentence each.
type Summary struct {
	// Warnings need an operator, who gets help at the URL Runbook. Notes need none.
	Warnings, Notes []string
	Runbook         string
	// HasSlot is true while the rollout has one of a limited number of rollout slots.
	HasSlot bool
}

func (s Summary) runbook() string {
	if len(s.Warnings) == 0 {
		return ""
	}
	return cmp.Or(s.Runbook, model.RunbookIndex)
}

// Reported is the part of the control plane's status that Explain uses.
type Reported struct {
	// Verdict is nil if the status has none.
	Verdict *verdict.Verdict
	// Stale is true if the status is about an earlier spec.
	Stale bool
	// Waits are the controller's waits, the deciding wait first.
	Waits []Wait
	// Failures are the actions and steps of the upkeep that failed, each a sentence.
	Failures []string
	// Settled is true when the controller neither acts nor waits.
	Settled bool
	// Health are the conditions of etcd and components that are not true.
	Health []string
	// QuorumLost is true when a controller that reports no verdict has evidence that etcd has no quorum.
	QuorumLost bool
	// AvailableUnknown is true when the controller can't observe whether the control plane works.
	AvailableUnknown bool
	// Etcd is nil if the status says nothing about etcd.
	Etcd *ReportedEtcd
}

// Explanation is the description of a control plane.
type Explanation struct {
	Namespace    string    `json:"namespace"`
	Cluster      string    `json:"cluster"`
	ControlPlane string    `json:"controlPlane"`
	Version      string    `json:"version"`
	Now          time.Time `json:"now"`
	State        State     `json:"state"`
	// NeedsOperator is true if the State or a warning does not end without an operator.
	NeedsOperator bool `json:"needsOperator"`
	// Warnings and Notes are those of the Summary.
	Warnings []string `json:"warnings,omitzero"`
	Notes    []string `json:"notes,omitzero"`
	// Holds are the holds, and the work that a hold or a pause delays, one sentence each.
	Holds []string `json:"holds,omitzero"`
	// Verdict is the reason of the State, nil during a pause.
	Verdict *verdict.Verdict `json:"verdict,omitzero"`
	// Doing is the current operation as a phrase.
	Doing string `json:"doing"`
	// Servers counts them.
	Servers Servers `json:"servers"`
	// HasSlot is true while the rollout has a rollout slot.
	HasSlot bool `json:"hasPlace,omitzero"`
	// ClosedWindow is the next opening if servers are outdated and no maintenance window is open, otherwise nil.
	ClosedWindow *model.ClosedWindow `json:"closedWindow,omitzero"`
	// Rotation is the rotation that is requested or in progress, nil for none.
	Rotation *Rotation `json:"rotation,omitzero"`
	// Leaving is the server that leaves, nil for none.
	Leaving *Leaving `json:"leaving,omitzero"`
	// Changes are the changes in place, the server that restarts first.
	Changes []Change `json:"changes,omitzero"`
	// NotInPlace are the servers that Prefer replaces, or that Require leaves outdated.
	NotInPlace []NotInPlace `json:"notInPlace,omitzero"`
	// Action is the next action, Rule the rule that decided. Both are empty
	// during a wait. During a pause, they describe what follows the pause.
	Action string `json:"action,omitzero"`
	Rule   string `json:"rule,omitzero"`
	// Waits are the waits, the deciding wait first. Machines that wait for
	// another Machine to leave are in Leaving.
	Waits []Wait `json:"waits,omitzero"`
	// BlockingObjects are the objects that block Machines.
	BlockingObjects []BlockingObject `json:"obstacles,omitzero"`
	// Drains are the running drains that have a timeout.
	Drains []Drain `json:"drains,omitzero"`
	// Repairs are the problems that need steps on a host.
	Repairs []Repair `json:"repairs,omitzero"`
	// Next is what follows, Options what an operator can do.
	Next    string   `json:"next"`
	Options []string `json:"options,omitzero"`
	// Runbook is the URL of the page that helps, empty unless NeedsOperator is true.
	Runbook string `json:"runbook,omitzero"`
	// Quorum is the state of etcd in one line.
	Quorum string `json:"quorum,omitzero"`
	// UnhealthyMembers are the members that are not known to be healthy.
	UnhealthyMembers []Row `json:"unhealthyMembers,omitzero"`
	// UnhealthyComponents are the Nodes and static pods that are not healthy.
	UnhealthyComponents []string `json:"unhealthyComponents,omitzero"`
	// Paused, Failures, Limited and Denied are as in Input.
	Paused   []string `json:"paused,omitzero"`
	Failures []string `json:"failures,omitzero"`
	Health   []string `json:"health,omitzero"`
	Limited  string   `json:"limited,omitzero"`
	Denied   []Denied `json:"denied,omitzero"`
	// DownForRestore is true while the workload cluster is unreachable because a restore
	// replaces its servers. The text then omits Limited, Quorum and Health.
	DownForRestore bool `json:"downForRestore,omitzero"`
	// DownForRestart is true while the workload cluster is unreachable, and its only server
	// restarts within the expected time. The text then omits the faults.
	DownForRestart bool `json:"downForRestart,omitzero"`

	// obstacle names the first blocking object that will need an operator if it stays.
	obstacle string
	// expected are the Machines and the UnhealthyComponents that a change makes unhealthy on purpose.
	expected []string
	// isOutage is true if Doing is a fault of the whole cluster.
	isOutage bool
	// downOnPurpose is true if the workload cluster is not read before its start or during its deletion.
	downOnPurpose bool
}

// Servers counts the servers.
type Servers struct {
	Desired  int `json:"desired"`
	Current  int `json:"current"`
	UpToDate int `json:"upToDate"`
	Leaving  int `json:"leaving"`
	// Rollout is the number of the server that is being replaced or changed, out of
	// Desired. Zero when no server is outdated.
	Rollout int `json:"rollout,omitzero"`
	// Method is how that server is changed, empty while no method applies.
	Method Method `json:"method,omitzero"`
	// NotBegun is true while the rollout waits before that server.
	NotBegun bool `json:"notBegun,omitzero"`
}

// Wait is a wait with details about its rule.
type Wait struct {
	model.Wait
	// Since is when the controller began to wait, zero if unknown.
	Since time.Time `json:"since,omitzero"`
	// Why is the reason for the rule.
	Why string `json:"why,omitzero"`
	// Stuck are the names of the blockers that need an operator.
	Stuck []string `json:"stuck,omitzero"`
}

// Explain returns the Explanation. Each field is set once, and depends only on the fields above it.
func Explain(in Input) Explanation {
	s, d := in.Observation, in.decision()
	objects := slices.Concat(foreignHooks(s), failedChanges(s, d), in.BlockingObjects)

	// What is observed.
	e := Explanation{
		Namespace: s.ControlPlane.Namespace, Cluster: s.Cluster.Name, ControlPlane: s.ControlPlane.Name, Version: s.ControlPlane.Version, Now: s.Now,
		Servers: servers(s, d), Leaving: leaving(s, d), Changes: changes(s), NotInPlace: notInPlace(s), Rotation: rotation(in), Drains: in.Drains,
		Quorum: in.quorum(), UnhealthyMembers: unhealthyMembers(s), UnhealthyComponents: unhealthyComponents(s), Repairs: repairs(in),
		Warnings: in.Summary.Warnings, Notes: in.notes(), HasSlot: in.Summary.HasSlot,
		Paused: in.Paused, Failures: in.Reported.Failures, Limited: in.Limited, Denied: in.Denied, obstacle: firstStuck(objects),
	}
	if e.Servers.Rollout > 0 {
		e.ClosedWindow = s.ControlPlane.ClosedWindow
	}
	if in.Limited != "" {
		e.Health = in.Reported.Health
	}
	if upcoming := afterPause(in, d); upcoming.Action != nil {
		e.Action = upcoming.Action.Describe()
		e.Rule = upcoming.Rule
	}

	// Whether an operator is needed.
	j := e.judge(in, d, objects)
	answer := verdict.Facts{Verdict: j.verdict, IsPaused: len(in.Paused) > 0, WarningRunbook: in.Summary.runbook()}.Answer()
	e.NeedsOperator, e.Runbook = answer.State == verdict.NeedsOperator, answer.Runbook
	e.State = Paused
	if answer.Topic != verdict.Paused {
		e.State, e.Verdict = StateOf(j.verdict.State), &j.verdict
	}
	e.Holds = j.verdict.Holds(s.ControlPlane.RolloutHeld, e.State == Paused)
	outage := outageOf(in, j.verdict)

	// What Drover waits for. The advice for the whole cluster can overrule that of a wait.
	advice := e.advise(in, d, j, outage)
	e.Waits, e.BlockingObjects = j.agreeingWith(advice)

	// Which faults are expected.
	if e.State == InProgress {
		e.DownForRestore = len(in.Denied) == 0 && downForRestore(s)
		e.DownForRestart = downForRestart(s)
		e.downOnPurpose = downOnPurpose(s)
		e.expected = expectedFaults(s, e.Verdict)
	}

	// What happens now, and what follows.
	e.isOutage = outage.kind != noOutage
	e.Doing = cmp.Or(outage.doing, doing(s, d, e, j.verdict))
	e.Next = advice.next
	e.Options = e.options(s, advice)
	return e
}

// notes returns the notes of the Summary, and what the planner does not look at.
func (in Input) notes() []string {
	out := slices.Clone(in.Summary.Notes)
	for _, name := range in.Observation.ControlPlane.ForeignMachines {
		out = append(out, "Machine "+name+" has the labels of a server, but is not counted, because the control plane does not own the Machine")
	}
	return append(out, unmanagedNotes(in.Observation)...)
}

// quorum returns the state of etcd in one line.
func (in Input) quorum() string {
	if in.Forbidden && in.Reported.Etcd != nil {
		return in.Reported.Etcd.line()
	}
	return quorumLine(in.Observation)
}

// servers counts the servers, and finds the position of a rollout.
func servers(s model.Observation, d model.Decision) Servers {
	out := count(s)
	out.NotBegun = hasNotBegun(s, d, out)
	rotates := s.Rotation.Active() || d.Rule == plan.StartRotationWhenSettled
	if out.Rollout > 0 && !out.NotBegun && !rotates {
		out.Method = method(s)
	}
	return out
}

// count counts the servers.
func count(s model.Observation) Servers {
	out := Servers{Desired: s.ControlPlane.Replicas, Current: len(s.Machines)}
	outdated, leavesOutdated := 0, false
	for _, m := range s.Machines {
		switch {
		case m.Deleting:
			out.Leaving++
			leavesOutdated = leavesOutdated || (!m.UpToDate() && isReplaced(s, m))
		case m.UpToDate():
			out.UpToDate++
		default:
			outdated++
		}
	}
	if s.IsDeleted() {
		out.Desired = 0
		return out
	}
	switch {
	case leavesOutdated:
		out.Rollout = max(1, out.Desired-outdated)
	case outdated > 0:
		out.Rollout = max(1, out.Desired-outdated+1)
	}
	return out
}
