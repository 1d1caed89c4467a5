package rolloutlimit

import (
	"slices"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
)

// A change can reach a server without a place, and Git tools can drop the annotations of the control plane. So each
// Machine also records what a revert returns to.

// isRevert reports whether the spec takes a server back to a configuration from before a change.
func isRevert(s *scope.Scope, machine string) bool {
	_, to := digests(s, machine)
	_, byName := digestsWith(s, machine, nil) // a digest may be older than the record of the template
	before := []string{s.ControlPlane.Annotations[controlplanev1.RolloutFromAnnotation], recordedPrevious(s.Machines[machine])}
	return slices.Contains(before, to) || slices.Contains(before, byName)
}

func recordedPrevious(m *clusterv1.Machine) string {
	return m.Annotations[controlplanev1.PreviousConfigurationAnnotation]
}

// Previous returns PreviousConfigurationAnnotation for a server that gets the spec in place of its configuration, empty
// for none. A revert keeps the value, so that the change that was taken back never counts as a revert.
func Previous(s *scope.Scope, machine string) string {
	if from, to := digests(s, machine); from != to && !isRevert(s, machine) {
		return from
	}
	return recordedPrevious(s.Machines[machine])
}

// PreviousOfNew is Previous for a new server. like is the Machine that the server copies, empty for none.
func PreviousOfNew(s *scope.Scope, like string) string {
	if like != "" {
		return recordedPrevious(s.Machines[like])
	}
	// The first configuration counts: a later one may be a change that the spec takes back.
	var first *clusterv1.Machine
	for _, name := range s.Names() {
		if m := s.Machines[name]; first == nil || desired.ConfiguredBefore(m, first) {
			first = m
		}
	}
	if first == nil {
		return ""
	}
	return Previous(s, first.Name)
}

// HasReachedServer reports whether a server has another configuration than the others, or than before the present place.
func HasReachedServer(s *scope.Scope) bool {
	var seen []string
	if from := s.ControlPlane.Annotations[controlplanev1.RolloutFromAnnotation]; from != "" && IsTaken(s.ControlPlane) {
		seen = append(seen, from)
	}
	for name := range s.Machines {
		current, _ := digests(s, name)
		seen = append(seen, current)
	}
	return len(slices.Compact(seen)) > 1
}
