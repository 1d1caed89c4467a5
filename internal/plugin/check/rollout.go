package check

import (
	"fmt"
	"maps"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/forecast"
)

// reportedBy contains the rules whose waits another check reports.
var reportedBy = map[string]Name{plan.NeverDowngradeServers: Version, plan.EtcdUpgradePath: EtcdVersion}

// rollout finds everything else for which the planner would wait, and the settings that fail to make it wait.
func (u *upgrade) rollout() []Finding {
	found := slices.Concat(u.failed, u.waits())
	for _, text := range u.Doubtful {
		found = append(found, finding(Warning, "%s", text))
	}
	return found
}

func (u *upgrade) waits() []Finding {
	if u.Observation.IsDeleted() {
		return []Finding{finding(Blocked, "the cluster is being deleted")}
	}
	if u.Unreachable != "" {
		return unknown(u.Unreachable)
	}
	doubts, unhealthy := u.health()
	found := slices.Concat(doubts, unhealthy, u.healthChecks())
	if !u.Plan.Known {
		if reason := u.membersUnknown(); reason != "" && u.Observation.ControlPlane.HasMembers() {
			return append(found, unknown(reason)...)
		}
		return append(found, unknown(u.Plan.Reason)...)
	}
	p := u.Plan.Value
	for _, why := range p.Paused {
		found = append(found, finding(Blocked, "%s", why).advise("end the pause (%s)", model.Manual+"operate/pause.md"))
	}
	for _, w := range p.Waits {
		switch other := reportedBy[w.Rule]; {
		case other != "" && u.Runs(other):
			found = append(found, finding(Blocked, "the rollout would wait for the reason that the check %s names", other))
		case w.Rule == plan.RespectPause && len(p.Paused) > 0, w.Rule == plan.RequireHealthyControlPlane && len(doubts)+len(unhealthy) > 0:
			// found has the cause
		case u.isAboutFailed(w) && w.Offers(model.RemedyChangeSpec):
			// A forecast has no time after which the planner gives up a server.
			found = append(found, finding(Warning, "%s", w.Message))
		case w.Cause == model.CauseUnreachable:
			found = append(found, unknown(w.Message)...)
		default:
			found = append(found, ofWait(w))
		}
	}
	found = append(found, gates(p.Gates, found)...)
	if p.Doubt != "" {
		found = append(found, unknown(p.Doubt)...)
	}
	isExplained := len(u.failed) > 0 || slices.ContainsFunc(found, func(f Finding) bool { return f.Result != Warning })
	if !p.Settled && !isExplained {
		return append(found, unknown("the plan does not end with the desired servers: see kubectl drover plan")...)
	}
	if !p.Settled {
		return found
	}
	return orPassed(found, "the plan completes%s: %s replaced, %d changed in place", p.ScheduleText(), explain.Plural(p.Replaced, "server"), p.InPlace)
}

// ScheduleText names the wave and the maintenance window that a rollout will wait for, empty for neither.
func (p Plan) ScheduleText() string {
	var text string
	if p.Wave != nil {
		text += fmt.Sprintf(" in wave %d", *p.Wave)
	}
	if p.ClosedWindow != nil {
		text += " after the maintenance window has opened on " + p.ClosedWindow.Opening
	}
	return text
}

// gates returns a finding for each wait before the first step of the plan, unless found already reports the wait.
func gates(waits []model.Wait, found []Finding) []Finding {
	var out []Finding
	for _, w := range waits {
		f := ofWait(w)
		if !w.NeedsOperator {
			f.Result = Warning
		}
		isBlocked := slices.ContainsFunc(found, func(other Finding) bool { return other.Result == Blocked })
		hasOwnFinding := w.Rule == plan.WaitForHealthChecks && (isBlocked || !w.NeedsOperator)
		if !hasOwnFinding && !slices.ContainsFunc(found, func(other Finding) bool { return other.Message == f.Message }) {
			out = append(out, f)
		}
	}
	return out
}

// healthChecks returns the items of spec.rollout.healthChecks that do not hold, which a forecast ignores.
func (u *upgrade) healthChecks() []Finding {
	var found []Finding
	for _, c := range u.Observation.FailingChecks {
		switch {
		case u.Observation.ControlPlane.HealthPolicy.Waived:
			found = append(found, finding(Warning, "health check %s does not pass, but this change does not wait for checks: %s", c.Name, c.Problem))
		case len(u.failed) > 0:
			found = append(found, finding(Warning, "health check %s does not pass while a server does not work: %s", c.Name, c.Problem))
		case forecast.ChecksUnread(u.Observation):
			found = append(found, finding(Unknown, "health check %s: %s", c.Name, c.Problem))
		case c.Progressing:
			found = append(found, finding(Warning, "the rollout would wait, because health check %s does not pass yet: %s", c.Name, c.Problem))
		default:
			found = append(found, finding(Blocked, "health check %s fails: %s", c.Name, c.Problem).advise("repair the workload, or correct spec.rollout.healthChecks"))
		}
	}
	return found
}

// health asks the planner about the servers. The planner also waits for what it can't see, but the manager may have a
// route or a permission that the plugin lacks. Such facts are therefore reported as unknown, and hidden from the planner.
func (u *upgrade) health() (doubts, unhealthy []Finding) {
	s := u.Observation
	if i := slices.IndexFunc(s.Machines, func(m model.Machine) bool { return m.NodeName == "" && !m.Deleting }); i >= 0 {
		return nil, []Finding{finding(Blocked, "Machine %s has not joined yet", s.Machines[i].Name).advise("%s", u.joinAdvice(s.Machines[i]))}
	}
	s.Machines = slices.Clone(s.Machines)
	s.Etcd.Members.Value = slices.Clone(s.Etcd.Members.Value)
	for i := range s.Etcd.Members.Value {
		if m := &s.Etcd.Members.Value[i]; m.Started() && !m.Answers.Known {
			doubts = append(doubts, finding(Unknown, "etcd member %s is unreachable: %s", m.Label(), m.Answers.Reason))
			m.Answers = model.Known(true, s.Now)
		}
	}
	for i := range s.Machines {
		m := &s.Machines[i]
		all := m.Components
		m.Components = maps.Clone(all)
		maps.DeleteFunc(m.Components, func(_ string, c model.Fact[bool]) bool { return !c.Known })
		if m.MirrorRefusal != "" {
			doubts = append(doubts, finding(Blocked, "the rollout would wait, because %s", m.MirrorRefusal).advise("exempt RKE2's static pods from the policy or the quota"))
		} else if len(all) == 0 || len(m.Components) < len(all) {
			doubts = append(doubts, finding(Unknown, "the health of the static pods of Machine %s is unknown", m.Name))
		}
	}
	return doubts, ask(plan.RequireHealthyControlPlane, s)
}
