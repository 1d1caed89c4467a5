package explain_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/need"
	"github.com/drover-project/drover/test/support/reporttest"
	"github.com/drover-project/drover/test/support/storytest"
)

var deletion = regexp.MustCompile(`(not |never )?delete (the |its |their |a )?(only |paused |worker )?(Machines?|hosts)\b`)

// adviceOf returns the advice for and against a deletion, from the text and from the JSON.
func adviceOf(e explain.Explanation) (deletes, keeps []string) {
	advice := slices.Clone(e.Options)
	for _, w := range e.Waits {
		for _, b := range w.Blockers {
			advice = append(advice, b.Unblock)
		}
	}
	for _, o := range e.BlockingObjects {
		advice = append(advice, o.Unblock)
	}
	for _, r := range e.Repairs {
		for _, step := range r.Steps {
			advice = append(advice, step.Text)
		}
	}
	for _, text := range advice {
		for _, found := range deletion.FindAllString(text, -1) {
			if strings.HasPrefix(found, "delete") {
				deletes = append(deletes, text)
			} else {
				keeps = append(keeps, text)
			}
		}
	}
	return deletes, keeps
}

// planeOf returns a Plane whose changes leave the observation alone.
func planeOf(s model.Observation) *reporttest.Plane {
	s.Machines = slices.Clone(s.Machines)
	s.Etcd.Members.Value = slices.Clone(s.Etcd.Members.Value)
	for i, m := range s.Machines {
		if m.Change != nil {
			s.Machines[i].Change = new(*m.Change)
		}
	}
	return reporttest.New(s)
}

// glimpses returns what the manager or the plugin may see of one state: all of it, no cluster, or one member less.
func glimpses(s model.Observation) []model.Observation {
	cut := planeOf(s)
	cut.Disconnect()
	out := []model.Observation{s, cut.Observation}
	for i := range s.Etcd.Members.Value {
		p := planeOf(s)
		p.Etcd.Members.Value[i].Answers = model.Unknown[bool]("no response in time", s.Now)
		out = append(out, p.Observation)
	}
	return out
}

// history has the latest statuses. The plugin may read any of them beside its own observation.
type history []explain.Reported

// explain adds the statuses of a manager that has seen a state for a time, and returns all that the plugin may say.
func (h *history) explain(s model.Observation, lasted time.Duration) (out []explain.Explanation) {
	*h = (*h)[max(0, len(*h)-8):]
	for _, seen := range glimpses(s) {
		p := planeOf(seen)
		p.After(lasted)
		*h = append(*h, inspect.Reported(p.Object))
	}
	for _, seen := range glimpses(s) {
		in := explain.Input{Observation: seen, Decision: plan.Decide(seen)}
		if !seen.WorkloadObserved() {
			in.Limited = "no connection"
		}
		for _, in.Reported = range *h {
			out = append(out, explain.Explain(in))
		}
	}
	return out
}

// reportOnce returns a function that reports each fault once, because thousands of states may have the same.
func reportOnce(t *testing.T) func(where, fault string, e explain.Explanation) {
	t.Helper()
	known := map[string]bool{}
	return func(where, fault string, e explain.Explanation) {
		if !known[fault] {
			t.Errorf("%s: %s\n%s", where, fault, e.Text())
		}
		known[fault] = true
	}
}

func TestAHealthyRolloutNeverAdvisesADeletion(t *testing.T) {
	need.Time(t)
	var h history
	fail := reportOnce(t)
	reporttest.EachHealthyMoment(t, func(name string, p *reporttest.Plane) {
		for _, e := range h.explain(p.Observation, 0) {
			if deletes, _ := adviceOf(e); len(deletes) > 0 {
				fail(name, "advises: "+deletes[0], e)
			}
		}
	})
}

func TestAdviceNeverContradictsItself(t *testing.T) {
	need.Time(t)
	fail, deleting, keeping := reportOnce(t), 0, 0
	check := func(where string, h *history, s model.Observation) {
		for _, e := range h.explain(s, time.Hour) {
			deletes, keeps := adviceOf(e)
			deleting += len(deletes)
			keeping += len(keeps)
			if len(deletes) > 0 && len(keeps) > 0 {
				fail(where, fmt.Sprintf("advises: %q and %q", deletes[0], keeps[0]), e)
			}
		}
	}
	for name, situation := range explain.Situations {
		check(name, &history{}, situation().Observation)
	}
	moved := reporttest.Healthy(time.Now(), "shop", "prod", "cp-a", "cp-b", "cp-c")
	moved.Machines[0].Drift = model.Drift{PreviousAddress: "192.0.2.2", Address: "192.0.2.3"}
	moved.Outdate(3)
	check("a server has another address", &history{}, moved.Observation)
	for seed := range uint64(20) {
		var h history
		walk(seed, func(s model.Observation) { check(fmt.Sprintf("walk %d", seed), &h, s) })
	}
	if deleting == 0 || keeping == 0 {
		t.Errorf("the pattern finds %d times the advice to delete, and %d times the opposite", deleting, keeping)
	}
}

// walk goes at random through a rollout of the model, with three kinds of faults.
func walk(seed uint64, look func(model.Observation)) {
	random := rand.New(rand.NewPCG(seed, 0))
	start := environment.Start{Servers: 1 + 2*random.IntN(2), Surge: 1, InPlace: environment.Mode(random.IntN(3))}
	for range 3 {
		if f := environment.Fault(random.IntN(int(environment.NumFaults))); !f.IsPart() {
			start.Budget[f] = 1
		}
	}
	stage, worlds := storytest.NewStage(start), start.Worlds()
	stage.World = worlds[len(worlds)-1] // with outdated servers
	for range 25 {
		// The explorer checks the guarantees.
		_, _, _ = stage.Drover()
		if steps, _ := stage.Steps(); len(steps) > 0 {
			_ = stage.Apply(steps[random.IntN(len(steps))])
		}
		look(stage.Observation())
	}
}

// A plugin has just started, and has no evidence of its own.
func TestALastingProblemStillGetsTheAdviceToDelete(t *testing.T) {
	p := reporttest.Healthy(time.Now(), "shop", "prod", "cp-a", "cp-b", "cp-c")
	p.Outdate(1)
	p.Machines[1].Components["kube-scheduler"] = model.Known(false, p.Now)
	p.After(time.Hour)
	p.RestartManager()
	e := explain.Explain(explain.Input{Observation: p.Observation, Decision: plan.Decide(p.Observation), Reported: inspect.Reported(p.Object)})
	if deletes, _ := adviceOf(e); len(deletes) == 0 {
		t.Error(e.Text())
	}
}
