package plan

import (
	"github.com/drover-project/drover/internal/model"
)

// NeverReinitializeCluster is the name of the rule below.
const NeverReinitializeCluster = "never_reinitialize_cluster"

// neverReinitializeCluster refuses to start a new, empty cluster under the name of a cluster that had data. Missing
// Machines and a silent endpoint do not prove that the data are lost, so the rule only says what to check.
var neverReinitializeCluster = Rule{
	Name:           NeverReinitializeCluster,
	Activity:       Repairing,
	SubjectRunbook: model.RunbookNoMachine,
	Why:            "A new first server would start with an empty etcd under the old name.",
	Next:           "new servers join a server that responds, or an RKE2Restore starts the cluster",
	Options: []Option{
		{text: "if a backup of the management cluster has the Machines, restore them with their infrastructure machines"},
		{text: "if a server still runs, let the endpoint lead to that server"},
		{text: "only if you have checked that no host has the data any more, restore an etcd snapshot (" + model.Manual + "operate/restore.md)"},
	},
	decide: func(v *view) (model.Decision, bool) {
		if !v.ControlPlane.Initialized || len(v.machines) > 0 || v.ControlPlane.Datastore == model.External {
			return pass()
		}
		if len(v.runningServers()) > 0 {
			return pass() // new servers join the unmanaged ones
		}
		return wait(model.Wait{
			Cause: model.CauseFailed, Remedies: []model.WaitRemedy{model.RemedyReconnect, model.RemedyRebuild},
			NeedsOperator: true, Recheck: later,
			Message: "the control plane has no Machine, and Drover reaches no server; a host may still have the data",
			Blockers: []model.Blocker{v.controlPlaneBlocker("look for hosts of the cluster: restore their Machines, or let the endpoint lead to them; " +
				"only if no host is left, create an RKE2Restore")},
		})
	},
}
