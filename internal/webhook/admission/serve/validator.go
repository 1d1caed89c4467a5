package serve

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/cluster-api/util/topology"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// veleroRestoreLabel is on each object that Velero restores. Such an object has lost its owners.
const veleroRestoreLabel = "velero.io/restore-name"

// validator returns the findings of the rules.
type validator[T client.Object] struct {
	kind schema.GroupKind
	// find receives the stored object, which is nil for a new object.
	find func(stored, object T) finding.List
}

// ValidateCreate validates a new object. An object with an owner is never
// rejected: a controller created the object from admitted settings, or the
// object comes from another management cluster or from a backup. The object may
// be older than the rule. A rejection would prevent the replacement of a failed
// server, or interrupt a move. The controllers enforce the essential rules
// again.
func (v *validator[T]) ValidateCreate(ctx context.Context, object T) (admission.Warnings, error) {
	var none T
	found := v.find(none, object)
	if hasOwner(object) {
		found = found.Soften("accepted because the object has an owner")
	}
	if object.GetLabels()[veleroRestoreLabel] != "" {
		found = found.Soften("accepted because the object comes from a backup")
	}
	return v.answer(ctx, object, found)
}

// hasOwner ignores the temporary Secret that the topology controller makes the
// owner of new objects.
func hasOwner(object client.Object) bool {
	return slices.ContainsFunc(object.GetOwnerReferences(), func(ref metav1.OwnerReference) bool { return ref.Kind != "Secret" })
}

// ValidateUpdate validates an update. Updates of an object that is being deleted
// are never rejected, because its finalizers must be removable.
func (v *validator[T]) ValidateUpdate(ctx context.Context, stored, object T) (admission.Warnings, error) {
	if !object.GetDeletionTimestamp().IsZero() {
		return nil, nil
	}
	return v.answer(ctx, object, v.find(stored, object))
}

// ValidateDelete accepts every deletion.
func (v *validator[T]) ValidateDelete(context.Context, T) (admission.Warnings, error) {
	return nil, nil
}

func (v *validator[T]) answer(ctx context.Context, object T, found finding.List) (admission.Warnings, error) {
	warnings := found.Warnings
	// The topology controller sends every change as a dry run in each reconcile,
	// and ignores the warnings.
	if request, err := admission.RequestFromContext(ctx); err == nil && topology.IsDryRunRequest(request, object) {
		warnings = nil
	}
	if len(found.Errors) == 0 {
		return warnings, nil
	}
	return warnings, apierrors.NewInvalid(v.kind, object.GetName(), found.Errors)
}
