package act

import (
	"cmp"
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

// VersionFilledEvent reports that a group with follow-servers=Always had no version, and has got that of its workers, or
// without workers that of the servers.
//
// Normal event on: RKE2ControlPlane.
const VersionFilledEvent = "WorkerVersionFilled"

// upgradeWorkers gives a version to a group, unless the cache that the decision is based on was behind.
func (a *Actor) upgradeWorkers(ctx context.Context, s *scope.Scope, act model.UpgradeWorkers) error {
	target, err := version.Parse(act.Version)
	if err != nil {
		return err
	}
	groups, err := workers.GroupsOf(ctx, a.Live, s.ClusterKey())
	if err != nil {
		return err
	}
	machines, err := s.AllMachines(ctx, a.Live)
	if err != nil {
		return err
	}
	var next *workers.Group
	for _, g := range groups {
		course, _ := g.CourseTo(target, &s.Cluster.Spec.Topology)
		isUnderWay := course == workers.HasVersion && g.IsUnderWay(machines)
		if isUnderWay || course == workers.SetBack {
			return refuse("%s has changed since the decision", g.Title())
		}
		if g.Title() == act.Group && course == workers.ByDrover && g.Paused() == "" {
			next = g
		}
	}
	if next == nil {
		return refuse("%s has changed since the decision", act.Group)
	}
	return refuseIfChanged(a.setVersion(ctx, s, next, act.Version, true), act.Group, "patch")
}

// setVersion writes the version of a group. An upgrade is recorded, and uses up a consent for one version.
func (a *Actor) setVersion(ctx context.Context, s *scope.Scope, g *workers.Group, version string, isUpgrade bool) error {
	updated := workers.GroupOf(g.DeepCopyObject().(client.Object))
	updated.Template.Version = version
	if isUpgrade {
		marks := updated.GetAnnotations()
		marks[controlplanev1.FollowedVersionAnnotation] = version
		if !g.FollowsAlways() {
			delete(marks, controlplanev1.FollowServersAnnotation)
		}
	}
	err := a.Client.Patch(ctx, updated.Object, optimistic.From(g.Object))
	if err == nil {
		s.Newer = append(s.Newer, updated.Object)
	}
	return err
}

// fillMissingVersions gives a version to the groups whose manifest leaves that to Drover. No worker changes, so this needs
// no rule. A failure delays no server: the next change of the group or observation tries again.
func (a *Actor) fillMissingVersions(ctx context.Context, s *scope.Scope) {
	groups, err := s.CachedGroups(ctx, a.Client)
	groups = slices.DeleteFunc(slices.Clone(groups), func(g *workers.Group) bool { return g.Template.Version != "" || !g.FollowsAlways() })
	if err != nil || len(groups) == 0 || s.Paused() {
		return
	}
	var machines []clusterv1.Machine
	machines, err = s.AllMachines(ctx, a.Live)
	for _, g := range groups {
		missing := g.MissingVersion(machines, cmp.Or(lowestVersion(s), s.ControlPlane.Spec.Version))
		if missing == "" || err != nil {
			continue
		}
		if err := a.setVersion(ctx, s, g, missing, false); err != nil {
			ctrl.LoggerFrom(ctx).Info("Failed to give a version to a group of workers", g.Kind, g.GetName(), "cause", err.Error())
			continue
		}
		a.Recorder.Eventf(s.ControlPlane, nil, corev1.EventTypeNormal, VersionFilledEvent, "Fill "+g.GetName(), "%s had no version, and has got %s", g.Title(), missing)
	}
}

// lowestVersion returns the lowest version of the servers' Machines, empty for none.
func lowestVersion(s *scope.Scope) string {
	var lowest version.Version
	for _, m := range s.Machines {
		if v, err := version.Parse(m.Spec.Version); err == nil && (lowest.IsZero() || v.Compare(lowest) < 0) {
			lowest = v
		}
	}
	if lowest.IsZero() {
		return ""
	}
	return lowest.String()
}
