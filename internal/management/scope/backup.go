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
	mayBeRestored := cp.Status.ObservedGeneration == 0 || metav1.HasAnnotation(cp.ObjectMeta, controlplanev1.FromBackupAnnotation)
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

// IsFromBackup reports whether the objects come from a backup of the management cluster, and may be older than the
// cluster. The annotation outlasts the signs, which end with the adoption and with the first status.
func (s *Scope) IsFromBackup() bool {
	cp := s.ControlPlane
	hasLostStatus := cp.Status.ObservedGeneration == 0 && len(s.Machines) == 0
	wasInOperation := s.Operation != nil && s.Operation.Phase() == record.Started && s.Operation.Stored.LacksOwner()
	return metav1.HasAnnotation(cp.ObjectMeta, controlplanev1.FromBackupAnnotation) || len(s.Unadopted()) > 0 || (hasLostStatus && wasInOperation)
}
