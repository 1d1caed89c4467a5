package rolloutlimit

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// IsTaken reports whether a control plane has a place.
func IsTaken(cp *controlplanev1.RKE2ControlPlane) bool {
	_, taken := cp.Annotations[controlplanev1.RolloutPlaceAnnotation]
	return taken
}

// IsUnlimited reports whether a control plane neither needs nor occupies a place.
func IsUnlimited(cp *controlplanev1.RKE2ControlPlane) bool {
	return cp.Annotations[controlplanev1.RolloutOrderAnnotation] == controlplanev1.RolloutOrderUnlimited
}

// Order returns the position that the annotation asks for, which is also the wave. An invalid value comes last.
func Order(cp *controlplanev1.RKE2ControlPlane) int64 {
	text, ok := cp.Annotations[controlplanev1.RolloutOrderAnnotation]
	order, err := strconv.ParseInt(text, 10, 32)
	if ok && err != nil {
		return math.MaxInt64
	}
	return order
}

// IsNeeded reports whether the pending rollout falls under the limit.
func IsNeeded(s *scope.Scope, machines []model.Machine, now time.Time) bool {
	return !IsUnlimited(s.ControlPlane) && SpreadsChange(s, machines, now)
}

// SpreadsChange reports whether an outdated server would get a new change. Reverts and the renewal of certificates
// spread none.
func SpreadsChange(s *scope.Scope, machines []model.Machine, now time.Time) bool {
	return slices.ContainsFunc(machines, func(m model.Machine) bool {
		if m.UpToDate() || m.Superseded {
			return false
		}
		reverts := isRevert(s, m.Name)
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
// what is not recorded counts as equal to the spec.
func digests(s *scope.Scope, name string) (from, to string) {
	return digestsWith(s, name, desired.RecordedTemplate(s.Infrastructure[name].Object, s.Template.Object))
}

// digestsWith compares templates by their content if that of the server is given, and otherwise by their names.
func digestsWith(s *scope.Scope, name string, previous *unstructured.Unstructured) (from, to string) {
	digest := func(state desired.State, registration desired.Registration, kind, template string) string {
		// A server gets new annotations of its Node without a rollout.
		state.Config.AgentConfig.NodeAnnotations = nil
		sum := sha256.Sum256(fmt.Append(nil, []string{state.Digest(), registration.String(), kind, template}))
		return hex.EncodeToString(sum[:8])
	}
	cp, m := s.ControlPlane, s.Machines[name]
	was, is := desired.ServerStates(cp, m, s.Configs[name])
	registration, ref := desired.RegistrationOf(cp), cp.Spec.MachineTemplate.Spec.InfrastructureRef
	kind, template, asked := ref.GroupKind().String(), ref.Name, registration
	if recorded, known := desired.RecordedRegistration(m); known {
		registration = recorded
	}
	if previous != nil {
		return digest(was, registration, kind, desired.TemplateDigest(previous)), digest(is, asked, kind, desired.TemplateDigest(s.Template.Object))
	}
	to = digest(is, asked, kind, template)
	if infra := s.Infrastructure[name].Object; infra != nil {
		kind = cmp.Or(infra.GetAnnotations()[clusterv1.TemplateClonedFromGroupKindAnnotation], kind)
		if cloned := infra.GetAnnotations()[clusterv1.TemplateClonedFromNameAnnotation]; !desired.AcceptsTemplate(cp, cloned) {
			template = cmp.Or(cloned, template)
		}
	}
	return digest(was, registration, kind, template), to
}

// UseOf returns what a control plane does after a decision.
func UseOf(o model.Observation, d model.Decision) Use {
	switch {
	case d.Rule == plan.WaitForRolloutPlace:
		return Waiting
	case hasBegun(o):
		return Busy
	default:
		return Idle
	}
}

// Reported returns the standing that the status of a control plane shows, for programs without the queue.
func Reported(cp *controlplanev1.RKE2ControlPlane) model.Place {
	if slices.ContainsFunc(cp.Status.Waits, func(w controlplanev1.Wait) bool { return w.Rule == plan.WaitForRolloutPlace }) {
		return model.PlaceQueued
	}
	if IsTaken(cp) {
		return model.PlaceTaken
	}
	return model.PlaceNotNeeded
}

// ReportedWaves returns the state between the waves that the status of a control plane shows.
func ReportedWaves(cp *controlplanev1.RKE2ControlPlane) model.Waves {
	var out model.Waves
	for _, w := range cp.Status.Waits {
		for _, b := range w.Blockers {
			hold := model.WaveHold{ControlPlane: b.Name, Message: w.Message, Unblock: b.Unblock}
			if b.Kind == model.BlockerEarlierWave {
				out.WaitsFor = hold
			} else if w.Rule == plan.StopLaterWaves {
				out.Stops = hold
			}
		}
	}
	return out
}

// isHalfDone reports whether some servers of a control plane that waits already have the change.
func isHalfDone(cp *controlplanev1.RKE2ControlPlane) bool {
	return ptr.Deref(cp.Status.UpToDateReplicas, 0) > 0
}

// pendingSince returns since when a control plane has outdated servers, zero if unknown. Unlike the time in the queue,
// that time lasts through closed windows and restarts. The status decides only the order.
func pendingSince(cp *controlplanev1.RKE2ControlPlane) time.Time {
	c := meta.FindStatusCondition(cp.Status.Conditions, controlplanev1.RollingOutCondition)
	if c == nil || c.Status != metav1.ConditionTrue {
		return time.Time{}
	}
	return c.LastTransitionTime.Time
}

// hasBegun reports whether a change is under way on a server of a control plane that needs a place and has none: the
// limit is new, the annotation was lost, or a repair has brought the change.
func hasBegun(o model.Observation) bool {
	if o.ControlPlane.Place != model.PlaceQueued && o.ControlPlane.Place != model.PlaceOffered {
		return false
	}
	return slices.ContainsFunc(o.Machines, func(m model.Machine) bool {
		if m.Change != nil {
			return m.Change.Step != model.StepPrepare
		}
		return m.UpToDate() && (len(o.Machines) > o.ControlPlane.Replicas || m.NodeName == "" || m.UnhealthyFor > 0)
	})
}
