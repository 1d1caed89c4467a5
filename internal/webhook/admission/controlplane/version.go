package controlplane

import (
	"fmt"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// changeOfVersion validates a change of the version.
//
// A rollout can be reverted: while a server still runs the previous release, the
// control plane may get that release or any later one, because the servers have
// mixed versions anyway. Otherwise a version that does not exist could not be
// corrected.
func changeOfVersion(l *finding.List, stored, object *controlplanev1.RKE2ControlPlane) {
	if stored.Spec.Version == object.Spec.Version {
		return
	}
	to, err := version.Parse(object.Spec.Version)
	if err != nil {
		return // check reports the invalid version
	}
	if hasNoServer(stored) {
		return
	}
	path := specPath.Child("version")
	if stored.Status.FromBackup {
		// The stored versions may be those of servers that are gone.
		l.Warn(path, "the objects come from a backup: Drover compares this version with the servers before it changes anything")
		return
	}
	asked, errAsked := version.Parse(stored.Spec.Version)
	lowest, errLowest := version.Parse(stored.Status.Version)
	serversAreAhead := errAsked == nil && errLowest == nil && asked.Compare(lowest) < 0
	if serversAreAhead && to.Compare(lowest) == 0 {
		return // a restore of older data was canceled
	}
	if errAsked == nil && to.Compare(asked) < 0 {
		if errLowest != nil || to.Compare(lowest) < 0 {
			l.Refuse(field.Invalid(path, object.Spec.Version, downgrade(asked, to)))
			return
		}
		l.Warn(path, "a server still runs %s: servers that already run %s %s", lowest, asked, wayBack(object, asked, to))
	}
	// The versions that the servers run are relevant, not the previous spec,
	// because a rollout may be in progress. Without a status, only the previous
	// spec is known.
	from := asked
	if errLowest == nil {
		from = lowest
	}
	if from.HasNewerMinor(to) {
		// Another tool has upgraded the hosts.
		l.Warn(path, "the servers run %s: no server is created or changed until you set this version", from)
		return
	}
	if from.IsZero() {
		return
	}
	step(l, path, stored, from, to)
}

// hasNoServer reports whether no server has started yet.
func hasNoServer(cp *controlplanev1.RKE2ControlPlane) bool {
	return !initialized(cp) && conditions.IsFalse(cp, controlplanev1.InitializedCondition)
}

// wayBack says how upgraded servers return to an earlier release.
func wayBack(cp *controlplanev1.RKE2ControlPlane, from, to version.Version) string {
	switch mode := cp.Spec.Rollout.InPlace.Mode; {
	case mode.Enabled() && from.Minor == to.Minor:
		return "are changed again"
	case mode == controlplanev1.InPlaceRequire:
		return "can't go back in place, and the mode Require replaces no server"
	default:
		return "are replaced again"
	}
}

func downgrade(from, to version.Version) string {
	if version.IsDowngrade(from, to) {
		return fmt.Sprintf("a downgrade from %s is not supported, because earlier releases of etcd and the API server may not be able to read the data: "+
			"restore a snapshot from before the upgrade with spec.restoreVersion of the RKE2Restore ("+model.Manual+"operate/restore.md)", from)
	}
	return fmt.Sprintf("a downgrade from %s to an earlier build is not supported: use the same or a later release", from)
}

// step validates the upgrade from the version that the servers run to a later
// release.
func step(l *finding.List, path *field.Path, stored *controlplanev1.RKE2ControlPlane, from, to version.Version) {
	if version.SkipsMinor(from, to) {
		detail := fmt.Sprintf("a direct upgrade from %s to %s is not supported, because Kubernetes supports one minor version at a time: use a release of v%d.%d first",
			from, to, from.Major, from.Minor+1)
		if asked, err := version.Parse(stored.Spec.Version); err != nil || from.Compare(asked) < 0 {
			detail = fmt.Sprintf("servers still run %s, and Kubernetes supports one minor version at a time: wait until all servers run %s", from, stored.Spec.Version)
		}
		l.Refuse(field.Invalid(path, to.String(), detail))
		return
	}
	runs, joining := version.EtcdIn(from), version.EtcdIn(to)
	if stored.Spec.ServerConfig.ExternalDatastoreSecret == nil && runs.TooOldFor(joining) {
		l.Refuse(field.Invalid(path, to.String(), fmt.Sprintf(
			"etcd %s of this release requires members with at least etcd %s, but %s has etcd %s: upgrade to %s first, and to this release after all servers run the intermediate release",
			joining, joining.Requires(), from, runs, version.EtcdBridge(from, joining))))
	}
}
