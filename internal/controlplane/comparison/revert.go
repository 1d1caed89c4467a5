package comparison

import (
	"slices"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// A revert is recognized by a digest of the configuration from before the change. The control plane records that
// digest when it takes a rollout slot. A change can also reach a server without a slot, and Git tools can drop the
// annotations of the control plane. So each Machine records the digest too.

// isRevert reports whether the spec takes a server back to its configuration from before a recent change.
func (d *digests) isRevert(machine string, now time.Time) bool {
	ofControlPlane := d.recentFrom(now)
	ofMachine := recentPrevious(d.scope, machine, now)
	if ofControlPlane == "" && ofMachine == "" {
		return false
	}
	all := d.everyDesired(machine)
	return slices.Contains(all, ofControlPlane) || slices.Contains(all, ofMachine)
}

// RecentFrom returns RolloutFromAnnotation during its rollout and for the revert window after it, and is empty otherwise.
func RecentFrom(s *scope.Scope, now time.Time) string { return newDigests(s).recentFrom(now) }

func (d *digests) recentFrom(now time.Time) string {
	cp := d.scope.ControlPlane
	ended, err := time.Parse(time.RFC3339, cp.Annotations[controlplanev1.RolloutEndedAtAnnotation])
	isUnderWay := err != nil && (desired.HasSlot(cp) || d.changeHasReachedServer())
	if !isUnderWay && now.Sub(ended) >= cp.Spec.Rollout.RevertWindow() {
		return ""
	}
	return cp.Annotations[controlplanev1.RolloutFromAnnotation]
}

func recentPrevious(s *scope.Scope, machine string, now time.Time) string {
	m := s.Machines[machine]
	if now.Sub(desired.ConfiguredAt(m)) >= s.ControlPlane.Spec.Rollout.RevertWindow() {
		return ""
	}
	return m.Annotations[controlplanev1.PreviousConfigurationAnnotation]
}

// Previous returns PreviousConfigurationAnnotation for a server that gets the spec in place of its configuration, empty
// for none. A revert keeps the value, so that the change that was taken back never counts as a revert.
func Previous(s *scope.Scope, machine string, now time.Time) string {
	d := newDigests(s)
	if c := d.of(machine); c.from != c.to && !d.isRevert(machine, now) {
		return c.from
	}
	return recentPrevious(s, machine, now)
}

// PreviousOfNew is Previous for a new or restarted server. like is the Machine whose configuration the server gets, empty for none.
func PreviousOfNew(s *scope.Scope, like string, now time.Time) string {
	if like != "" {
		return recentPrevious(s, like, now)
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
	return Previous(s, first.Name, now)
}

// changeHasReachedServer reports whether a server has another configuration than the others, or than before the present
// rollout slot was taken.
func (d *digests) changeHasReachedServer() bool {
	cp := d.scope.ControlPlane
	var seen []string
	if from := cp.Annotations[controlplanev1.RolloutFromAnnotation]; from != "" && desired.HasSlot(cp) {
		seen = append(seen, from)
	}
	for name := range d.scope.Machines {
		seen = append(seen, d.of(name).from)
	}
	return len(slices.Compact(seen)) > 1
}

// From returns the value of RolloutFromAnnotation for a rollout that begins: the digest of the oldest outdated server.
// The result is empty if the rollout does not change the configuration.
func From(s *scope.Scope, machines []model.Machine) string {
	d := newDigests(s)
	for _, m := range slices.SortedFunc(slices.Values(machines), func(a, b model.Machine) int { return a.Created.Compare(b.Created) }) {
		if m.UpToDate() {
			continue
		}
		if c := d.of(m.Name); c.from != c.to {
			return c.from
		}
	}
	return ""
}
