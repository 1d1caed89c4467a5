package controlplane

import (
	"context"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
)

// workerCertificates returns the dates that the upkeep has recorded. If the Machines can't be listed, the status stays.
func (r *Reconciler) workerCertificates(ctx context.Context, s *scope.Scope) *controlplanev1.WorkerCertificatesStatus {
	machines, err := s.CachedMachines(ctx, r.Client)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to summarize the certificates of workers")
		return s.ControlPlane.Status.WorkerCertificates.DeepCopy()
	}
	return desired.WorkerCertificates(machines)
}

// changesWorkerCertificates reports whether a change of a Machine can change status.workerCertificates.
func changesWorkerCertificates(before, after *clusterv1.Machine) bool {
	const date = controlplanev1.WorkerCertificatesExpiryAnnotation
	return desired.IsWatchedWorker(before) != desired.IsWatchedWorker(after) || before.Annotations[date] != after.Annotations[date]
}

// enqueueClusterAfter triggers the control plane of a worker. The queue merges the events of many workers.
func (r *Reconciler) enqueueClusterAfter(ctx context.Context, worker client.Object, delay time.Duration, q queue) {
	for _, request := range r.ofLabel(ctx, worker) {
		q.AddAfter(request, delay)
	}
}
