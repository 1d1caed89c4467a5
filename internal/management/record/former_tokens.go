package record

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// maxFormerTokens limits the annotation.
const maxFormerTokens = 32

func formerTokens(cp *controlplanev1.RKE2ControlPlane) []string {
	return strings.Fields(cp.Annotations[controlplanev1.FormerTokensAnnotation])
}

// HasFormerTokens reports whether IsFormerToken is true for any token.
func HasFormerTokens(cp *controlplanev1.RKE2ControlPlane) bool { return len(formerTokens(cp)) > 0 }

// IsFormerToken reports whether an operation has replaced the token with a hash, and no restore has brought the token back.
func IsFormerToken(cp *controlplanev1.RKE2ControlPlane, hash string) bool {
	return slices.Contains(formerTokens(cp), hash)
}

// SetFormerToken sets the result of IsFormerToken, and reports whether the control plane has changed.
func SetFormerToken(cp *controlplanev1.RKE2ControlPlane, hash string, former bool) bool {
	if hash == "" || IsFormerToken(cp, hash) == former {
		return false
	}
	hashes := slices.DeleteFunc(formerTokens(cp), func(h string) bool { return h == hash })
	if former {
		hashes = append(hashes[max(0, len(hashes)-maxFormerTokens+1):], hash)
	}
	if metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.FormerTokensAnnotation, strings.Join(hashes, " ")); len(hashes) == 0 {
		delete(cp.Annotations, controlplanev1.FormerTokensAnnotation)
	}
	return true
}
