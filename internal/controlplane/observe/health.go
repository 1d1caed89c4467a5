package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/revert"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/health"
)

// health adds the Health, except for its duration. The result names the state whose duration HealthyFor is, and is empty
// unless everything is healthy. At rest, nothing is read.
func (o *Observer) health(ctx context.Context, s *scope.Scope, w workloadView, observed *model.Observation, compared revert.Comparison) (state string) {
	observed.Watched = o.Watched != nil && o.Watched(s.ControlPlane)
	pending := slices.ContainsFunc(observed.Machines, func(m model.Machine) bool { return !m.UpToDate() })
	if !pending && !observed.Watched && !desired.HasSlot(s.ControlPlane) {
		return ""
	}
	var restarts health.Restarts
	observed.FailingChecks, restarts = readChecks(ctx, s, w, observed)
	crashes := false
	for _, m := range observed.Machines {
		for _, pod := range w.pods[m.NodeName] {
			own := health.RestartsOf(pod)
			restarts = append(restarts, own...)
			crashes = crashes || m.UpToDate() && own.InCrashLoop()
		}
	}
	observed.LastRestart = restarts.Last()
	if observed.Watched && len(restarts) > 0 {
		observed.Restarts = restarts.Counts()
	}
	observed.ControlPlane.HealthPolicy = healthPolicy(s.ControlPlane, crashes)
	observed.ControlPlane.HealthPolicy.Waived = pending && !observed.SpreadsChange()
	observed.ControlPlane.HealthPolicy.AfterChange = pending && compared.ChangeHasReachedServer
	if len(observed.FailingChecks) > 0 || slices.ContainsFunc(observed.Machines, func(m model.Machine) bool { return !isUndisturbed(observed, &m) }) {
		return ""
	}
	return "healthy " + restarts.Digest() + serverStates(s, w, observed.Machines)
}

func healthPolicy(cp *controlplanev1.RKE2ControlPlane, crashes bool) model.HealthPolicy {
	rollout := cp.Spec.Rollout
	policy := model.HealthPolicy{BeforeRelease: rollout.MinHealthy(), Timeout: rollout.HealthCheckTimeout()}
	if seconds := rollout.MinHealthySecondsBetweenServers; seconds != nil {
		policy.BetweenServers = time.Duration(*seconds) * time.Second
	} else if crashes || len(healthChecks(cp)) > 0 {
		policy.BetweenServers = policy.BeforeRelease
	}
	return policy
}

// healthChecks returns the checks that count.
func healthChecks(cp *controlplanev1.RKE2ControlPlane) []controlplanev1.HealthCheck {
	ignored := desired.ListedIn(cp, controlplanev1.IgnoredHealthChecksAnnotation)
	return slices.DeleteFunc(slices.Clone(cp.Spec.Rollout.HealthChecks), func(c controlplanev1.HealthCheck) bool { return slices.Contains(ignored, c.Name) })
}

// readChecks reads nothing while a server is on its way, so that a slow check delays no repair.
func readChecks(ctx context.Context, s *scope.Scope, w workloadView, observed *model.Observation) ([]model.FailingCheck, health.Restarts) {
	checks := healthChecks(s.ControlPlane)
	var unread string
	switch {
	case len(checks) == 0:
		return nil, nil
	case w.session == nil:
		unread = "the workload cluster can't be read: " + w.problem
	case slices.ContainsFunc(observed.Machines, isInTransit):
		unread = "the check is not read while a server joins, leaves or restarts"
	default:
		return health.Read(ctx, w.session.Workload.Client(), checks)
	}
	failing := make([]model.FailingCheck, len(checks))
	for i, c := range checks {
		failing[i] = model.FailingCheck{Name: c.Name, Problem: unread}
	}
	return failing, nil
}

// isInTransit leaves out a paused Machine, beside which a rollout goes on.
func isInTransit(m model.Machine) bool {
	return !m.Paused && (m.Deleting || m.NodeName == "" || m.Restarting())
}

// isUndisturbed reports whether a server is known to work, or is a paused Machine that is being deleted.
func isUndisturbed(observed *model.Observation, m *model.Machine) bool {
	if m.Paused && m.Deleting {
		return true
	}
	for _, c := range m.Components {
		if !c.Known {
			return false
		}
	}
	member, _ := observed.MemberOf(m.Name)
	hasVote := member.HealthyVoter() || !observed.ControlPlane.HasMembers()
	return hasVote && m.Node.Known && !isInTransit(*m) && !observed.IsUnhealthy(m)
}

// serverStates returns a text that differs if a server was replaced, restarted or not ready since the last observation.
func serverStates(s *scope.Scope, w workloadView, machines []model.Machine) string {
	var states []string
	for _, m := range machines {
		states = append(states, fmt.Sprint(m.UID, s.Machines[m.Name].Annotations[controlplanev1.ChangedAtAnnotation], m.Node.Value.ReadySince.Unix()))
		for _, pod := range w.pods[m.NodeName] {
			for _, c := range pod.Status.Conditions {
				if c.Type == corev1.PodReady {
					states = append(states, fmt.Sprint(pod.UID, c.LastTransitionTime.Unix()))
				}
			}
		}
	}
	slices.Sort(states)
	return strings.Join(states, " ")
}
