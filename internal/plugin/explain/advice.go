package explain

import (
	"cmp"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// next returns what follows and what an operator can do, by the deciding rule.
func (e *Explanation) next(in Input, d model.Decision) (string, []string) {
	if d.Settled() && (e.State == Blocked || e.State == InProgress) {
		return "the next change begins only when every server is healthy", e.optionsOf(plan.RequireHealthyControlPlane, in)
	}
	if e.State == Paused {
		return "no action until the pause ends", []string{"end the pause: spec.paused of the Cluster, or the annotation cluster.x-k8s.io/paused"}
	}
	rule := d.Rule
	if len(d.Waits) > 0 && d.Action == nil {
		rule = d.Waits[0].Rule
	}
	return cmp.Or(plan.Of(rule).Next, "the manager reports its next step"), e.optionsOf(rule, in)
}

// optionsOf returns the options of a rule that agree with its wait.
func (e *Explanation) optionsOf(rule string, in Input) []string {
	var w model.Wait
	switch i := slices.IndexFunc(e.Waits, func(w Wait) bool { return w.Rule == rule }); {
	case i >= 0:
		w = e.Waits[i].Wait
	case len(e.UnhealthyMembers)+len(e.UnhealthyComponents)+len(e.Health) > 0 && rule == plan.RequireHealthyControlPlane:
		// No rule waits for an unhealthy server that prevents no change.
		w = model.Wait{NeedsOperator: e.State == Blocked, Remedies: []model.WaitRemedy{model.RemedyDeleteMachine}}
	}
	return plan.Of(rule).OptionsFor(in.Observation, w)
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

// keepMachines sets options that warn against a deletion. A wait does not know the problem behind these options, so its
// own advice must not stay beside them.
func (e *Explanation) keepMachines(options ...string) {
	const unblock = "first follow the advice for the whole cluster"
	e.Options = options
	for i := range e.Waits {
		w := &e.Waits[i]
		if !plan.MayEndByDeletion(w.Wait) {
			continue
		}
		w.Remedies = slices.DeleteFunc(slices.Clone(w.Remedies), func(r model.WaitRemedy) bool { return r == model.RemedyDeleteMachine })
		w.Blockers = slices.Clone(w.Blockers)
		for n := range w.Blockers {
			w.Blockers[n].Unblock = unblock
		}
		for n, o := range e.BlockingObjects {
			if o.Kind == "Node" && o.Machine == w.Machine { // failedChanges repeats the advice
				e.BlockingObjects[n].Unblock = unblock
			}
		}
	}
}
