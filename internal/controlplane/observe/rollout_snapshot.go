package observe

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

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
	name := desired.RolloutSnapshotName(s.ControlPlane, s.Cluster.Name, outdated, s.Configs, o.Now())
	if s.ControlPlane.Spec.ServerConfig.Etcd.BackupConfig.S3 == nil && slices.ContainsFunc(machines, needsNewHost(s)) {
		const why = "the server is replaced for this change, and a snapshot on its host would be deleted with the host: set a bucket"
		return &model.RolloutSnapshot{Name: name, Requested: true, Available: unhealthy(why, o.Now())}
	}
	list := &controlplanev1.RKE2SnapshotList{}
	err := o.Live.List(ctx, list, client.InNamespace(s.ControlPlane.Namespace),
		client.MatchingLabels{clusterv1.ClusterNameLabel: s.Cluster.Name}, client.HasLabels{controlplanev1.RolloutSnapshotLabel})
	if err != nil {
		return o.stateOf(name, nil, err)
	}
	last, attempt := lastAttempt(list.Items, name)
	switch {
	case last == nil:
		return o.requiredSnapshot(ctx, s, name) // a user may have removed the labels
	case o.isTooOld(last) && !hasBegun(s, machines, last):
		return o.requiredSnapshot(ctx, s, fmt.Sprintf("%s-%d", name, attempt+1))
	default:
		return o.stateOf(last.Name, last, nil)
	}
}

// needsNewHost returns a test for the servers that the rollout replaces.
func needsNewHost(s *scope.Scope) func(model.Machine) bool {
	mode := inPlaceMode(s.ControlPlane)
	return func(m model.Machine) bool {
		fallsBack := mode == model.InPlacePrefer && len(m.ReplacementReasons) > 0
		return !m.UpToDate() && (mode == model.InPlaceNever || fallsBack)
	}
}

// maxSnapshotAge is how long a snapshot satisfies a rollout that has begun no server.
const maxSnapshotAge = time.Hour

// lastAttempt returns the last snapshot of a rollout and its number, nil for none. If the first one has the name a, the
// next ones have the names a-2, a-3 and so on.
func lastAttempt(all []controlplanev1.RKE2Snapshot, first string) (last *controlplanev1.RKE2Snapshot, attempt int) {
	for i := range all {
		n := 1
		if suffix, found := strings.CutPrefix(all[i].Name, first+"-"); found {
			n, _ = strconv.Atoi(suffix)
		} else if all[i].Name != first {
			continue
		}
		if n > attempt {
			last = &all[i]
			attempt = n
		}
	}
	return last, attempt
}

// isTooOld reports whether a snapshot has been available for longer than maxSnapshotAge. The age counts from the end of
// the upload, by Drover's clock: otherwise a slow link would never deliver a snapshot that is young enough.
func (o *Observer) isTooOld(snapshot *controlplanev1.RKE2Snapshot) bool {
	c := conditions.Get(snapshot, controlplanev1.SnapshotAvailableCondition)
	return c != nil && c.Status == metav1.ConditionTrue && o.Now().Sub(c.LastTransitionTime.Time) > maxSnapshotAge
}

// hasBegun reports whether the change may have reached a server since a snapshot. A later snapshot could contain the damage.
func hasBegun(s *scope.Scope, machines []model.Machine, snapshot *controlplanev1.RKE2Snapshot) bool {
	before := strings.Split(snapshot.Annotations[controlplanev1.RolloutServersAnnotation], ",")
	// With a surge, a missing or leaving server is a repair until a server has the change.
	deletesFirst := s.ControlPlane.Spec.MaxSurgeOrDefault() == 0
	if deletesFirst && (len(machines) < int(s.ControlPlane.Spec.ReplicasOrDefault()) || s.HasDeletingMachine()) {
		return true
	}
	return slices.ContainsFunc(machines, func(m model.Machine) bool {
		hasChange := m.UpToDate() && !slices.Contains(before, desired.ConfiguredName(s.Machines[m.Name]))
		return hasChange || m.Restarting()
	})
}

// requiredSnapshot returns the state of an RKE2Snapshot, which is read without a cache.
func (o *Observer) requiredSnapshot(ctx context.Context, s *scope.Scope, name string) *model.RolloutSnapshot {
	found := &controlplanev1.RKE2Snapshot{}
	return o.stateOf(name, found, o.Live.Get(ctx, client.ObjectKey{Namespace: s.ControlPlane.Namespace, Name: name}, found))
}

// stateOf returns the state of an RKE2Snapshot after a read that has returned found and err.
func (o *Observer) stateOf(name string, found *controlplanev1.RKE2Snapshot, err error) *model.RolloutSnapshot {
	switch {
	case apierrors.IsNotFound(err):
		return &model.RolloutSnapshot{Name: name, Available: unhealthy("the snapshot is not requested yet", o.Now())}
	case err != nil:
		return &model.RolloutSnapshot{Name: name, Available: model.Unknown[bool](err.Error(), o.Now())}
	}
	out := &model.RolloutSnapshot{Name: name, Requested: true}
	switch c := conditions.Get(found, controlplanev1.SnapshotAvailableCondition); {
	case c == nil:
		out.Available = model.Unknown[bool]("the snapshot is being taken", o.Now())
	case c.Reason == controlplanev1.QueuedReason:
		out.Available = model.Unknown[bool]("the snapshot is queued behind other transfers", o.Now())
	case c.Status == metav1.ConditionTrue:
		out.Available = model.Known(true, o.Now())
	default:
		out.Available = unhealthy(c.Message, o.Now())
	}
	return out
}

// outdatedMachines returns the Machines that the rollout replaces, and whether one of them has
// another minor version.
func outdatedMachines(s *scope.Scope, machines []model.Machine) (outdated []*clusterv1.Machine, upgrade bool) {
	desiredVersion, err := version.Parse(s.ControlPlane.Spec.Version)
	for i := range machines {
		m := &machines[i]
		if m.UpToDate() || m.Deleting {
			continue
		}
		outdated = append(outdated, s.Machines[m.Name])
		current, currentErr := version.Parse(m.Version)
		if err == nil && currentErr == nil && current.Minor != desiredVersion.Minor {
			upgrade = true
		}
	}
	return outdated, upgrade
}
