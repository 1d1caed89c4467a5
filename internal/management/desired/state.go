package desired

import (
	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// State is what a node is configured with. A State contains references, not the referenced values.
type State struct {
	Version string                     `json:"version"`
	Config  bootstrapv1.RKE2ConfigSpec `json:"config"`
	// Server is empty for a worker.
	Server controlplanev1.RKE2ServerConfig `json:"server,omitzero"`
}
