package plan

import (
	"fmt"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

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
		annotation = "run kubectl drover resume, or end all holds at once: remove the annotation rke2.controlplane.cluster.x-k8s.io/hold-rollout"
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

// heldBack returns a wait for each Machine that no rule looks at now, so that
// every Machine can say why nothing happens: those that are being deleted and
// are not the one leaving, the unhealthy ones that are not replaced, and the
// paused ones.
func (v *view) heldBack() []model.Wait {
	if v.Backup != nil {
		return nil // the marks and deletions of a backup may be outdated
	}
	if v.IsDeleted() || v.Cluster.Paused || v.Restore != nil {
		return nil
	}
	var out []model.Wait
	for i := 1; i < len(v.leaving); i++ {
		m := v.leaving[i]
		out = append(out, model.Wait{
			Cause:    model.CauseWork,
			Rule:     OneServerLeavesAtATime,
			Machine:  m.Name,
			Message:  "Machine " + m.Name + " waits until Machine " + v.leaver.Name + " is gone: one server leaves at a time",
			Blockers: []model.Blocker{machineBlocker(v.leaver, "wait until the Machine is deleted")},
		})
	}
	return append(append(out, v.notRemediated()...), v.pausedWaits()...)
}

// unpause says what ends the pause of a Machine.
const unpause = "remove the annotation cluster.x-k8s.io/paused from the Machine"

// pausedWaits returns a wait for each paused Machine that is to leave or to be
// replaced. Nothing else waits for those Machines.
func (v *view) pausedWaits() []model.Wait {
	var out []model.Wait
	for _, m := range v.machines {
		needsWork := isToLeave(m) || !m.UpToDate()
		if !m.Paused || !needsWork {
			continue
		}
		out = append(out, model.Wait{
			Cause: model.CauseHold, Remedies: []model.WaitRemedy{model.RemedyResume},
			Rule: respectPause.Name, Machine: m.Name,
			Message:       fmt.Sprintf("Machine %s is paused and stays as it is", m.Name),
			Blockers:      []model.Blocker{machineBlocker(m, unpause)},
			NeedsOperator: true,
		})
	}
	return out
}
