package desired

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/render"
)

// SnapshotPrefixAnnotation records the beginning of the names of a cluster's files in the bucket. Adopted clusters, and
// clusters that an earlier release created, have no prefix. In an export, such a cluster has the value "none". See
// docs/operate/bucket.md.
//
// ADR 31 has the reasons.
//
// Set by Drover on: control plane, Machine.
const SnapshotPrefixAnnotation = "rke2.controlplane.cluster.x-k8s.io/snapshot-prefix"

// NoSnapshotPrefix is the value of SnapshotPrefixAnnotation in the export of a cluster without a prefix. With the
// annotation, the restored cluster gets a prefix like any other copy.
const NoSnapshotPrefix = "none"

// prefixDigits is a length that no date and no time in a name of a user has.
const prefixDigits = 9

var withPrefix = regexp.MustCompile(`^id-[0-9a-f]{9}-`)

// NewSnapshotPrefix returns the prefix for a cluster that this object starts. A control
// plane that is created again, also from a copy, gets another prefix.
func NewSnapshotPrefix(cp *controlplanev1.RKE2ControlPlane) string {
	sum := sha256.Sum256([]byte(cp.UID))
	return "id-" + hex.EncodeToString(sum[:])[:prefixDigits] + "-"
}

// SnapshotPrefix returns the prefix that a control plane or a Machine records. The result
// is empty if there is no valid record.
func SnapshotPrefix(o metav1.Object) string {
	return withPrefix.FindString(o.GetAnnotations()[SnapshotPrefixAnnotation])
}

// HasCopiedPrefix reports whether another object has made the annotation of a control plane, as after an export or a move.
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

// HasOwnPrefix reports whether the name of a file has the prefix of the cluster. For a
// cluster without a prefix, HasOwnPrefix reports whether the name has no prefix.
func HasOwnPrefix(cp *controlplanev1.RKE2ControlPlane, file string) bool {
	return withPrefix.FindString(file) == SnapshotPrefix(cp)
}

// HaveSamePrefix reports whether the names of two files have the same prefix, or none.
func HaveSamePrefix(a, b string) bool { return withPrefix.FindString(a) == withPrefix.FindString(b) }

// IsForeignFile reports whether the name of a file shows that another cluster wrote the
// file, such as an earlier Cluster with the same name. A name that a user has chosen, as
// with rke2 etcd-snapshot save, has no prefix and shows nothing. No other cluster writes to the disk of a server.
func IsForeignFile(cp *controlplanev1.RKE2ControlPlane, file string) bool {
	if KeepsSnapshotsOnHost(cp) {
		return false
	}
	namedByUser := !withPrefix.MatchString(file) && !strings.HasPrefix(file, ScheduledSnapshotName(cp))
	return !namedByUser && !HasOwnPrefix(cp, file)
}
