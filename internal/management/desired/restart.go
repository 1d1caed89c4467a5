package desired

import (
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render/hostchange"
)

// Restart is what a restart of RKE2 does beside a change of the spec. A Restart contains no secrets.
// It is part of stored records and of digests, so it has no field for its Purpose.
type Restart struct {
	// Mark identifies the round of a rotation, as in controlplanev1.RotatedAnnotation. Mark is empty in a rollout.
	Mark string `json:"mark,omitzero"`
	// Certificates and Keys are as in hostchange.Rotation.
	Certificates bool            `json:"certificates,omitzero"`
	Keys         hostchange.Keys `json:"keys,omitzero"`
	// TokenHash is the hash of the kept token that the node gets, empty for none.
	TokenHash string `json:"tokenHash,omitzero"`
	// Reboot is the request for which the host reboots, as RebootRequest returns it. Empty for none.
	Reboot string `json:"reboot,omitzero"`
	// Restore is the name of the restore whose data the host gets, and Snapshot the path of these data on the host.
	Restore  string `json:"restore,omitzero"`
	Snapshot string `json:"snapshot,omitzero"`
}

// Purpose returns why the node restarts. onlyRestarts is the result of OnlyRestarts.
func (r Restart) Purpose(onlyRestarts bool) model.RestartPurpose {
	switch {
	case r.Mark != "":
		return model.ForRotation
	case r.Reboot != "":
		return model.ForReboot
	case r.Restore != "":
		return model.ForRestore
	case onlyRestarts:
		return model.ForRenewal
	default:
		return model.ForChange
	}
}

// OnlyRestarts reports whether RKE2 restarts with the release and the configuration that the node has.
func OnlyRestarts(from, to State) bool {
	if to.Restart.isRequested() {
		return from.Version == to.Version // only a restore may name another release
	}
	return to.Restart.Certificates && from.Digest() == to.Digest()
}

// isRequested reports whether the restart has a request of its own, which the spec of the node does not describe.
func (r Restart) isRequested() bool { return !r.Purpose(false).Traits().FollowsSpec }
