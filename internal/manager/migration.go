package manager

import (
	"context"
	"fmt"

	"sigs.k8s.io/cluster-api/controllers/crdmigrator"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// addMigration adds the migration of objects that are stored in an older API
// version, and removes API versions that are no longer served from managed
// fields. The migration concerns all objects of a kind, so a manager for one
// namespace does not migrate. Cached objects do not contain all managed fields.
func addMigration(ctx context.Context, mgr ctrl.Manager, o Options) error {
	if o.Namespace != "" {
		return nil
	}
	kinds := map[client.Object]crdmigrator.ByObjectConfig{}
	if o.Bootstrap {
		kinds[&bootstrapv1.RKE2Config{}] = crdmigrator.ByObjectConfig{UseStatusForStorageVersionMigration: true}
		kinds[&bootstrapv1.RKE2ConfigTemplate{}] = crdmigrator.ByObjectConfig{}
	}
	if o.ControlPlane {
		kinds[&controlplanev1.RKE2ControlPlane{}] = crdmigrator.ByObjectConfig{UseStatusForStorageVersionMigration: true}
		kinds[&controlplanev1.RKE2ControlPlaneTemplate{}] = crdmigrator.ByObjectConfig{}
	}
	migrator := &crdmigrator.CRDMigrator{
		Client:                 mgr.GetClient(),
		APIReader:              mgr.GetAPIReader(),
		SkipCRDMigrationPhases: o.SkipMigrationPhases,
		Config:                 kinds,
	}
	// Only one migration runs at a time, because a migration updates every object
	// of a kind.
	if err := migrator.SetupWithManager(ctx, mgr, controller.Options{MaxConcurrentReconciles: 1}); err != nil {
		return fmt.Errorf("failed to set up the CRD migration: %w", err)
	}
	return nil
}
