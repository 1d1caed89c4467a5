package inplace

import (
	"cmp"
	"fmt"

	"sigs.k8s.io/cluster-api/util/collections"

	"github.com/drover-project/drover/internal/version"
)

// Skew returns why a worker must not run a release yet: a kubelet must not have a higher minor version than any API
// server. The Machine of a server receives a version only after the host runs that version.
func Skew(release string, servers collections.Machines) string {
	worker, errWorker := version.Parse(release)
	for _, m := range servers.SortedByCreationTimestamp() {
		server, errServer := version.Parse(m.Spec.Version)
		if errWorker != nil || errServer != nil || cmp.Or(worker.Major-server.Major, worker.Minor-server.Minor) > 0 {
			return fmt.Sprintf("version %s is newer than version %s of server %s: upgrade the control plane first", release, m.Spec.Version, m.Name)
		}
	}
	return ""
}
