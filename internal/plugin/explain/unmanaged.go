package explain

import (
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

// unmanagedNotes names the servers that the user runs beside the control plane, and the listed names that match no such
// server. Without a member list, a name can't be checked.
func unmanagedNotes(s model.Observation) []string {
	var servers, unused []string
	for _, name := range s.ControlPlane.UnmanagedServers {
		isItsMember := func(m model.Member) bool { return m.Machine == "" && (m.Node == name || m.Name == name) }
		exists := slices.Contains(s.ControlPlane.ForeignMachines, name) || slices.ContainsFunc(s.Etcd.Members.Value, isItsMember)
		if exists || !s.ControlPlane.HasMembers() || !s.Etcd.Members.Known {
			servers = append(servers, name)
		} else {
			unused = append(unused, name)
		}
	}
	var out []string
	if len(servers) > 0 {
		out = append(out, "Drover does not upgrade or repair the servers that are listed as unmanaged: "+strings.Join(servers, ", "))
	}
	if len(unused) > 0 {
		out = append(out, "the annotation unmanaged-servers has names that match no server without a Machine: "+strings.Join(unused, ", "))
	}
	return out
}
