package scope

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/collections"
	"sigs.k8s.io/cluster-api/util/labels/format"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
)

// Velero restores objects without status, UID, generation, time of creation and owner references, and leaves out objects
// that are being deleted (vmware-tanzu/velero: pkg/restore, resetMetadata; pkg/backup/item_backupper.go).

// hasLostOwner returns a test for the Machines that have no controller, and whose label names the control plane. The
// Machine controller leaves such Machines to the control plane. A deletion with --cascade=orphan also removes the
// owner, on purpose.
func hasLostOwner(cp *controlplanev1.RKE2ControlPlane) collections.Func {
	mayBeRestored := cp.Status.ObservedGeneration == 0 || isNotedAsBackup(cp)
	mayOrphan := deleted(cp) && !mayBeRestored
	return func(m *clusterv1.Machine) bool {
		if metav1.GetControllerOfNoCopy(m) != nil || mayOrphan {
			return false
		}
		return format.MustEqualValue(cp.Name, m.Labels[clusterv1.MachineControlPlaneNameLabel])
	}
}

// Unadopted returns the sorted names of the Machines that Drover has yet to give their owner back. Paused Machines stay
// as they are.
func (s *Scope) Unadopted() []string {
	var names []string
	for name, m := range s.Machines {
		if s.LacksOwner(m) && !annotations.HasPaused(m) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// LacksOwner reports whether no owner reference of a Machine names the control plane.
func (s *Scope) LacksOwner(m *clusterv1.Machine) bool {
	return metav1.GetControllerOfNoCopy(m) == nil && !collections.OwnedMachines(s.ControlPlane, ControlPlaneKind)(m)
}

// IsFromBackup reports whether the objects come from a backup of the management cluster, and may be older than the cluster.
func (s *Scope) IsFromBackup() bool {
	return isNotedAsBackup(s.ControlPlane) || s.hasSignOfBackup()
}

// isNotedAsBackup reports whether Drover has noted a backup that nobody has accepted. The note outlasts the signs. It is
// in the status too, because kubectl replace and some Git tools remove annotations.
func isNotedAsBackup(cp *controlplanev1.RKE2ControlPlane) bool {
	value, isAnnotated := cp.Annotations[controlplanev1.FromBackupAnnotation]
	return (isAnnotated || cp.Status.FromBackup) && value != controlplanev1.BackupAccepted
}

// hasSignOfBackup looks for what a restore leaves behind. The signs end with the adoption and with the first status.
func (s *Scope) hasSignOfBackup() bool {
	cp := s.ControlPlane
	if len(s.Machines) > 0 || cp.Status.ObservedGeneration != 0 {
		return len(s.Unadopted()) > 0
	}
	wasInOperation := s.Operation != nil && s.Operation.Phase() == record.Started && s.Operation.Stored.LacksOwner()
	// With an external datastore, no later rule waits for servers that have lost their Machines and do not respond.
	mayHaveServers := cp.Spec.ServerConfig.ExternalDatastoreSecret != nil && s.InitializedOnRecord()
	return wasInOperation || mayHaveServers
}
