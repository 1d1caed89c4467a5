// Package revert tells a revert, which passes the gates of a rollout, from a new change.
//
// A change can reach a server without a rollout slot, and Git tools can drop the annotations of the control plane. So
// each Machine also records what a revert returns to.
package revert

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// isRevert reports whether the spec takes a server back to its configuration from before a recent change.
func isRevert(s *scope.Scope, machine string, now time.Time) bool {
	before := []string{RecentFrom(s, now), recentPrevious(s, machine, now)}
	// A digest may be older than the record of the template, and an earlier release included the settings of the boot.
	for _, template := range []*unstructured.Unstructured{recordedTemplate(s, machine), nil} {
		for _, boot := range []*controlplanev1.RKE2ControlPlane{{}, s.ControlPlane} {
			if _, to := digestsWith(s, machine, template, boot); slices.Contains(before, to) {
				return true
			}
		}
	}
	return false
}

// RecentFrom returns RolloutFromAnnotation during its rollout and for the revert window after it, and is empty otherwise.
func RecentFrom(s *scope.Scope, now time.Time) string {
	cp := s.ControlPlane
	ended, err := time.Parse(time.RFC3339, cp.Annotations[controlplanev1.RolloutEndedAtAnnotation])
	isUnderWay := err != nil && (hasSlot(cp) || HasReachedServer(s))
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
	if from, to := digests(s, machine); from != to && !isRevert(s, machine, now) {
		return from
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

// HasReachedServer reports whether a server has another configuration than the others, or than before the present place.
func HasReachedServer(s *scope.Scope) bool {
	var seen []string
	if from := s.ControlPlane.Annotations[controlplanev1.RolloutFromAnnotation]; from != "" && hasSlot(s.ControlPlane) {
		seen = append(seen, from)
	}
	for name := range s.Machines {
		current, _ := digests(s, name)
		seen = append(seen, current)
	}
	return len(slices.Compact(seen)) > 1
}

func hasSlot(cp *controlplanev1.RKE2ControlPlane) bool {
	return metav1.HasAnnotation(cp.ObjectMeta, controlplanev1.RolloutPlaceAnnotation)
}

// SpreadsChange reports whether an outdated server would get a new change. Reverts and the renewal of certificates
// spread none.
func SpreadsChange(s *scope.Scope, machines []model.Machine, now time.Time) bool {
	return slices.ContainsFunc(machines, func(m model.Machine) bool {
		if m.UpToDate() || m.Superseded {
			return false
		}
		reverts := isRevert(s, m.Name, now)
		differences := desired.Differences(s.ControlPlane, s.Machines[m.Name], s.Configs[m.Name], s.Infrastructure[m.Name].Object, now)
		return slices.ContainsFunc(differences, func(d desired.Difference) bool {
			return d.Part == desired.PartRestart || d.Part != desired.PartCertificates && !reverts
		})
	})
}

// From returns the value of RolloutFromAnnotation for a rollout that begins: the digest of the oldest outdated server.
// The result is empty if the rollout does not change the configuration.
func From(s *scope.Scope, machines []model.Machine) string {
	for _, m := range slices.SortedFunc(slices.Values(machines), func(a, b model.Machine) int { return a.Created.Compare(b.Created) }) {
		if from, to := digests(s, m.Name); from != to && !m.UpToDate() {
			return from
		}
	}
	return ""
}

// digests returns the digests of the current and of the desired configuration of a server. As in desired.Differences,
// what is not recorded, or has no effect on a running host, counts as equal to the spec.
func digests(s *scope.Scope, name string) (from, to string) {
	return digestsWith(s, name, recordedTemplate(s, name), &controlplanev1.RKE2ControlPlane{})
}

func recordedTemplate(s *scope.Scope, name string) *unstructured.Unstructured {
	return desired.RecordedTemplate(s.Infrastructure[name].Object, s.Template.Object)
}

// digestsWith compares templates by their content if that of the server is given, and otherwise by their names. Both
// digests have the settings of boot that have no effect on a running host.
func digestsWith(s *scope.Scope, name string, previous *unstructured.Unstructured, boot *controlplanev1.RKE2ControlPlane) (from, to string) {
	digest := func(state desired.State, kind, template string) string {
		state.Config = desired.AfterBoot(state.Config, boot.Spec.RKE2ConfigSpec)
		// A server gets new annotations of its Node without a rollout.
		state.Config.AgentConfig.NodeAnnotations = nil
		sum := sha256.Sum256(fmt.Append(nil, []string{state.Digest(), desired.RegistrationOf(boot).String(), kind, template}))
		return hex.EncodeToString(sum[:8])
	}
	cp, m := s.ControlPlane, s.Machines[name]
	was, is := desired.ServerStates(cp, m, s.Configs[name])
	ref := cp.Spec.MachineTemplate.Spec.InfrastructureRef
	kind, template := ref.GroupKind().String(), ref.Name
	if previous != nil {
		return digest(was, kind, desired.TemplateDigest(previous)), digest(is, kind, desired.TemplateDigest(s.Template.Object))
	}
	to = digest(is, kind, template)
	if infra := s.Infrastructure[name].Object; infra != nil {
		kind = cmp.Or(infra.GetAnnotations()[clusterv1.TemplateClonedFromGroupKindAnnotation], kind)
		if cloned := infra.GetAnnotations()[clusterv1.TemplateClonedFromNameAnnotation]; !desired.AcceptsTemplate(cp, cloned) {
			template = cmp.Or(cloned, template)
		}
	}
	return digest(was, kind, template), to
}
