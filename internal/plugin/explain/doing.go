package explain

import (
	"cmp"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

const nodeDeleted = "the Node of a server was deleted"

// doing returns the current operation as a phrase.
func doing(s model.Observation, d model.Decision, e Explanation) string {
	switch rule := plan.Of(d.Rule); {
	case s.IsDeleted():
		return "being deleted"
	case s.Restore != nil && !s.Restore.Started:
		return "a restore is requested"
	case s.Restore != nil:
		return "restoring data"
	case !s.ControlPlane.Initialized:
		return "not started yet"
	case slices.ContainsFunc(s.Machines, lostNode):
		return nodeDeleted
	case s.Rotation.Active():
		return "rotating " + Subject(s.Rotation.What)
	case rule.Phrase != "":
		return rule.Phrase
	case e.awaitsLastingHealth():
		return confirming(s, e.Waits[0].Since)
	case e.Servers.NotBegun && e.Servers.Rollout == 1:
		return plan.RolloutWaits
	case rebootsHosts(s, d, e.Servers):
		return "rebooting hosts"
	case d.Rule == plan.RenewWorkerCertificates, d.Rule == plan.RebootWorkersAfterServers:
		return "renewing the certificates of workers"
	case e.Servers.Rollout > 0, slices.ContainsFunc(s.Machines, model.Machine.Restarting):
		return "rolling out"
	case e.Servers.Current-e.Servers.Leaving < e.Servers.Desired:
		return "scaling up"
	case e.Servers.Current > e.Servers.Desired && slices.ContainsFunc(s.Machines, isMarked):
		return "replacing an unhealthy server"
	case e.Servers.Leaving > 0, e.Servers.Current > e.Servers.Desired:
		return "scaling down"
	case e.cause() == model.CauseJoin:
		return steps[model.CauseJoin]
	case d.Settled():
		return withoutChange(e)
	default:
		return cmp.Or(string(rule.Activity), "waiting") // a later release can have other rules
	}
}

// rebootsHosts reports whether reboots are the current work: they come after all changes of the servers.
func rebootsHosts(s model.Observation, d model.Decision, n Servers) bool {
	hasAllServers := n.Rollout == 0 && n.Leaving == 0 && n.Current == n.Desired
	return hasAllServers && s.HasRestartAfterChanges() && d.Rule != plan.RenewWorkerCertificates
}

// withoutChange describes a control plane for which the planner has nothing to do.
func withoutChange(e Explanation) string {
	switch {
	case e.State == Settled:
		return "the servers are ready"
	case e.Verdict == nil, e.Verdict.Cause == model.CauseUnhealthy:
		return steps[model.CauseUnhealthy]
	case isAboutWorkers(e.Verdict.Cause), e.Verdict.Cause == model.CausePrerequisite:
		return problems[e.Verdict.Cause]
	default:
		return "finishing"
	}
}

// confirming describes the wait for lasting health. A container that restarts begins the time again, which the status
// does not show. So the time that is left is a minimum, and is left out once it has passed.
func confirming(s model.Observation, began time.Time) string {
	if left := plan.RequiredHealth(s) - s.Now.Sub(began); !began.IsZero() && left >= time.Second {
		return "confirming health, " + Age(left) + " left"
	}
	return "confirming health"
}

// hasNotBegun reports whether the rollout waits before a server, and has not touched that server.
func hasNotBegun(s model.Observation, d model.Decision, n Servers) bool {
	hasChange := func(m model.Machine) bool { return m.Change != nil }
	hasEnded := func(m model.Machine) bool { return m.Change != nil && m.Change.Step == model.StepEnded }
	switch {
	case n.Rollout == 0, d.Action != nil, slices.ContainsFunc(s.Machines, hasEnded):
		return false
	case plan.Of(d.Rule).Activity == plan.RollingOut:
		return true
	default:
		return n.Leaving == 0 && n.Current == n.Desired && !slices.ContainsFunc(s.Machines, hasChange) && !slices.ContainsFunc(s.Machines, model.Machine.IsInTransit)
	}
}
