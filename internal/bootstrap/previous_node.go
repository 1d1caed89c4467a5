package bootstrap

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/plan"
)

// awaitPreviousNode returns a Wait while a worker could inherit the Node of a removed server (ADR 37). In an upgrade,
// Cluster API creates the first worker just when the host of the last server has become free.
func (r *Reconciler) awaitPreviousNode(ctx context.Context, t *target) error {
	if t.IsServer() {
		return nil
	}
	for _, w := range waitsBeforeWorkers(t.controlPlane) {
		remains, err := r.nodeMayRemain(ctx, t, w)
		if err != nil {
			return err
		}
		if remains {
			return bootstrapdata.WaitFor(bootstrapv1.DataSecretNotAvailableReason,
				"%s waits until the Node of a removed server is gone, because a worker on that host would inherit the Node. "+
					"If the wait lasts, run kubectl drover explain %s", t.ownerName(), t.Cluster.Name).LookAgain()
		}
	}
	return nil
}

// waitsBeforeWorkers returns the waits for a leaving host or its Node. A Node that stays until an operator acts must not
// hold the repair of workers.
func waitsBeforeWorkers(cp *controlplanev1.RKE2ControlPlane) []controlplanev1.Wait {
	if annotations.HasPaused(cp) {
		return nil
	}
	var waits []controlplanev1.Wait
	for _, w := range cp.Status.Waits {
		hostLeaves := w.Rule == plan.WaitForHostDeletion && w.Machine != ""
		nodeLeaves := w.Rule == plan.DeleteNodeOfRemovedServer && !w.NeedsOperator
		if hostLeaves || nodeLeaves {
			waits = append(waits, w)
		}
	}
	return waits
}

// nodeMayRemain reports whether the Node of such a wait may have outlived its Machine.
func (r *Reconciler) nodeMayRemain(ctx context.Context, t *target, w controlplanev1.Wait) (bool, error) {
	if w.Rule == plan.DeleteNodeOfRemovedServer {
		return true, nil
	}
	// If the Machine is gone, the control plane has not yet looked for the Node.
	err := r.APIReader.Get(ctx, client.ObjectKey{Namespace: t.Cluster.Namespace, Name: w.Machine}, &clusterv1.Machine{})
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("failed to get Machine %s/%s: %w", t.Cluster.Namespace, w.Machine, err)
	}
	return apierrors.IsNotFound(err), nil
}
