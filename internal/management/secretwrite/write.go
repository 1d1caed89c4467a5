// Package secretwrite writes Secrets beside strict admission. No error contains the text of a refusal, because a policy
// or a webhook can quote the data. An error names the webhook, the policy or the quota.
package secretwrite

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/optimistic"
)

// Create creates a Secret.
func Create(ctx context.Context, c client.Writer, secret *corev1.Secret) error {
	return withoutQuotes(c.Create(ctx, secret))
}

// Update replaces a Secret.
func Update(ctx context.Context, c client.Writer, secret *corev1.Secret) error {
	return withoutQuotes(c.Update(ctx, secret))
}

// Patch writes the difference between two states of a Secret, and fails with a conflict if the Secret has changed. If
// the new owners are forbidden, Patch writes the rest: with the admission plugin OwnerReferencesPermissionEnforcement,
// a change of owners needs the permission to delete Secrets, which Drover does not have.
func Patch(ctx context.Context, c client.Writer, before, after *corev1.Secret) error {
	err := PatchWhole(ctx, c, before, after)
	if apierrors.IsForbidden(err) && !equality.Semantic.DeepEqual(before.OwnerReferences, after.OwnerReferences) {
		after.OwnerReferences = before.OwnerReferences
		return PatchWhole(ctx, c, before, after)
	}
	return err
}

// PatchWhole is like Patch, but fails if the new owners are forbidden.
func PatchWhole(ctx context.Context, c client.Writer, before, after *corev1.Secret) error {
	if equality.Semantic.DeepEqual(before, after) {
		return nil
	}
	return withoutQuotes(c.Patch(ctx, after, optimistic.From(before)))
}

// Delete deletes a Secret, which may be given by its metadata. Admission sees the data of the deleted Secret.
func Delete(ctx context.Context, c client.Writer, secret client.Object, options ...client.DeleteOption) error {
	return withoutQuotes(c.Delete(ctx, secret, options...))
}
