package controlplane

import (
	"context"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// restoreTimeout is the timeout for reading a restore. The API server waits 10 seconds.
const restoreTimeout = 5 * time.Second

// ValidateWithRestore is Validate, and also admits the version of the data that a restore has
// verified. The rules for upgrades do not apply, because the restore replaces all servers and
// their data. The reader must not be cached.
func ValidateWithRestore(live client.Reader, stored, object *controlplanev1.RKE2ControlPlane, crossNamespace crossnamespace.Allowed) finding.List {
	found := Validate(stored, object, crossNamespace)
	if len(found.Errors) == 0 || stored == nil || stored.Spec.Version == object.Spec.Version {
		return found
	}
	subject := record.Subject{Cluster: stored.Labels[clusterv1.ClusterNameLabel], ControlPlane: stored}
	for _, owner := range stored.OwnerReferences {
		if owner.Kind == "Cluster" {
			subject.Cluster = owner.Name
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), restoreTimeout)
	defer cancel()
	op, err := subject.Find(ctx, live, live)
	if err != nil {
		found.Warn(specPath.Child("version"), "is validated without regard to restores: %v", err)
	}
	if !op.Is(record.Restores) || op.Record == nil || op.Record.Version != object.Spec.Version {
		return found
	}
	stored = stored.DeepCopy()
	stored.Spec.Version = object.Spec.Version
	found = Validate(stored, object, crossNamespace)
	if op.Phase() != record.Started {
		found.Warn(specPath.Child("version"), "is the version of the data of RKE2Restore %s: if you cancel the restore, set the version back", op.Name)
	}
	return found
}
