// Package comparison compares the servers with the spec, and tells a revert, which passes the gates of a rollout, from a
// new change.
package comparison

import (
	"slices"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// Host is what the workload cluster shows about a server.
type Host struct {
	// KubeletVersion is empty if the Node is unknown.
	KubeletVersion string
	// HasNotJoined is true if the server is known to have no Node.
	HasNotJoined bool
}

// Server is one server in comparison with the spec.
type Server struct {
	// Differences are empty for an up-to-date server.
	Differences []desired.Difference
	// Parts, Runs, Superseded and Reverts are OutdatedParts and the fields of the same name in model.Machine.
	Parts               []model.Part
	Runs                string
	Superseded, Reverts bool
}

// Result contains all servers of a control plane in comparison with the spec.
type Result struct {
	// Servers are by the name of the Machine.
	Servers map[string]Server
	// ChangeHasReachedServer is true if a server has another configuration than the others, or than before the present
	// rollout slot was taken. It is false if no server is outdated.
	ChangeHasReachedServer bool
}

// Of compares each server with the spec. A comparison may render two configurations, so an observation calls
// Of once, and later steps read the result from the model.Observation.
func Of(s *scope.Scope, hostOf func(*clusterv1.Machine) Host, now time.Time) Result {
	out := Result{Servers: make(map[string]Server, len(s.Machines))}
	var outdated []string
	for name, m := range s.Machines {
		out.Servers[name] = compareServer(s, m, hostOf(m), now)
		if len(out.Servers[name].Differences) > 0 {
			outdated = append(outdated, name)
		}
	}
	if len(outdated) == 0 {
		return out
	}
	d := newDigests(s)
	out.ChangeHasReachedServer = d.changeHasReachedServer()
	for _, name := range outdated {
		server := out.Servers[name]
		server.Superseded = out.isSuperseded(s, s.Machines[name])
		server.Reverts = d.isRevert(name, now)
		out.Servers[name] = server
	}
	return out
}

func compareServer(s *scope.Scope, m *clusterv1.Machine, host Host, now time.Time) Server {
	config := s.Configs[m.Name]
	out := Server{
		Differences: desired.Differences(s.ControlPlane, m, config, s.Infrastructure[m.Name].Object, now),
		Runs:        desired.OtherVersion(m, host.KubeletVersion),
	}
	out.Differences = append(out.Differences, desired.EndpointDifferences(s.Cluster, m, config)...)
	if host.HasNotJoined {
		out.Differences = append(out.Differences, desired.BootDifferences(s.ControlPlane, m, config)...)
	}
	for _, d := range out.Differences {
		out.Parts = append(out.Parts, d.Part)
	}
	return out
}

// isSuperseded reports whether a staying Machine differs from the spec in a part in which a Machine that was configured
// earlier matches the spec. For example, cp-a has v1, cp-b was created for v2, and the spec is v1 again: cp-b is
// superseded. Unlike isRevert, this needs no record and never expires, but it needs the older server.
func (c Result) isSuperseded(s *scope.Scope, m *clusterv1.Machine) bool {
	if !m.DeletionTimestamp.IsZero() {
		return false
	}
	for _, older := range s.Machines {
		// Without its objects, a Machine only seems to match the spec.
		hasObjects := s.Configs[older.Name] != nil && s.Infrastructure[older.Name].Object != nil
		if !hasObjects || !desired.ConfiguredBefore(older, m) {
			continue
		}
		for _, part := range c.Servers[m.Name].Parts {
			if !part.DependsOnTime() && !slices.Contains(c.Servers[older.Name].Parts, part) {
				return true
			}
		}
	}
	return false
}
