package render

import (
	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/release"
)

// profile returns the value of the key profile. The supported releases accept only the current name of the CIS profile,
// and do not start with the previous name (https://docs.rke2.io/security/hardening_guide).
func profile(in *Input) string {
	chosen := in.Config.AgentConfig.CISProfile
	if chosen == bootstrapv1.CIS123 && (in.Version.IsZero() || in.Version.Minor >= release.FirstMinor) {
		chosen = bootstrapv1.CIS
	}
	return string(chosen)
}
