package record

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// maxPreviousTokens limits the annotation.
const maxPreviousTokens = 32

func previousTokens(cp *controlplanev1.RKE2ControlPlane) []string {
	return strings.Fields(cp.Annotations[controlplanev1.FormerTokensAnnotation])
}

// HasPreviousTokens reports whether IsPreviousToken is true for any token.
func HasPreviousTokens(cp *controlplanev1.RKE2ControlPlane) bool { return len(previousTokens(cp)) > 0 }

// IsPreviousToken reports whether an operation has replaced the token with a hash, and no restore has brought the token back.
func IsPreviousToken(cp *controlplanev1.RKE2ControlPlane, hash string) bool {
	return slices.Contains(previousTokens(cp), hash)
}

// SetPreviousToken sets the result of IsPreviousToken, and reports whether the control plane has changed.
func SetPreviousToken(cp *controlplanev1.RKE2ControlPlane, hash string, previous bool) bool {
	if hash == "" || IsPreviousToken(cp, hash) == previous {
		return false
	}
	hashes := slices.DeleteFunc(previousTokens(cp), func(h string) bool { return h == hash })
	if previous {
		hashes = append(hashes[max(0, len(hashes)-maxPreviousTokens+1):], hash)
	}
	metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.FormerTokensAnnotation, strings.Join(hashes, " "))
	if len(hashes) == 0 {
		delete(cp.Annotations, controlplanev1.FormerTokensAnnotation)
	}
	return true
}
