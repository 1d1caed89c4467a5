package explain

import (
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
	// Reported is the status that the controller reported.
	Reported Reported
	// Paused are the fields and annotations that pause the control plane, with
	// the time if known.
	Paused []string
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
	// QuorumLost is true when the controller has evidence that etcd has no quorum.
	QuorumLost bool
	// AvailableUnknown is true when the controller can't observe whether the control plane works.
	AvailableUnknown bool
}

// Explanation is the description of a control plane.
type Explanation struct {
	Namespace    string    `json:"namespace"`
	Cluster      string    `json:"cluster"`
	ControlPlane string    `json:"controlPlane"`
	Version      string    `json:"version"`
	Now          time.Time `json:"now"`
	State        State     `json:"state"`
	// Verdict is the reason of the State, nil during a pause and with a manager that reports no verdict.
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
	// Runbook is the URL of the page that helps, empty unless the control plane is blocked or paused.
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

	// workerWaits are the warnings about workers that know no server that stays.
	workerWaits []model.Wait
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

// Explain returns the Explanation.
func Explain(in Input) Explanation {
	s, d := in.Observation, in.Decision
	if s.Restore != nil || s.Rotation != nil || len(changes(s)) > 0 {
		in.Reported.Settled = false // such a status is older than the operation or change
	}
	if in.managerKnowsMore() {
		d = reportedDecision(in.Reported, d)
	}
	in.BlockingObjects = slices.Concat(foreignHooks(s), failedChanges(s, d), in.BlockingObjects)
	e := Explanation{
		Namespace: s.ControlPlane.Namespace, Cluster: s.Cluster.Name, ControlPlane: s.ControlPlane.Name, Version: s.ControlPlane.Version,
		Now: s.Now, Servers: count(s), Leaving: leaving(s, d), BlockingObjects: in.BlockingObjects, Quorum: quorumLine(s), UnhealthyMembers: unhealthyMembers(s), UnhealthyComponents: unhealthyComponents(s),
		Paused: in.Paused, Failures: in.Reported.Failures, Limited: in.Limited, Denied: in.Denied, Changes: changes(s), NotInPlace: notInPlace(s),
		Rotation: rotation(in), Drains: in.Drains, Repairs: repairs(in),
	}
	e.HasSlot = s.ControlPlane.Slot == model.SlotTaken
	if e.Servers.Rollout > 0 {
		e.ClosedWindow = s.ControlPlane.ClosedWindow
	}
	if in.Limited != "" {
		e.Health = in.Reported.Health
	}
	for _, w := range d.Waits {
		if w.Rule != plan.OneServerLeavesAtATime {
			e.Waits = append(e.Waits, Wait{Wait: w, Since: in.Reported.same(w).Since, Why: plan.Of(w.Rule).Why})
		}
	}
	if upcoming := afterPause(in, d); upcoming.Action != nil {
		e.Action = upcoming.Action.Describe()
		e.Rule = upcoming.Rule
	}
	if awaitsWindowOrSlot(d.Rule) || s.Rotation.Active() || d.Rule == plan.StartRotationWhenSettled {
		e.Servers.Method = "" // no server is begun
	}
	switch {
	case len(in.Paused) > 0:
		e.State = Paused
		for i := range e.BlockingObjects {
			e.BlockingObjects[i].Stuck = false
		}
	case in.Reported.Verdict == nil:
		e.judgeAsBefore(in, d)
	default:
		e.showVerdict(in, d)
	}
	e.Doing = doing(s, d, e)
	e.Next, e.Options = next(d, e.State)
	e.adviseOnDrains()
	e.adviseOnVerdict()
	e.Runbook = e.runbook(d)
	e.DownForRestore = e.State == InProgress && len(in.Denied) == 0 && downForRestore(s)
	e.DownForRestart = e.State == InProgress && downForRestart(s)
	e.leadWithOutage(in)
	e.adviseOnDrift(s)
	return e
}

// managerKnowsMore reports whether the manager's decision replaces the plugin's own. The manager may read what the
// operator can't, and only the manager knows how long a problem has lasted.
func (in Input) managerKnowsMore() bool {
	s, d := in.Observation, in.Decision
	if _, held := in.Reported.UnknownBlockingObject(s, d); held {
		return true
	}
	// The wait for a restart needs only the Machine, which is newer than the status.
	isLimited := in.Limited != "" && d.Rule != plan.WaitForRestart
	return isLimited || repairsInPlace(s, d, in.Reported) || waitsForWorker(d, in.Reported)
}

// afterPause returns the decision at the end of a pause, and d for a control plane that is not paused or not fully visible.
func afterPause(in Input, d model.Decision) model.Decision {
	if d.Rule != plan.RespectPause || in.Limited != "" {
		return d
	}
	in.Observation.Cluster.Paused = false
	return plan.Decide(in.Observation)
}

// same returns the controller's wait by the same rule for the same Machine, the zero value for none.
func (r Reported) same(w model.Wait) Wait {
	for _, o := range r.Waits {
		if o.Rule == w.Rule && o.Machine == w.Machine {
			return o
		}
	}
	return Wait{}
}

// reportedDecision returns the controller's decision as far as the status shows
// it. The controller may see what the operator can't read.
func reportedDecision(r Reported, own model.Decision) model.Decision {
	switch {
	case len(r.Waits) > 0:
		d := model.Decision{Rule: r.Waits[0].Rule}
		for _, w := range r.Waits {
			d.Waits = append(d.Waits, w.Wait)
		}
		return d
	case r.Settled:
		return model.Decision{Rule: plan.Settled}
	default:
		return own
	}
}

// count counts the servers.
func count(s model.Observation) Servers {
	out := Servers{Desired: s.ControlPlane.Replicas, Current: len(s.Machines)}
	outdated, leavesOutdated := 0, false
	for _, m := range s.Machines {
		switch {
		case m.Deleting:
			out.Leaving++
			leavesOutdated = leavesOutdated || !m.UpToDate()
		case m.UpToDate():
			out.UpToDate++
		default:
			outdated++
		}
	}
	if s.ControlPlane.Deleting || s.Cluster.Deleting {
		out.Desired = 0
		return out
	}
	switch {
	case leavesOutdated:
		out.Rollout = max(1, out.Desired-outdated)
	case outdated > 0:
		out.Rollout = max(1, out.Desired-outdated+1)
	}
	if out.Rollout > 0 {
		out.Method = method(s)
	}
	return out
}

func doing(s model.Observation, d model.Decision, e Explanation) string {
	serversAreNotTheCause := e.Verdict != nil && e.Verdict.Cause != model.CauseUnhealthy
	switch {
	case s.ControlPlane.Deleting || s.Cluster.Deleting:
		return "being deleted"
	case s.Restore != nil && !s.Restore.Started:
		return "a restore is requested"
	case s.Restore != nil:
		return "restoring data"
	case !s.ControlPlane.Initialized:
		return "the first server starts the cluster"
	case slices.ContainsFunc(s.Machines, lostNode):
		return "the Node of a server was deleted"
	case s.Rotation.Active():
		return "rotating " + Subject(s.Rotation.What)
	case d.Rule == plan.StartRotationWhenSettled:
		return "a rotation is requested"
	case awaitsWindowOrSlot(d.Rule):
		return "a rollout is waiting"
	case e.Servers.Rollout > 0, slices.ContainsFunc(s.Machines, model.Machine.Restarting):
		return "rolling out"
	case e.Servers.Current-e.Servers.Leaving < e.Servers.Desired:
		return "scaling up"
	case e.Servers.Current > e.Servers.Desired && slices.ContainsFunc(s.Machines, isMarked):
		return "replacing an unhealthy server"
	case e.Servers.Leaving > 0, e.Servers.Current > e.Servers.Desired:
		return "scaling down"
	case d.Settled() && e.Verdict != nil && e.Verdict.Cause == model.CauseWorker:
		return "no change is pending, but a worker can't find the servers"
	case d.Settled() && e.Verdict != nil && e.Verdict.Cause == model.CausePrerequisite:
		return "no change is pending, but an object is missing or wrong"
	case d.Settled() && e.State != Settled && serversAreNotTheCause:
		return "the manager has not confirmed the desired state"
	case d.Settled() && e.State != Settled:
		return "no change is pending, but a server is unhealthy"
	case d.Settled():
		return "matches the spec"
	case d.Action == nil && len(e.Waits) > 0 && e.Waits[0].Rule == plan.JoinOneServerAtATime:
		return "a server is joining"
	default:
		return "needs attention"
	}
}

// foreignHooks returns the foreign hooks that the Machine controller waits for.
func foreignHooks(s model.Observation) []BlockingObject {
	var out []BlockingObject
	for _, m := range s.Machines {
		switch {
		case !m.Deleting:
		case m.Phase == model.PhaseWaitingForPreDrain:
			out = append(out, hookBlockingObjects(m, "pre-drain.delete.hook.machine.cluster.x-k8s.io", m.ForeignPreDrain)...)
		case m.Phase == model.PhaseWaitingForPreTerm:
			out = append(out, hookBlockingObjects(m, "pre-terminate.delete.hook.machine.cluster.x-k8s.io", m.ForeignPreTerminate)...)
		}
	}
	return out
}

func hookBlockingObjects(m model.Machine, prefix string, hooks []model.Hook) []BlockingObject {
	var out []BlockingObject
	for _, h := range hooks {
		owner := "the value names no owner"
		if h.Owner != "" {
			owner = "the owner is " + h.Owner
		}
		out = append(out, BlockingObject{
			Machine: m.Name, Kind: "annotation", Name: prefix + "/" + h.Name, Why: "a foreign deletion hook; " + owner,
			Since: m.PhaseSince, Stuck: true, Unblock: "the owner removes the annotation",
		})
	}
	return out
}

// next returns what follows and what an operator can do, by the deciding rule.
func next(d model.Decision, s State) (string, []string) {
	entry := plan.Of(d.Rule)
	if d.Settled() && (s == Blocked || s == InProgress) {
		return "the next change begins only when every server is healthy", plan.Of(plan.RequireHealthyControlPlane).Options
	}
	if len(d.Waits) > 0 && d.Action == nil {
		entry = plan.Of(d.Waits[0].Rule)
	}
	if s == Paused {
		return "no action until the pause ends", []string{"end the pause: spec.paused of the Cluster, or the annotation cluster.x-k8s.io/paused"}
	}
	return entry.Next, entry.Options
}
