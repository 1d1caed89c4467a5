package plan

import (
	"fmt"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

// HoldRollout is the name of the rule below.
const HoldRollout = "hold_rollout"

// holdRollout blocks the replacement of healthy outdated servers while an
// operator holds rollouts, or while the spec has an error. The rule comes right
// before the rule that begins a replacement: a replacement that has begun
// continues, and missing, surplus and failed servers are still handled.
var holdRollout = Rule{
	Name:     HoldRollout,
	Activity: RollingOut,
	Runbook:  model.RunbookHold,
	Why: "Two changes in a row would replace each server twice. " +
		"You can also hold a rollout to check first what a change would do.",
	Next:    "outdated servers are replaced or changed in place, one after the other; status.rollout of the control plane lists them",
	Options: []Option{endHold, correctSpec, awaitTopology},
	decide: func(v *view) (model.Decision, bool) {
		if !v.hasRolloutWork() || v.workerReboots() {
			return pass()
		}
		if held := v.rolloutHeld(); len(held) > 0 {
			return wait(held...)
		}
		return pass()
	},
}

// rolloutHeld returns the waits that block all rollouts, independent of the
// state of the servers. A topology changes the settings of the servers
// immediately, but the version only when the control plane is next
// (TopologyVersionMismatch in KubeadmControlPlane's preflight checks of Cluster
// API 1.14).
func (v *view) rolloutHeld() []model.Wait {
	var out []model.Wait
	if problems := v.ControlPlane.Problems; len(problems) > 0 {
		out = append(out, model.Wait{
			Cause: model.CausePrerequisite, Remedies: []model.WaitRemedy{model.RemedyChangeSpec},
			NeedsOperator: true,
			Message:       "no server is replaced for a change: " + strings.Join(problems, "; "),
			Blockers:      []model.Blocker{v.controlPlaneBlocker("correct the spec")},
		})
	}
	if reason := v.ControlPlane.RolloutHeld; reason != "" {
		out = append(out, model.Wait{
			Cause: model.CauseHold, Remedies: []model.WaitRemedy{model.RemedyResume},
			NeedsOperator: true,
			Message:       "rollouts are held: " + reason,
			Blockers:      []model.Blocker{v.controlPlaneBlocker(endOfHold(v.ControlPlane.HeldBy))},
		})
	}
	if pending := v.Cluster.PendingVersion; pending != "" {
		out = append(out, model.Wait{
			Cause:   model.CauseTopology,
			Message: fmt.Sprintf("the Cluster's topology is about to ask for version %s, and servers are replaced once for both changes", pending),
			Blockers: []model.Blocker{v.clusterBlocker("wait until the topology has raised the control plane's version; " +
				"condition TopologyReconciled of the Cluster says what the topology waits for")},
		})
	}
	return out
}

// endOfHold returns the instruction that ends a hold.
func endOfHold(by model.HoldSetting) string {
	const (
		annotation = "remove the annotation rke2.controlplane.cluster.x-k8s.io/hold-rollout"
		field      = "set spec.rollout.hold to false, in Git or in the Cluster's topology if the value comes from there"
	)
	switch by {
	case model.HeldByField:
		return field
	case model.HeldByBoth:
		return annotation + ", and " + field
	default:
		return annotation
	}
}

// RolloutHeld returns the waits that block all rollouts, even if no server is
// outdated, and the wait for a closed window. Waits without a rule are not part of a decision.
func RolloutHeld(s model.Observation) []model.Wait {
	v := newView(&s)
	if s.ControlPlane.ClosedWindow == nil {
		return v.rolloutHeld()
	}
	return append(v.rolloutHeld(), v.windowWait())
}
