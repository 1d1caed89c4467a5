// Package owners patches objects whose owners Drover may be unable to change.
package owners

import (
	"context"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Patch writes the difference between two states of an object, and fails with a conflict if the object has changed. If
// the new owners are forbidden, Patch writes the rest: with the admission plugin OwnerReferencesPermissionEnforcement,
// a change of owners needs the permission to delete, which Drover does not have for Secrets.
func Patch(ctx context.Context, c client.Writer, before, after client.Object) error {
	patch := func() error {
		if equality.Semantic.DeepEqual(before, after) {
			return nil
		}
		return c.Patch(ctx, after, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	}
	err := patch()
	if apierrors.IsForbidden(err) && !equality.Semantic.DeepEqual(before.GetOwnerReferences(), after.GetOwnerReferences()) {
		after.SetOwnerReferences(before.GetOwnerReferences())
		return patch()
	}
	return err
}
