package explain

import (
	"cmp"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/quorum"
)

// advice is what follows, and what an operator can do.
type advice struct {
	next    string
	options []string
	// keepsMachines is true if the options warn against a deletion.
	keepsMachines bool
}

// keepMachines returns advice that warns against a deletion.
func keepMachines(next string, options ...string) advice {
	return advice{next: next, options: options, keepsMachines: true}
}

// advise returns the first advice that applies. An outage comes before the rules, whose advice assumes that etcd works.
func (e Explanation) advise(in Input, d model.Decision, j judgment, o outage) advice {
	// The advice of a rule that waits only for an answer may be to delete a Machine.
	needsAnswer := len(j.waits) == 0 || j.waits[0].Cause == model.CauseUnreachable || j.waits[0].Cause == model.CauseEndpoint
	switch {
	case e.State == Paused:
		return advice{next: "no action until the pause ends", options: []string{"end the pause: spec.paused of the Cluster, or the annotation cluster.x-k8s.io/paused"}}
	case o.kind == blockingOutage, o.kind == lostContact && needsAnswer && e.Action == "":
		return o.advice
	default:
		return e.adviseByVerdict(in.Observation, d, j)
	}
}

// adviseByVerdict returns the advice of the deciding rule, unless the problem is not the current step.
func (e Explanation) adviseByVerdict(s model.Observation, d model.Decision, j judgment) advice {
	v, a := e.Verdict, e.adviseByRule(s, d, j.waits)
	isHidden := e.State == Blocked && !slices.ContainsFunc(j.waits, func(w Wait) bool { return w.NeedsOperator })
	switch {
	case v.Cause == model.CauseUnreachable && !slices.ContainsFunc(j.waits, func(w Wait) bool { return w.Cause == v.Cause }):
		return keepMachines("Drover continues when the manager reaches the cluster",
			"check the network between the manager and the cluster ("+model.Manual+"operate/unreachable.md); do not delete Machines")
	case v.Cause == model.CauseHold && v.Rule != plan.HoldRollout:
		return keepMachines(a.next, "end the pause; do not delete a paused Machine, which may be moving to another management cluster")
	case v.Cause == model.CauseForeignHook && v.Rule != plan.WaitForForeignHooks:
		return advice{next: a.next, options: []string{"ask the owner of the hook", "if the owner is gone permanently: kubectl annotate machine NAME ANNOTATION-"}}
	case isAboutWorkers(v.Cause):
		var options []string
		for _, w := range j.workerWaits {
			for _, b := range w.Blockers {
				options = append(options, b.Name+": "+b.Unblock)
			}
		}
		return advice{next: "Drover does not wait for the worker", options: options}
	case isHidden && v.Cause == model.CausePrerequisite && len(j.waits) == 0:
		return keepMachines("running servers are not affected, but no server can be added or replaced",
			"correct the named object, or restore it from a backup or from a server; do not delete Machines meanwhile")
	case isHidden && v.Cause == model.CauseFailing:
		return advice{next: a.next, options: []string{"correct the cause of the failure: Drover keeps trying (" + model.Manual + "reference/causes.md#retries)"}}
	case isHidden:
		if options := e.optionsOf(v.Rule, s, j.waits); len(options) > 0 {
			return advice{next: a.next, options: options}
		}
	}
	return a
}

// adviseByRule returns the advice of the deciding rule.
func (e Explanation) adviseByRule(s model.Observation, d model.Decision, waits []Wait) advice {
	if d.Settled() && e.State != Settled {
		return advice{next: "the next change begins only when every server is healthy", options: e.optionsOf(plan.RequireHealthyControlPlane, s, waits)}
	}
	rule := d.Rule
	if len(d.Waits) > 0 && d.Action == nil {
		rule = d.Waits[0].Rule
	}
	return advice{next: cmp.Or(plan.Of(rule).NextFor(max(s.ControlPlane.Replicas, len(s.Machines))), "the manager reports its next step"), options: e.optionsOf(rule, s, waits)}
}

// options returns what an operator can do now. A drift and a drain can't wait for the verdict.
func (e Explanation) options(s model.Observation, a advice) []string {
	switch forDrain := e.optionsForDrain(); {
	case e.State == Paused:
		return a.options
	case slices.ContainsFunc(s.Machines, func(m model.Machine) bool { return m.Drift.Disrupts() }):
		// The advice for an unhealthy or unreachable server may be to delete its Machine.
		return []string{"follow the way out above; do not delete the Node of a Machine"}
	case forDrain != nil:
		return forDrain
	case e.takesAdvice():
		return a.options
	default:
		return nil
	}
}

// optionsOf returns the options of a rule that agree with its wait.
func (e Explanation) optionsOf(rule string, s model.Observation, waits []Wait) []string {
	var w model.Wait
	switch i := slices.IndexFunc(waits, func(w Wait) bool { return w.Rule == rule }); {
	case i >= 0:
		w = waits[i].Wait
	case e.showsFault() && rule == plan.RequireHealthyControlPlane:
		// No rule waits for an unhealthy server that prevents no change.
		w = model.Wait{NeedsOperator: e.State == Blocked && areReplaceable(s), Remedies: []model.WaitRemedy{model.RemedyDeleteMachine}}
	}
	return plan.Of(rule).OptionsFor(s, w)
}

// areReplaceable reports whether a server is known to be unhealthy, and etcd works without each such server.
func areReplaceable(s model.Observation) bool {
	unhealthy := slices.DeleteFunc(slices.Clone(s.Machines), func(m model.Machine) bool { return !s.IsUnhealthy(&m) })
	return len(unhealthy) > 0 && !slices.ContainsFunc(unhealthy, func(m model.Machine) bool {
		member, _ := s.MemberOf(m.Name)
		othersHaveData := s.Etcd.Members.Known && quorum.AfterRemoval(s.Etcd.Members.Value, member.ID).OK
		return s.ControlPlane.Datastore != model.External && !othersHaveData
	})
}

// withEvidence returns a wait for an unhealthy server with the manager's advice, if the manager waits for the same
// objects. That advice depends on how long the problem has lasted, which only the manager knows.
func (r Reported) withEvidence(w model.Wait) model.Wait {
	reported := r.same(w)
	lacksEvidence := w.Cause == model.CauseUnhealthy && !w.NeedsOperator
	hasEvidence := reported.Cause == w.Cause && reported.NeedsOperator && !r.Stale
	sameObject := func(a, b model.Blocker) bool { return a.Kind == b.Kind && a.Name == b.Name }
	if lacksEvidence && hasEvidence && slices.EqualFunc(w.Blockers, reported.Blockers, sameObject) {
		w.Blockers = reported.Blockers
		w.Remedies = reported.Remedies
	}
	return w
}

// agreeingWith removes the advice to delete a Machine from the waits and blocking objects, if the advice for the whole
// cluster warns against a deletion. A wait does not know the problem behind that warning.
func (j judgment) agreeingWith(a advice) ([]Wait, []BlockingObject) {
	const unblock = "first follow the advice for the whole cluster"
	for i := range j.waits {
		w := &j.waits[i]
		if !a.keepsMachines || !plan.MayEndByDeletion(w.Wait) {
			continue
		}
		w.Remedies = slices.DeleteFunc(slices.Clone(w.Remedies), func(r model.WaitRemedy) bool { return r == model.RemedyDeleteMachine })
		w.Blockers = slices.Clone(w.Blockers)
		for n := range w.Blockers {
			w.Blockers[n].Unblock = unblock
		}
		for n, o := range j.objects {
			if o.Kind == "Node" && o.Machine == w.Machine { // failedChanges repeats the advice
				j.objects[n].Unblock = unblock
			}
		}
	}
	return j.waits, j.objects
}
