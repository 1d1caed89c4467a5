package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// Drain is a running drain that has a timeout.
type Drain struct {
	// Machine is the Machine whose Node is drained.
	Machine string `json:"machine"`
	// InPlace is true before a restart, and false before the deletion of the host.
	InPlace bool `json:"inPlace,omitzero"`
	// TimeoutSeconds is nodeDrainTimeoutSeconds of the Machine.
	TimeoutSeconds int32 `json:"timeoutSeconds"`
	// EndsAt is when the timeout ends, by the clock of the controller that drains.
	EndsAt time.Time `json:"endsAt"`
	// AtStake are the pods whose budgets the timeout overrides.
	AtStake model.ProtectedPods `json:"atStake,omitzero"`
}

func (d Drain) overridesBudget() bool { return d.AtStake.Count > 0 || d.AtStake.Unknown }

func (e Explanation) writeDrains(p *page) {
	for _, d := range e.Drains {
		left, then, pods := "no time", "the host is deleted with", "the remaining pods"
		if rest := d.EndsAt.Sub(e.Now).Truncate(time.Second); rest > 0 {
			left = rest.String()
		}
		if d.InPlace {
			then = "RKE2 restarts under"
		}
		if d.overridesBudget() {
			pods = d.AtStake.String()
		}
		p.line(headTimeout, "the drain of Machine %s has %s left of %s; then %s %s", d.Machine, left, time.Duration(d.TimeoutSeconds)*time.Second, then, pods)
	}
}

// optionsForDrain returns the options for a drain that waits and is about to end against a budget, nil for none.
func (e Explanation) optionsForDrain() []string {
	i := slices.IndexFunc(e.Drains, Drain.overridesBudget)
	waitsForDrain := len(e.Waits) > 0 && e.Waits[0].Cause == model.CauseDrain
	hasOtherProblem := e.isOutage || (e.State == Blocked && e.Verdict != nil && e.Verdict.Cause != model.CauseDrain)
	if i < 0 || !waitsForDrain || hasOtherProblem {
		return nil
	}
	options := []string{
		fmt.Sprintf("to let the drain wait for these pods, raise spec.machineTemplate.spec.deletion.nodeDrainTimeoutSeconds (%d) now, or set 0 for no limit", e.Drains[i].TimeoutSeconds),
		"free the pods in time: add replicas, or change the PodDisruptionBudget",
	}
	if e.Drains[i].InPlace {
		return append(options, "to cancel the drain, hold the rollout or set the spec back")
	}
	return options
}
