package secrets

import (
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// IsDenied reports whether a write has failed for a cause that another attempt does not end: a permission, an admission
// policy or webhook, or an immutable or invalid Secret.
func IsDenied(err error) bool {
	_, invalid := errors.AsType[*ContentError](err)
	return invalid || apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
}
