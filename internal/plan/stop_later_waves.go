package plan

import "github.com/drover-project/drover/internal/model"

// StopLaterWaves is the name of the rule below.
const StopLaterWaves = "stop_later_waves"

// stopLaterWaves changes nothing, and is the last rule so that it hides no other wait. The queue of the manager holds
// the later waves.
var stopLaterWaves = Rule{
	Name:     StopLaterWaves,
	Activity: RollingOut,
	Runbook:  model.RunbookWaveStopped,
	Why: "After a rollback, or with a failed workload, a canary has healthy servers and nothing to do. " +
		"The canary asks for an operator, so that the clusters of the later waves do not have to.",
	Next: "the later waves begin when all earlier waves have been healthy for the soak time",
	Options: []Option{
		{text: "revert the change in all clusters, or let a canary soak the values that the later waves have"},
		{text: "if the problem concerns only this cluster, set the annotation rke2.controlplane.cluster.x-k8s.io/pass-wave to status.wave.revision"},
	},
	decide: func(v *view) (model.Decision, bool) {
		stops := v.ControlPlane.Waves.Stops
		if stops.ControlPlane == "" || v.Rotation != nil || !v.isSteady() {
			return pass()
		}
		return wait(model.Wait{
			Cause: model.CauseWave, Remedies: []model.WaitRemedy{model.RemedyChangeSpec, model.RemedyCorrectBlocker},
			NeedsOperator: true,
			Message:       stops.Message,
			Blockers:      []model.Blocker{v.controlPlaneBlocker(stops.Unblock)},
		})
	},
}
