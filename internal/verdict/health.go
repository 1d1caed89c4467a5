package verdict

import (
	"cmp"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/quorum"
)

// UnmatchedPatience is the time in which Drover or RKE2 removes an etcd member without a server.
const UnmatchedPatience = plan.UnmatchedGrace + model.FailureAfter

// newConcern returns a concern that no rule waits for.
func newConcern(cause model.WaitCause, rule, message string, remedies ...model.WaitRemedy) concern {
	return concern{subject: string(cause), cause: cause, wait: &model.Wait{Rule: rule, Message: message, Cause: cause, Remedies: remedies}}
}

// shouldServe reports whether the workload cluster is expected to work now.
func (j *judge) shouldServe() bool {
	switch s := j.s; {
	case !s.ControlPlane.Initialized, s.IsDeleted(), s.Restore != nil:
		return false
	case len(s.Machines) == 1, s.Rotation.Active() && s.Rotation.OutageAccepted:
		return !slices.ContainsFunc(s.Machines, func(m model.Machine) bool {
			return m.MayBeDownForRestart() && m.Change.State == model.ChangeRunning
		})
	default:
		return true
	}
}

func (j *judge) lostContact() bool { return j.shouldServe() && !j.s.WorkloadObserved() }

func (j *judge) ofContact() []concern {
	if !j.lostContact() {
		return nil
	}
	c := newConcern(model.CauseUnreachable, plan.RequireHealthyControlPlane, "the workload cluster is unreachable", model.RemedyReconnect)
	if drift := j.drift(); drift != "" {
		c.wait.Message += ": " + drift
	}
	if len(j.Decision.Waits) > 0 {
		c.wait.Rule = j.Decision.Waits[0].Rule
	}
	return []concern{j.forContact(c)}
}

// ofEndpoint returns an endpoint that leads nowhere although a server or etcd responds. The planner waits for the
// endpoint only before a change.
func (j *judge) ofEndpoint() []concern {
	if !j.shouldServe() || j.lostContact() || !j.isIdle() {
		return nil
	}
	hasNode := func(m model.Machine) bool { return m.NodeName != "" }
	isRead := func(m model.Machine) bool { return m.Node.Known }
	readsNoNode := slices.ContainsFunc(j.s.Machines, hasNode) && !slices.ContainsFunc(j.s.Machines, isRead)
	if j.s.Cluster.EndpointOutage == nil && !readsNoNode {
		return nil
	}
	c := newConcern(model.CauseEndpoint, plan.WaitForEndpoint, "no Node can be read through the control-plane endpoint "+j.s.Cluster.Endpoint, model.RemedyReconnect)
	c.patience = model.FailureAfter
	c.neverStalls = true // the cause may be the network of the manager
	return []concern{c}
}

// IsRefusal reports whether the Message is why Drover does not accept the kubeconfig or a reply.
func (v Verdict) IsRefusal() bool {
	return v.Cause == model.CauseUnreachable && v.Rule == plan.RequireHealthyControlPlane && slices.Contains(v.Remedies, model.RemedyCorrectBlocker)
}

// ofRefusal returns the kubeconfig or the reply that Drover does not accept. Unlike an outage, that needs no patience.
func (j *judge) ofRefusal() []concern {
	if j.s.Cluster.Refusal == "" || j.s.WorkloadObserved() || j.s.IsDeleted() {
		return nil
	}
	c := newConcern(model.CauseUnreachable, plan.RequireHealthyControlPlane, j.s.Cluster.Refusal, model.RemedyCorrectBlocker)
	c.subject += "/Refusal"
	c.proven = true
	return []concern{c}
}

// drift returns the problem of the first server whose host has another name or address, empty for none.
func (j *judge) drift() string {
	for i := range j.s.Machines {
		if problem := j.s.Machines[i].DriftProblem(); problem != "" {
			return problem
		}
	}
	return ""
}

func (j *judge) forContact(c concern) concern {
	c.patience = model.FailureAfter
	c.proven = c.proven || (j.shouldServe() && quorum.StateOf(*j.s).Lost)
	if j.lostContact() {
		c.began = j.LastContact
	}
	return c
}

// DataAreLost reports whether no server is left with the data of etcd. Only deleted hosts prove that: a server that does
// not respond, or whose Machine the control plane does not own, may have the data.
func DataAreLost(s *model.Observation) bool {
	responds := len(s.Etcd.Leaderless) > 0 || slices.ContainsFunc(s.Etcd.Members.Value, func(m model.Member) bool { return m.Answers.Value })
	mayExist := len(s.ControlPlane.ForeignMachines) > 0 || slices.ContainsFunc(s.Machines, func(m model.Machine) bool { return !m.HostGone().IsYes() })
	return s.ControlPlane.Datastore != model.External && !responds && !mayExist
}

// ofEtcd returns why etcd accepts no writes.
func (j *judge) ofEtcd() []concern {
	if !j.shouldServe() || len(j.s.Machines) == 0 {
		return nil
	}
	var c concern
	switch q, alarms := quorum.StateOf(*j.s), quorum.Alarms(*j.s); {
	case q.Lost:
		c = newConcern(model.CauseQuorumLost, plan.KeepQuorum, quorum.LostMessage+": "+q.Why, model.RemedyRepairServer)
		if DataAreLost(j.s) {
			c.wait.Remedies = append(c.wait.Remedies, model.RemedyRestore)
		}
	case len(alarms) > 0:
		c = newConcern(model.CauseAlarm, plan.RequireHealthyControlPlane, "etcd has the alarm "+strings.Join(alarms, ", "), model.RemedyRepairServer)
	default:
		return nil
	}
	c.proven = true
	return []concern{c}
}

// lacksSecrets reports whether a CA or a token of a running cluster is missing or invalid.
func (j *judge) lacksSecrets() bool {
	valid := j.s.Cluster.Certificates
	return j.shouldServe() && valid.Known && !valid.Value
}

// ofSecrets returns the Secrets that the next repair will need. The planner waits for them only when it needs a server.
func (j *judge) ofSecrets() []concern {
	if !j.lacksSecrets() {
		return nil
	}
	c := newConcern(model.CausePrerequisite, plan.CreateMissingServer, j.s.Cluster.CertificateProblem, model.RemedyCorrectBlocker)
	c.subject += "/Secrets"
	c.proven = true
	c.neverStalls = true // running servers are not affected
	return []concern{c}
}

// ofServers returns the unhealthy servers that nothing repairs. The planner waits for such a server only if the server
// prevents a change.
func (j *judge) ofServers() []concern {
	if !j.shouldServe() || j.lostContact() {
		return nil
	}
	unhealthy := func(message string) concern {
		return newConcern(model.CauseUnhealthy, plan.RequireHealthyControlPlane, message, model.RemedyRepairServer)
	}
	var out []concern
	for _, m := range j.s.Machines {
		_, isReplaced := j.s.HasFailed(&m)
		server := model.Blocker{Kind: "Machine", Name: m.Name}
		switch {
		case m.Deleting, m.NodeName == "", m.Restarting():
		case j.isIdle() && j.s.IsUnhealthy(&m):
			out = append(out, j.forServer(unhealthy(cmp.Or(m.DriftProblem(), j.Unready, "Machine "+m.Name+" is unhealthy")), server))
		case j.s.Unreachable(&m).IsYes() && !isReplaced:
			out = append(out, j.forServer(unhealthy(cmp.Or(m.DriftProblem(), "Machine "+m.Name+" is unreachable")), server))
		}
	}
	isExplained := len(out) > 0 || j.lacksSecrets()
	if isExplained || j.Unready == "" || !j.isIdle() {
		return out
	}
	c := unhealthy(j.Unready)
	c.neverStalls = true // no server is known to be unhealthy
	c.patience = model.FailureAfter
	if slices.ContainsFunc(j.s.Etcd.Members.Value, func(m model.Member) bool { return m.Machine == "" }) {
		c.patience = UnmatchedPatience
	}
	return []concern{c}
}

// forServer gives each unhealthy server one timer, whichever rule waits for its Machine or its member.
func (j *judge) forServer(c concern, b model.Blocker) concern {
	name := b.Name
	c.patience = model.FailureAfter
	for _, member := range j.s.Etcd.Members.Value {
		switch {
		case b.Kind != model.BlockerMember || member.Label() != b.Name:
		case member.Machine == "":
			c.patience = UnmatchedPatience
		default:
			name = member.Machine
		}
	}
	c.subject += "/" + name
	m, found := j.s.MachineByName(name)
	if found && j.s.Unreachable(&m).IsYes() {
		// After that limit, Drover replaces the server by itself.
		c.patience += j.s.ControlPlane.Remediation.UnreachableLimit
	}
	c.proven = c.proven || max(m.UnhealthyFor, m.UnreachableFor) >= c.patience
	return c
}
