package desired

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/render"
)

// After each scheduled snapshot, RKE2 deletes the oldest files in the folder whose names begin like its own, also those
// of another cluster. A Cluster that is created again from the same manifests would delete the backups of the earlier one.
// So the names of each cluster's files begin with a prefix of its own, as in id-3fa85f641-etcd-snapshot-cp-a-1765950000.
//
// The prefix is made from the UID of the control plane when a server starts or restores a cluster. From then on it is
// read from an annotation, because clusterctl move changes the UID.

// SnapshotPrefixAnnotation records the beginning of the names of a cluster's files in the bucket. Adopted clusters, and
// clusters that an earlier release created, have no prefix. In an export, such a cluster has the value "none". See
// docs/operate/bucket.md.
//
// ADR 31 has the reasons.
//
// Set by Drover on: control plane, Machine.
const SnapshotPrefixAnnotation = "rke2.controlplane.cluster.x-k8s.io/snapshot-prefix"

// NoSnapshotPrefix is the value of SnapshotPrefixAnnotation in the export of a cluster without a prefix. It makes
// HasCopiedPrefix true for the copy, so that a restore gives the copy a prefix of its own.
const NoSnapshotPrefix = "none"

// prefixPattern has nine digits, so that no date or time in a name that a user has chosen matches.
var prefixPattern = regexp.MustCompile(`^id-[0-9a-f]{9}-`)

// prefixOf returns the prefix that a name begins with, empty for none.
func prefixOf(name string) string { return prefixPattern.FindString(name) }

// NewSnapshotPrefix returns the prefix for a cluster that this object starts. A control
// plane that is created again, also from a copy, gets another prefix.
func NewSnapshotPrefix(cp *controlplanev1.RKE2ControlPlane) string {
	sum := sha256.Sum256([]byte(cp.UID))
	return fmt.Sprintf("id-%.9s-", hex.EncodeToString(sum[:]))
}

// SnapshotPrefix returns the prefix that a control plane or a Machine records. The result
// is empty if there is no valid record.
func SnapshotPrefix(o metav1.Object) string {
	return prefixOf(o.GetAnnotations()[SnapshotPrefixAnnotation])
}

// HasCopiedPrefix reports whether the annotation of a control plane was made for another UID, as after an export or a
// move. The cluster that it was made for may still run, and write files with that prefix.
func HasCopiedPrefix(cp *controlplanev1.RKE2ControlPlane) bool {
	return metav1.HasAnnotation(cp.ObjectMeta, SnapshotPrefixAnnotation) && SnapshotPrefix(cp) != NewSnapshotPrefix(cp)
}

// RecordedSnapshotPrefix returns the prefix of a control plane, or the prefix of its
// Machines if a replacement of the object has removed the annotation.
func RecordedSnapshotPrefix(cp *controlplanev1.RKE2ControlPlane, machines map[string]*clusterv1.Machine) string {
	prefix := SnapshotPrefix(cp)
	for _, name := range slices.Sorted(maps.Keys(machines)) {
		prefix = cmp.Or(prefix, SnapshotPrefix(machines[name]))
	}
	return prefix
}

// ScheduledSnapshotName returns the beginning of the names of scheduled snapshots, without the prefix.
func ScheduledSnapshotName(cp *controlplanev1.RKE2ControlPlane) string {
	return cmp.Or(cp.Spec.ServerConfig.Etcd.BackupConfig.SnapshotName, render.DefaultSnapshotName)
}

// HasOwnPrefix reports whether a file has the prefix of the cluster, or both have none.
func HasOwnPrefix(cp *controlplanev1.RKE2ControlPlane, file string) bool {
	return prefixOf(file) == SnapshotPrefix(cp)
}

// HaveSamePrefix reports whether the names of two files have the same prefix, or none.
func HaveSamePrefix(a, b string) bool { return prefixOf(a) == prefixOf(b) }

// IsForeignFile reports whether the name of a file shows that another cluster wrote the file, such as an earlier
// Cluster with the same name.
func IsForeignFile(cp *controlplanev1.RKE2ControlPlane, file string) bool {
	switch {
	case KeepsSnapshotsOnHost(cp): // no other cluster writes to the disk of a server
		return false
	case HasOwnPrefix(cp, file):
		return false
	case prefixOf(file) != "":
		return true
	default:
		// A scheduled snapshot is from a cluster without a prefix. Any other name is a user's choice, as with
		// rke2 etcd-snapshot save, and shows nothing.
		return strings.HasPrefix(file, ScheduledSnapshotName(cp))
	}
}
