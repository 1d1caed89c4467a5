package desired

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// RolloutSnapshotName returns the name of the RKE2Snapshot for the current rollout. The
// name is the same as long as the spec is. The name differs for each change of the
// spec, and for each time at which Machines become outdated without a change. outdated
// are the outdated Machines, configs the RKE2Configs by Machine name.
func RolloutSnapshotName(cp *controlplanev1.RKE2ControlPlane, cluster string, outdated []*clusterv1.Machine, configs map[string]*bootstrapv1.RKE2Config, now time.Time) string {
	var last time.Time
	for _, m := range outdated {
		for _, d := range dues(cp, m, configs[m.Name]) {
			if !d.at.After(now) && d.at.After(last) {
				last = d.at
			}
		}
	}
	// The UID is necessary because generations begin again with 1 after a move.
	rollout := sha256.Sum256(fmt.Appendf(nil, "%s %d %s %d", cp.UID, cp.Generation, cp.Spec.Version, last.Unix()))
	return fmt.Sprintf("%s-before-%s-%x", cluster, strings.ToLower(strings.ReplaceAll(cp.Spec.Version, "+", "-")), rollout[:4])
}

// ConfiguredName returns the name of a server in RolloutServersAnnotation. A change in place gives a server another
// name, as a replacement would, so that the retention sees the end of a rollout.
func ConfiguredName(m *clusterv1.Machine) string {
	if at := m.Annotations[controlplanev1.ChangedAtAnnotation]; at != "" {
		return m.Name + "@" + at
	}
	return m.Name
}

// KeepsSnapshotsOnHost reports whether the snapshots of a control plane are those on the disk of its only server.
func KeepsSnapshotsOnHost(cp *controlplanev1.RKE2ControlPlane) bool {
	return cp.Spec.ServerConfig.Etcd.BackupConfig.S3 == nil && hasOneMember(cp)
}

// RestoresOnFailure reports whether a host may replace the data of the cluster after a failed change.
func RestoresOnFailure(cp *controlplanev1.RKE2ControlPlane) bool {
	return cp.Spec.Rollout.InPlace.RestoreOnFailure && hasOneMember(cp)
}

// hasOneMember reports whether the spec asks for a single server with embedded etcd.
func hasOneMember(cp *controlplanev1.RKE2ControlPlane) bool {
	return cp.Spec.ReplicasOrDefault() == 1 && cp.Spec.ServerConfig.ExternalDatastoreSecret == nil
}
