package explain

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/quorum"
	"github.com/drover-project/drover/internal/verdict"
)

// This file is for a status without a verdict, which CAPRKE2 or an earlier release of Drover has written. Such a
// manager measures no progress, so the blocking objects have to show whether a wait ends.

// verdictOfEarlierManager stands in for the stored verdict.
func (e Explanation) verdictOfEarlierManager(in Input, d model.Decision, objects []BlockingObject) verdict.Verdict {
	switch {
	case in.Reported.QuorumLost && !quorum.StateOf(in.Observation).Confirmed && !downForRestart(in.Observation):
		return verdict.Verdict{State: verdict.NeedsOperator, Cause: model.CauseQuorumLost}
	case d.Settled() && e.showsFault():
		return verdict.Verdict{State: verdict.NeedsOperator, Cause: model.CauseUnhealthy, Rule: plan.RequireHealthyControlPlane, Message: "a server is not healthy"}
	case d.Settled():
		return verdict.Verdict{State: verdict.Settled}
	case d.Action != nil:
		return verdict.Verdict{State: verdict.Progressing}
	}
	w := d.Waits[0]
	v := verdict.Verdict{State: verdict.Progressing, Cause: w.Cause, Rule: w.Rule, Message: w.Message}
	isStuck := slices.ContainsFunc(w.Blockers, func(b model.Blocker) bool { return blocks(in.Observation, w, b) })
	if w.NeedsOperator || isStuck || slices.ContainsFunc(objects, func(o BlockingObject) bool { return o.Stuck && concerns(o, w) }) {
		v.State, v.Remedies = verdict.NeedsOperator, w.Remedies
	}
	return v
}

// blocks reports whether a blocker needs an operator.
func blocks(s model.Observation, w model.Wait, b model.Blocker) bool {
	m, isServer := s.MachineByName(b.Name)
	isNew := isServer && !m.HostGone().IsYes() && s.Now.Sub(m.Created) < model.JoinTime
	switch {
	case w.Cause == model.CauseWork, verdict.IsPlanned(w.Cause):
		return false
	case w.Cause == model.CausePrerequisite:
		return true
	case w.Cause == model.CauseUnhealthy, w.Cause == model.CauseJoin, w.Rule == plan.RequireHealthyControlPlane:
		return !isNew || lostNode(m)
	default: // a spec, a Secret, a template, an address or a way to etcd
		return !slices.Contains([]string{"Machine", "Node", "Cluster", "RKE2Restore", "RKE2Rotation", "RKE2Snapshot"}, b.Kind)
	}
}
