package render

import (
	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// profile returns the value of the key profile. The releases in the table of keys accept only the current name of the
// CIS profile, and do not start with the former name (https://docs.rke2.io/security/hardening_guide).
func profile(in *Input) string {
	chosen := in.Config.AgentConfig.CISProfile
	if chosen == bootstrapv1.CIS123 && tableCovers(in.Version) {
		chosen = bootstrapv1.CIS
	}
	return string(chosen)
}

// etcdProfile contains the first releases with the profile etcd (github.com/rancher/rke2: pkg/cli/cmds/profile_linux.go).
var etcdProfile = key{since: []release{{30, 14, 1}, {31, 10, 1}, {32, 6, 1}, {33, 2, 1}}}

// checkProfile rejects profiles with which the release does not start: the profiles for Kubernetes before 1.25 in later
// releases, and the profile etcd in earlier releases.
func checkProfile(in *Input) {
	chosen := in.Config.AgentConfig.CISProfile
	if first, ok := etcdProfile.startsAt(in.Version); chosen == bootstrapv1.EtcdProfile && !ok && !in.Version.IsZero() {
		in.refuse("agentConfig.cisProfile", "RKE2 %s does not support the profile %q: use %s or later", in.Version, chosen, first)
	}
	if chosen != bootstrapv1.CIS15 && chosen != bootstrapv1.CIS16 || in.Version.IsZero() || in.Version.Major == 1 && in.Version.Minor < 25 {
		return
	}
	in.refuse("agentConfig.cisProfile", "RKE2 %s does not support the profile %q: use %q", in.Version, chosen, bootstrapv1.CIS)
}
