package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// DeleteWholeControlPlane is the name of the rule below.
const DeleteWholeControlPlane = "delete_whole_control_plane"

// deleteWholeControlPlane deletes all Machines at once if the control plane or
// the Cluster is being deleted. There is no quorum to keep, and hosts that no
// longer exist must not block the deletion.
var deleteWholeControlPlane = Rule{
	Name:           DeleteWholeControlPlane,
	Activity:       Deleting,
	Patience:       stepPatience,
	SubjectRunbook: model.RunbookClusterNotDeleted,
	Why:            "When the whole control plane is deleted, hooks that wait for members, Nodes or leaders would wait forever for deleted hosts.",
	Next:           "all Machines are deleted at once, without a drain and without regard to etcd members; then the control plane is deleted",
	Options: []Option{
		{text: "if only the control plane is deleted, delete the remaining workers, or the whole Cluster, which deletes everything in order"},
		{text: "check the finalizers of the remaining Machines and infrastructure machines"},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		if !v.IsDeleted() {
			return pass()
		}
		if v.Cluster.Workers > 0 {
			return wait(v.workersLeft())
		}
		if action := v.deleteAll(); action != nil {
			return do(action)
		}
		if len(v.machines) > 0 {
			return wait(v.lastMachines())
		}
		if !v.ControlPlane.Deleting {
			return wait(model.Wait{
				Cause:    model.CauseWork,
				Message:  "the Cluster is being deleted, and no server remains",
				Blockers: []model.Blocker{v.clusterBlocker("wait until Cluster API deletes the control plane")},
			})
		}
		return do(model.FinishDeletion{})
	},
}

// deleteAll returns nil if no Machine is left to write. The action names the Machine that is written first.
func (v *view) deleteAll() model.Action {
	hooked := slices.IndexFunc(v.machines, func(m *model.Machine) bool { return !m.Paused && (m.PreDrainHook || m.PreTerminateHook) })
	stays := slices.IndexFunc(v.staying, func(m *model.Machine) bool { return !m.Paused })
	all := model.DeleteMachine{All: true, Why: "the control plane is being deleted"}
	switch {
	case stays >= 0 && hooked >= 0:
		all.Machine = v.machines[hooked].Name
	case stays >= 0:
		all.Machine = v.staying[stays].Name
	case hooked >= 0:
		return model.DropHooks{Machine: v.machines[hooked].Name}
	default:
		return nil
	}
	return all
}

func (v *view) workersLeft() model.Wait {
	w := model.Wait{
		Cause: model.CauseHostDeletion, Remedies: []model.WaitRemedy{model.RemedyCheckInfrastructure},
		Message:  fmt.Sprintf("%d worker Machines or MachinePools remain: workers are deleted first, so that their Nodes can be drained", v.Cluster.Workers),
		Blockers: []model.Blocker{v.clusterBlocker("check the condition Deleting of the workers' Machines, which names the pods, hooks or hosts that remain")},
		Recheck:  later,
	}
	if !v.Cluster.Deleting { // nothing deletes the workers
		w.Blockers[0].Unblock = "delete the MachineDeployments, MachinePools and Machines of the cluster, or the Cluster itself"
		return w.Because(model.CausePrerequisite, model.RemedyCorrectBlocker)
	}
	return w
}
