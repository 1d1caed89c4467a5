package observe

import (
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/restore"
)

func inPlaceMode(cp *controlplanev1.RKE2ControlPlane) model.InPlaceMode {
	if mode := cp.Spec.Rollout.InPlace.Mode; mode.Enabled() {
		return model.InPlaceMode(mode)
	}
	return model.InPlaceNever
}

// replacementReasons returns what prevents a change in place, nil if the mode allows no such change.
func replacementReasons(cp *controlplanev1.RKE2ControlPlane, differences []desired.Difference) (out []string) {
	if cp.Spec.Rollout.InPlace.Mode.Enabled() {
		for _, d := range differences {
			out = append(out, d.ReplacementReasons...)
		}
	}
	return out
}

// change returns the change in place of a Machine whose differences and Due are already observed.
func change(s *scope.Scope, m *clusterv1.Machine, seen *model.Machine) *model.Change {
	r, recorded := restart.RecordOf(m)
	if !recorded {
		return nil
	}
	from, to := restart.States(s, m, time.Time{}) // the digest does not depend on the time
	// The end of a change writes the RKE2Config before the Machine, so a server may seem up-to-date in its last step.
	isUnfinished := !seen.UpToDate() || r.Step == model.StepSwitch
	needed := seen.IsDue(model.ForRotation) || (isUnfinished && len(seen.ReplacementReasons) == 0)
	isDesired := needed && r.LeadsTo(to, s.ControlPlane)
	purpose := r.Purpose()
	switch {
	case purpose == model.ForReboot:
		isDesired = r.IsRequestedReboot(s.ControlPlane, m)
	case purpose == model.ForRestore:
		isDesired = r.Restart == restart.Request(s, purpose) && (s.Operation.Phase() == record.Started || r.Version == restore.HostVersion(s))
	case purpose == model.ForRotation && !isDesired, purpose == model.ForRenewal && !r.LeadsTo(from, s.ControlPlane):
		purpose = model.ForChange
	case purpose == model.ForRenewal && r.Generation == s.ControlPlane.Generation:
		isDesired = seen.Renewal != "" || r.Step == model.StepSwitch
	}
	afterRevert := r.Reverted != nil && needed && r.Reverted.LeadsTo(to, s.ControlPlane)
	return &model.Change{
		Step: r.Step, State: r.State, Message: r.Message, Refusal: r.Refusal, Version: r.Version, NeedsDrain: r.NeedsDrain, Retries: r.Retries,
		Desired: isDesired, Purpose: purpose, AfterRevert: afterRevert, RestoresOnFailure: r.RestoresOnFailure, Reversible: r.Reversible,
		SkipsRemediation: restart.SkipsRemediation(m),
	}
}
