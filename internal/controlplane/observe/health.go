package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/comparison"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/health"
)

// healthReading is what one observation shows about the health of the servers and of the checked workloads. The zero
// value means that nothing was read.
type healthReading struct {
	// health has no durations yet.
	health model.Health
	policy model.HealthPolicy
	// period is nil unless all servers are undisturbed and all checks hold.
	period *healthyPeriod
}

// healthyPeriod identifies a time of health without interruption: Health.HealthyFor grows while successive observations
// have equal values. A container that restarts between two observations thereby begins a new period, although both
// observations find it Ready.
type healthyPeriod struct {
	// restarts changes with each restart of a container, and servers as serverStates describes.
	restarts, servers string
	// workers changes with each step of the workers towards the version, once the servers are done.
	workers string
}

// health reads the health during a rollout, and while a later wave depends on it. An idle control plane costs no request.
func (o *Observer) health(ctx context.Context, s *scope.Scope, w workloadView, observed model.Observation, compared comparison.Result) healthReading {
	watched := o.Watched != nil && o.Watched(s.ControlPlane)
	if !observed.NeedsRollout() && !watched && !desired.HasSlot(s.ControlPlane) {
		return healthReading{}
	}
	facts := healthSettings(s.ControlPlane)
	facts.ChangeHasReachedServer = compared.ChangeHasReachedServer
	failing, restarts := readChecks(ctx, s, w, observed.Machines)
	for _, m := range observed.Machines {
		for _, pod := range w.pods[m.NodeName] {
			own := health.RestartsOf(pod)
			restarts = append(restarts, own...)
			if m.UpToDate() && own.InCrashLoop() {
				facts.CrashLoop = true
			}
		}
	}
	out := healthReading{
		health: model.Health{Watched: watched, FailingChecks: failing, LastRestart: restarts.Last()},
		policy: observed.HealthPolicyFor(facts),
	}
	if watched && len(restarts) > 0 {
		out.health.Restarts = restarts.Counts()
	}
	isDisturbed := func(m model.Machine) bool { return !observed.IsUndisturbed(&m) }
	if len(failing) == 0 && !slices.ContainsFunc(observed.Machines, isDisturbed) {
		out.period = &healthyPeriod{restarts: restarts.Digest(), servers: serverStates(s, w, observed.Machines), workers: workerStates(&observed)}
	}
	return out
}

// healthSettings returns the facts that come from the control plane.
func healthSettings(cp *controlplanev1.RKE2ControlPlane) model.HealthFacts {
	rollout := cp.Spec.Rollout
	facts := model.HealthFacts{MinHealthy: rollout.MinHealthy(), Timeout: rollout.HealthCheckTimeout(), HasChecks: len(healthChecks(cp)) > 0}
	if seconds := rollout.MinHealthySecondsBetweenServers; seconds != nil {
		facts.MinHealthyBetweenServers = new(time.Duration(*seconds) * time.Second)
	}
	return facts
}

// healthChecks returns the checks of the spec that no annotation ignores.
func healthChecks(cp *controlplanev1.RKE2ControlPlane) []controlplanev1.HealthCheck {
	ignored := desired.ListedIn(cp, controlplanev1.IgnoredHealthChecksAnnotation)
	return slices.DeleteFunc(slices.Clone(cp.Spec.Rollout.HealthChecks), func(c controlplanev1.HealthCheck) bool { return slices.Contains(ignored, c.Name) })
}

// readChecks returns the checks that are not known to hold, and the restarts in their pods. While a server joins, leaves
// or restarts, all checks count as failing and none is read, so that a slow check delays no repair.
func readChecks(ctx context.Context, s *scope.Scope, w workloadView, machines []model.Machine) ([]model.FailingCheck, health.Restarts) {
	checks := healthChecks(s.ControlPlane)
	var unread string
	switch {
	case len(checks) == 0:
		return nil, nil
	case w.session == nil:
		unread = "the workload cluster can't be read: " + w.problem
	case slices.ContainsFunc(machines, model.Machine.IsInTransit):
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

// workerStates lets the time of health begin again after a group of workers has got the version.
func workerStates(observed *model.Observation) string {
	if g := observed.Workers.InStage(model.GroupUpgrading); g != nil && !observed.HasOutdated() {
		return g.Title()
	}
	return ""
}
