package upkeep

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
)

// assumedReboots records once which Machines an earlier release has regarded as rebooted, so that an upgrade of Drover
// reboots no host. There are none if this manager has seen the control plane before its request.
func (u *Upkeep) assumedReboots(ctx context.Context, s *scope.Scope) error {
	cp := s.ControlPlane
	if recorded(cp, controlplanev1.RebootAssumedUntilAnnotation) {
		return nil
	}
	if cp.Spec.Rollout.RebootAfter.IsZero() {
		u.withoutReboot.set(cp.UID, u.Now(), u.Now())
		return nil
	}
	var machines []clusterv1.Machine
	if !u.withoutReboot.known(cp.UID) && s.InitializedOnRecord() {
		var err error
		if machines, err = s.AllMachines(ctx, u.Live); err != nil {
			return err
		}
	}
	updated := cp.DeepCopy()
	metav1.SetMetaDataAnnotation(&updated.ObjectMeta, controlplanev1.RebootAssumedUntilAnnotation, desired.RebootAssumedUntil(cp, machines))
	if err := u.Client.Patch(ctx, updated, optimistic.From(cp)); err != nil {
		return fmt.Errorf("failed to annotate: %w", err)
	}
	s.ControlPlane = updated
	return nil
}
