package observe

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

// rolloutSnapshot returns the snapshot that the current rollout requires, nil for none.
func (o *Observer) rolloutSnapshot(ctx context.Context, s *scope.Scope, machines []model.Machine) *model.RolloutSnapshot {
	outdated, upgrade := outdatedMachines(s, machines)
	switch before := s.ControlPlane.Spec.Rollout.SnapshotBefore; {
	case before == "", len(outdated) == 0, before == controlplanev1.SnapshotBeforeMinorVersion && !upgrade, datastore(s) == model.External:
		return nil
	}
	return o.requiredSnapshot(ctx, s, desired.RolloutSnapshotName(s.ControlPlane, s.Cluster.Name, outdated, s.Configs, o.Now()))
}

// requiredSnapshot returns the state of an RKE2Snapshot, which is read without a cache.
func (o *Observer) requiredSnapshot(ctx context.Context, s *scope.Scope, name string) *model.RolloutSnapshot {
	out := &model.RolloutSnapshot{Name: name}
	found := &controlplanev1.RKE2Snapshot{}
	err := o.Live.Get(ctx, client.ObjectKey{Namespace: s.ControlPlane.Namespace, Name: out.Name}, found)
	if err != nil {
		if out.Available = model.Unknown[bool](err.Error(), o.Now()); apierrors.IsNotFound(err) {
			out.Available = unhealthy("the snapshot is not requested yet", o.Now())
		}
		return out
	}
	out.Requested = true
	switch c := conditions.Get(found, controlplanev1.SnapshotAvailableCondition); {
	case c == nil:
		out.Available = model.Unknown[bool]("the snapshot is being taken", o.Now())
	case c.Status == metav1.ConditionTrue:
		out.Available = model.Known(true, o.Now())
	default:
		out.Available = unhealthy(c.Message, o.Now())
	}
	return out
}

// outdatedMachines returns the Machines that the rollout replaces, and whether one of them has an
// earlier minor version.
func outdatedMachines(s *scope.Scope, machines []model.Machine) (outdated []*clusterv1.Machine, upgrade bool) {
	desiredVersion, err := version.Parse(s.ControlPlane.Spec.Version)
	for i := range machines {
		m := &machines[i]
		if m.UpToDate() || m.Deleting {
			continue
		}
		outdated = append(outdated, s.Machines[m.Name])
		current, currentErr := version.Parse(m.Version)
		upgrade = upgrade || err == nil && currentErr == nil && current.Minor != desiredVersion.Minor
	}
	return outdated, upgrade
}
