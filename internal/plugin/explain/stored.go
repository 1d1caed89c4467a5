package explain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/verdict"
)

// This file is for an operator who may not read the workload cluster or etcd. The planner and the verdict take what
// was not read for an outage, so only the manager's stored answer counts.

// needHealth are the causes of the waits that the planner chooses if the health of the servers is unknown.
var needHealth = []model.WaitCause{model.CauseUnreachable, model.CauseEndpoint, model.CauseUnhealthy, model.CauseHealth, model.CauseJoin}

// withoutOwnOutage replaces a decision that only follows from what the operator may not read.
func (in Input) withoutOwnOutage(d model.Decision) model.Decision {
	isOwn := len(in.Reported.Waits) == 0
	if !isOwn || !slices.ContainsFunc(d.Waits, func(w model.Wait) bool { return slices.Contains(needHealth, w.Cause) }) {
		return d
	}
	w := model.Wait{Cause: model.CauseWork, Message: verdict.NextReport}
	switch v := in.Reported.Verdict; {
	case v == nil:
		w.Cause, w.NeedsOperator = model.CausePrerequisite, true
	case v.State != verdict.Settled:
		w = model.Wait{Rule: v.Rule, Cause: v.Cause, Message: cmp.Or(v.Message, w.Message), Remedies: v.Remedies, NeedsOperator: v.State == verdict.NeedsOperator}
	}
	return model.Decision{Rule: w.Rule, Waits: []model.Wait{w}}
}

// hasCurrentWaits reports whether the manager waits, and knows the current spec.
func (r Reported) hasCurrentWaits() bool { return len(r.Waits) > 0 && !r.Stale }

// ReportedEtcd is the state of etcd according to the manager.
type ReportedEtcd struct {
	// Members is empty if the manager can't read the list.
	Members []ReportedMember `json:"members,omitzero"`
	// FailureTolerance is negative without quorum, and nil if quorum is unknown.
	FailureTolerance *int32 `json:"failureTolerance,omitzero"`
}

// ReportedMember is an etcd member according to the manager.
type ReportedMember struct {
	Name    string `json:"name"`
	Machine string `json:"machine,omitzero"`
	// Role is Leader, Voter or Learner.
	Role string `json:"role"`
	// Problem is empty for a healthy member.
	Problem string `json:"problem,omitzero"`
}

// line is quorumLine for the manager's report.
func (r *ReportedEtcd) line() string {
	healthy := 0
	for _, m := range r.Members {
		if m.Problem == "" {
			healthy++
		}
	}
	text := "the manager reports "
	if len(r.Members) > 0 {
		text += fmt.Sprintf("%s, %d healthy, ", Plural(len(r.Members), "member"), healthy)
	}
	switch {
	case r.FailureTolerance == nil:
		return text + "quorum not confirmed"
	case *r.FailureTolerance < 0:
		return text + "NO QUORUM"
	default:
		return text + fmt.Sprintf("failure tolerance %d", *r.FailureTolerance)
	}
}

// table returns the members as lines.
func (r *ReportedEtcd) table() []string {
	rows := [][]string{{"NAME", "MACHINE", "ROLE", "HEALTH"}}
	for _, m := range r.Members {
		rows = append(rows, []string{m.Name, dash(m.Machine), m.Role, cmp.Or(m.Problem, "healthy")})
	}
	return columns(rows)
}

// WithReport returns the Members with the manager's report, which may be nil, in place of the list.
func (m Members) WithReport(r *ReportedEtcd) Members {
	if r != nil {
		m.Reported = r
		m.Quorum = r.line()
	}
	return m
}
