package report

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// PDBOverriddenEvent names the pods that a PodDisruptionBudget still protected when the drain of a server ended.
//
// Warning event on: RKE2ControlPlane, and the drained Machine.
const PDBOverriddenEvent = "PDBOverridden"

// maxOverrides is a limit of the status schema.
const maxOverrides = 10

// Overrides returns status.pdbOverrides after an observation, and the drains that are new in it. Each Machine is listed
// once for a rollout, with what Drover saw first: later, the pods are gone.
func Overrides(before *controlplanev1.PDBOverridesStatus, s model.Observation) (_ *controlplanev1.PDBOverridesStatus, added []controlplanev1.PDBOverride) {
	var out controlplanev1.PDBOverridesStatus
	isPending := slices.ContainsFunc(s.Machines, func(m model.Machine) bool { return !m.UpToDate() })
	if before != nil {
		out = *before.DeepCopy()
	}
	if out.RolloutEnded && isPending && changesServer(s) {
		out = controlplanev1.PDBOverridesStatus{}
	}
	for _, m := range s.Machines {
		if m.Protected == nil {
			continue
		}
		isOfMachine := func(d controlplanev1.PDBOverride) bool { return d.Machine == m.Name && d.InPlace != m.Deleting }
		if !m.Protected.Unknown {
			out.Drains = slices.DeleteFunc(out.Drains, func(d controlplanev1.PDBOverride) bool { return isOfMachine(d) && d.PodCount == 0 })
		}
		if hasPods := m.Protected.Count > 0 || m.Protected.Unknown; !hasPods || slices.ContainsFunc(out.Drains, isOfMachine) {
			continue
		}
		drain := controlplanev1.PDBOverride{
			Machine: m.Name, Time: metav1.NewTime(s.Now.Truncate(time.Second)), InPlace: !m.Deleting,
			PodCount: int32(m.Protected.Count), Pods: m.Protected.Names,
		}
		added = append(added, drain)
		out.Drains = append(out.Drains, drain)
		out.RolloutEnded = false
	}
	if len(out.Drains) == 0 {
		return nil, nil
	}
	out.Drains = out.Drains[max(len(out.Drains)-maxOverrides, 0):]
	out.RolloutEnded = out.RolloutEnded || !isPending
	return &out, added
}

// changesServer reports whether a pending rollout has begun, and does not only wait for a window or a rollout slot.
func changesServer(s model.Observation) bool {
	isChanged := func(m model.Machine) bool { return !m.UpToDate() && (m.Deleting || m.Restarting()) }
	return len(s.Machines) > s.ControlPlane.Replicas || slices.ContainsFunc(s.Machines, isChanged)
}

// DescribeOverride returns what has happened in a drain, without a final period.
func DescribeOverride(d controlplanev1.PDBOverride) string {
	pods := model.ProtectedPods{Count: int(d.PodCount), Names: d.Pods, Unknown: d.PodCount == 0}
	if d.InPlace {
		return fmt.Sprintf("the drain before the restart of Machine %s ended with %s", d.Machine, pods)
	}
	return fmt.Sprintf("the drain before the deletion of Machine %s ended with %s", d.Machine, pods)
}
