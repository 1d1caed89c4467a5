package rotation

import (
	"fmt"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/version"
)

// refusedByRelease returns which server lacks a feature of RKE2, empty for none. Each server counts, not only the oldest:
// a feature reaches several minor versions at once. A server that is replaced during the rotation gets spec.version.
func refusedByRelease(s *scope.Scope, hasFeature func(version.Version) bool, lack string) string {
	lacksFeature := func(release string) bool {
		v, known := version.OfKubernetes(release)
		return known && !hasFeature(v)
	}
	for _, name := range s.Names() {
		m := s.Machines[name]
		if runs := desired.RunningVersion(m); lacksFeature(runs) {
			return fmt.Sprintf("RKE2 %s %s, and Machine %s runs that release: upgrade all servers first", runs, lack, name)
		}
	}
	if release := s.ControlPlane.Spec.Version; lacksFeature(release) {
		return fmt.Sprintf("RKE2 %s %s, and a new server would get that release: raise spec.version of the control plane first", release, lack)
	}
	return ""
}
