package rollout

import (
	"strings"

	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util"
	"sigs.k8s.io/cluster-api/util/conditions"

	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/version"
)

// The steps of a Machine for which nothing happens.
const (
	stepWaiting = "waiting"
	stepDone    = "done"
)

// deletionSteps are the words for the phases of the Machine controller.
var deletionSteps = map[model.Phase]string{
	model.PhaseDraining:          "draining",
	model.PhaseWaitingForVolumes: "detaching volumes",
}

// changeSteps are the words for the steps of a change in place.
var changeSteps = map[model.ChangeStep]string{
	model.StepPrepare: "preparing", model.StepAnnounce: "restarts next", model.StepDrain: "draining", model.StepSwitch: "restarting",
}

// stepOf returns what happens to a Machine, in a few words.
func stepOf(m *clusterv1.Machine, target version.Version) string {
	record, changes := restart.RecordOf(m)
	switch {
	case !m.DeletionTimestamp.IsZero():
		return deletionStep(m)
	case changes && record.Step == model.StepPrepare && record.State == model.ChangeSucceeded:
		return "prepared"
	case changes && changeSteps[record.Step] != "":
		return changeSteps[record.Step]
	case changes:
		return strings.ToLower(string(record.State))
	case workers.IsUpdating(m):
		return "changing in place"
	case !m.Status.NodeRef.IsDefined() && !ptr.Deref(m.Status.Initialization.InfrastructureProvisioned, false):
		return "creating the host"
	case !m.Status.NodeRef.IsDefined():
		return "joining"
	case m.Spec.Version != target.String():
		return stepWaiting
	case !conditions.IsTrue(m, clusterv1.MachineReadyCondition):
		return "not ready yet"
	default:
		return stepDone
	}
}

func deletionStep(m *clusterv1.Machine) string {
	switch phase := model.Phase(conditions.GetReason(m, clusterv1.MachineDeletingCondition)); {
	case deletionSteps[phase] != "":
		return deletionSteps[phase]
	case phase == model.PhaseWaitingForPreTerm && util.IsControlPlaneMachine(m):
		return "leaving etcd"
	case phase.PastHooks():
		return "deleting the host"
	default:
		return "leaving"
	}
}
