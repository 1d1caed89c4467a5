package inspect

import (
	"context"
	"slices"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/internal/plugin/permission"
	"github.com/drover-project/drover/internal/rotation"
)

// rotationsResource is the resource of RKE2Rotations.
const rotationsResource = "rke2rotations"

// inspectTimeout limits the checks before a rotation, which the manager repeats anyway.
const inspectTimeout = 20 * time.Second

// CheckRotation runs the manager's checks of a new rotation, as far as the operator's permissions and network allow.
func (s *Session) CheckRotation(ctx context.Context, what model.RotationSubject) (found operate.Finding) {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	if sc, err := s.Load(ctx); err == nil {
		p := rotation.Caller{Live: s.Client, Connector: s.Connector, Now: time.Now}.Check(ctx, sc, what)
		found.Calls = p.Calls
		if p.Possible.Known && !p.Possible.Value {
			found.Problem = p.Possible.Reason
		}
	}
	return found
}

// reportsRotation reports whether the control plane shows a rotation that has not ended.
func reportsRotation(cp *controlplanev1.RKE2ControlPlane) bool {
	return record.Rotations.Running(cp) != "" || slices.ContainsFunc(cp.Status.Waits, func(w controlplanev1.Wait) bool {
		return w.Rule == plan.StartRotationWhenSettled ||
			slices.ContainsFunc(w.Blockers, func(b controlplanev1.Blocker) bool { return b.Kind == string(model.RotationOperation) })
	})
}

// hiddenRotation returns what the operator may not read of a rotation, empty for nothing.
func (s *Session) hiddenRotation(sc *scope.Scope) string {
	if !reportsRotation(sc.ControlPlane) {
		s.Denied.Forget(rotationsResource) // roles from before rotations remain sufficient
	}
	switch r := sc.Operation.Rotating(); {
	case refuses(s.Denied.Denied(), permission.Management, rotationsResource):
		return "the RKE2Rotation can't be read"
	case r != nil && r.ID == "":
		return "the record of the rotation, Secret " + record.Rotations.SecretName(sc.Operation.Name) + ", can't be read"
	default:
		return ""
	}
}

// estimateAttempt takes the age of a rotation's call from the wait that the manager has reported.
func estimateAttempt(cp *controlplanev1.RKE2ControlPlane, s *model.Observation) {
	r := s.Rotation
	awaitsCall := r != nil && r.Step == model.RotationCall && r.Attempt.State != model.CallFailed
	if awaitsCall && len(cp.Status.Waits) > 0 && cp.Status.Waits[0].NeedsOperator {
		r.Attempt.For = max(model.FailureAfter, s.Now.Sub(cp.Status.Waits[0].Since.Time))
	}
}

// markWaysBack marks the restarts that only renew certificates, which a host does not revert, and those with a rollback.
func markWaysBack(v *Seen, f *forecast.Forecast) {
	sc := v.scope
	for _, s := range f.Servers {
		switch {
		case s.Restart == nil, s.Restart.RenewsOnly:
		case len(s.Differences) == 1 && desired.IsRenewalDue(sc.ControlPlane, sc.Machines[s.Machine], sc.Configs[s.Machine], v.Observation.Now):
			s.Restart.RenewsOnly = true
			s.Restart.Reversible = false
		case !s.Restart.Reversible:
			s.Restart.RollsBack = desired.RestoresOnFailure(sc.ControlPlane)
		}
	}
}

// assumeSnapshot adds the snapshot to a pending rotation, which gets its name only in the next step.
func assumeSnapshot(sc *scope.Scope, s *model.Observation) {
	if s.Rotation == nil || s.Rotation.Active() {
		return
	}
	pending := *sc.Operation
	pending.Record = &record.Record{Phase: record.Verified, Rotation: &record.Rotation{Snapshot: "before-" + pending.Name + "-ID"}}
	if name := rotation.Snapshot(sc, &pending); name != "" {
		s.Rotation.Snapshot = &model.RolloutSnapshot{Name: name, Available: model.Known(false, s.Now)}
	}
}
