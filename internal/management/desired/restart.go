package desired

import (
	"github.com/drover-project/drover/internal/render/hostchange"
)

// Restart is what a restart of RKE2 rotates. A Restart contains no secrets.
type Restart struct {
	// Mark identifies the round of a rotation, as in controlplanev1.RotatedAnnotation. Mark is empty in a rollout.
	Mark string `json:"mark,omitzero"`
	// Certificates and Keys are as in hostchange.Rotation.
	Certificates bool            `json:"certificates,omitzero"`
	Keys         hostchange.Keys `json:"keys,omitzero"`
	// TokenHash is the hash of the kept token that the node gets, empty for none.
	TokenHash string `json:"tokenHash,omitzero"`
}

// OnlyRestarts reports whether RKE2 restarts with the release and the configuration that the node has.
func OnlyRestarts(from, to State) bool {
	if to.Restart.Mark != "" {
		return true // a rotation
	}
	return to.Restart.Certificates && from.Digest() == to.Digest()
}
