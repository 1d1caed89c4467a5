package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/blocker"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/permission"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/restore"
)

// Seen is one observation of a control plane.
type Seen struct {
	scope       *scope.Scope
	Observation model.Observation
	// Forbidden is the missing permission for which the workload cluster or etcd was not read, empty for none.
	Forbidden string
	// assumes is true if any request was refused, and assumesData if the next bootstrap data were not rendered therefore.
	assumes, assumesData bool
	// reported is the status that the manager reported.
	reported explain.Reported
	// hasNewSpec is true if the manager has not reported on the spec of the Observation.
	hasNewSpec bool
	// hiddenConfigs are the Machines whose RKE2Config the operator may not read.
	hiddenConfigs []string
	// hiddenRotation is what the operator may not read of a rotation, empty for nothing.
	hiddenRotation string
}

// See observes the control plane with the manager's own Observer. The function
// change, if not nil, modifies the objects before the observation.
func (s *Session) See(ctx context.Context, change func(*scope.Scope) error) (*Seen, error) {
	s.Denied.Clear()
	sc, err := s.Load(ctx)
	if err != nil {
		return nil, err
	}
	s.neededSecrets = neededSecrets(sc)
	stored, hiddenRotation := sc.ControlPlane, s.hiddenRotation(sc)
	if change != nil {
		if err := change(sc); err != nil {
			return nil, err
		}
	}
	assumeTopology(sc, stored)
	hidden := s.assumeConfigs(sc, stored)
	observed, err := s.Observe(ctx, sc)
	if err != nil {
		return nil, err
	}
	estimateDurations(sc, &observed)
	out := &Seen{scope: sc, Observation: observed, reported: Reported(sc.ControlPlane), hiddenConfigs: hidden, hiddenRotation: hiddenRotation}
	out.hasNewSpec = out.reported.Stale || differs(stored, sc.ControlPlane)
	out.Forbidden = s.forbidden(ctx, out)
	if out.Forbidden != "" {
		out.dropRefusals()
	}
	s.complete(out)
	return out, nil
}

// assumeTopology gives a proposed version also to the Cluster's topology, where the user would set it. The rollout would
// otherwise wait until the topology has set the version back.
func assumeTopology(sc *scope.Scope, stored *controlplanev1.RKE2ControlPlane) {
	if proposed := sc.ControlPlane.Spec.Version; proposed != stored.Spec.Version && sc.Cluster.Spec.Topology.IsDefined() {
		sc.Cluster = sc.Cluster.DeepCopy()
		sc.Cluster.Spec.Topology.Version = proposed
	}
}

// assumeConfigs returns the Machines whose RKE2Config the operator may not read. For changes in place, such an
// RKE2Config gets the stored spec, because a missing RKE2Config would need a replacement.
func (s *Session) assumeConfigs(sc *scope.Scope, stored *controlplanev1.RKE2ControlPlane) (hidden []string) {
	for name := range sc.Machines {
		if sc.Configs[name] != nil || !refuses(s.Denied.Denied(), permission.Management, "rke2configs") {
			continue
		}
		hidden = append(hidden, name)
		if sc.ControlPlane.Spec.Rollout.InPlace.Mode.Enabled() {
			sc.Configs[name] = &bootstrapv1.RKE2Config{Spec: *stored.Spec.RKE2ConfigSpec.DeepCopy()}
		}
	}
	return hidden
}

// uncompared reports whether the operator may not read an object that a Machine is compared by.
func (v *Seen) uncompared(machine string) bool {
	return slices.Contains(v.hiddenConfigs, machine) || apierrors.IsForbidden(v.scope.Infrastructure[machine].Err)
}

// estimateDurations replaces the durations that the manager measures by the
// timestamps of the API servers, because this process has just started. The
// result is for messages only.
func estimateDurations(sc *scope.Scope, s *model.Observation) {
	estimateAttempt(sc.ControlPlane, s)
	for i := range s.Machines {
		m := &s.Machines[i]
		m.SeenFor = s.Now.Sub(m.Created)
		if s.Unreachable(m).IsYes() && m.Node.Known {
			m.UnreachableFor = s.Now.Sub(m.Node.Value.ReadySince)
		}
		if r, recorded := restart.RecordOf(sc.Machines[m.Name]); recorded && m.Change != nil && !r.Since.IsZero() {
			m.Change.For = s.Now.Sub(r.Since.Time)
			m.Change.Late = r.Step == model.StepSwitch && m.Change.For > r.LateAfter()
			// The record does not show when the step began, but the manager reports an overdue restart.
			m.Change.Overdue = r.Step == model.StepSwitch && (m.Change.For > r.OverdueAfter() || reportedOverdue(sc.ControlPlane, m))
		}
	}
}

// complete adds reported values for what the operator may not read, so that a
// missing permission does not look like a fault.
func (s *Session) complete(v *Seen) {
	cluster := &v.Observation.Cluster
	if !v.scope.InitializedOnRecord() && !conditions.Has(v.scope.ControlPlane, controlplanev1.CertificatesAvailableCondition) {
		cluster.Certificates = model.Known(true, v.Observation.Now) // the manager creates the Secrets before its first report
	}
	if !cluster.Certificates.Known {
		if c := conditions.Get(v.scope.ControlPlane, controlplanev1.CertificatesAvailableCondition); c != nil && c.Status != "Unknown" {
			cluster.Certificates = model.Known(c.Status == "True", v.Observation.Now)
			cluster.CertificateProblem = c.Message
		}
	}
	if !cluster.Template.Known && apierrors.IsForbidden(v.scope.Template.Err) {
		cluster.Template = model.Known(true, v.Observation.Now)
	}
	for _, w := range v.reported.Waits {
		for _, b := range w.Blockers {
			if b.Kind == model.BlockerRegistration {
				cluster.Registration = model.Known(false, v.Observation.Now)
				cluster.RegistrationAddress = b.Name
			}
		}
	}
	denied := s.Denied.Denied()
	v.assumes = len(denied) > 0
	completeChart(v, refuses(denied, permission.Workload, ""))
	if !cluster.BootstrapData.Known && refuses(denied, permission.Management, "") {
		cluster.BootstrapData = model.Known(true, v.Observation.Now)
		v.assumesData = refuses(denied, permission.Management, "secrets") || refuses(denied, permission.Management, "configmaps")
	}
	for i := range v.Observation.Machines {
		m := &v.Observation.Machines[i]
		if len(m.Outdated) == 0 && refuses(denied, permission.Management, "") {
			m.Outdated = reportedOutdated(v.scope.ControlPlane, v.scope.Machines[m.Name])
		}
		if len(m.ReplacementReasons) == 0 && v.uncompared(m.Name) && v.Observation.ControlPlane.InPlace != model.InPlaceNever {
			m.ReplacementReasons = pending(v.scope.ControlPlane, m.Name).Obstacles
		}
		if c := m.Change; c != nil && v.uncompared(m.Name) {
			// The manager soon drops a change that is not desired.
			c.Desired = len(m.ReplacementReasons) == 0 && c.Version == v.Observation.ControlPlane.Version
		}
		if refuses(denied, permission.Workload, "pods") {
			m.Components = nil
		}
	}
}

// refuses reports whether a request was refused, in a cluster and optionally
// for a resource.
func refuses(denied []explain.Denied, cluster, resource string) bool {
	return slices.ContainsFunc(denied, func(d explain.Denied) bool { return d.Cluster == cluster && (resource == "" || d.Resource == resource) })
}

// limited returns the reason for which the workload cluster or etcd could not
// be read, empty if both were read.
func (v *Seen) limited() string {
	s := v.Observation
	restoreHasStarted := s.Restore != nil && s.Restore.Started
	switch {
	case v.Forbidden != "":
		return v.Forbidden
	case restoreHasStarted && len(s.Machines) == 0 && !s.WorkloadObserved():
		// The manager waits longer for a previous server that still responds.
		return "the workload cluster is unreachable: " + s.Etcd.Members.Reason
	case !s.ControlPlane.Initialized, len(s.Machines) == 0:
		return ""
	case s.ControlPlane.HasMembers() && !s.Etcd.Members.Known:
		return "etcd members are unreachable: " + s.Etcd.Members.Reason
	case v.hiddenRotation != "":
		return v.hiddenRotation
	case s.ControlPlane.InPlace != model.InPlaceNever && slices.ContainsFunc(v.scope.Names(), v.uncompared):
		return "an RKE2Config or an infrastructure machine can't be compared with the spec"
	}
	for _, m := range s.Machines {
		if m.NodeName == "" || m.Node.Known {
			return ""
		}
	}
	return "the workload cluster is unreachable: " + s.Machines[0].Node.Reason
}

// Explain returns the Explanation of the control plane.
func (s *Session) Explain(ctx context.Context) (explain.Explanation, error) {
	ctx, cancel := context.WithTimeout(ctx, LookTimeout(ctx))
	defer cancel()
	v, err := s.See(ctx, nil)
	if a, isAbsent := errors.AsType[absence](err); isAbsent {
		return explain.Explanation{
			Namespace: s.Key.Namespace, Cluster: s.Key.Name, ControlPlane: "-", Version: "-", Now: time.Now(), State: explain.InProgress, Doing: a.doing, Next: a.next,
		}, nil
	}
	if err != nil {
		return explain.Explanation{}, err
	}
	in := v.input()
	in.Workers = s.driftedWorkers(ctx, v)
	finder := blocker.Finder{Client: s.Client}
	if slices.ContainsFunc(v.Observation.Machines, blocker.Concerns) && !awaitsRestoredServer(v.scope) { // a restore drains no Node
		if session, err := s.Connector.Open(ctx, v.scope); err == nil {
			finder.Workload = session.Workload
		}
	}
	in.BlockingObjects, _ = finder.Find(ctx, v.scope, v.Observation) // unreadable objects are in Denied or Limited
	in.Drains = finder.Drains(ctx, v.scope, v.Observation)
	in.Denied = s.Lacking()
	return explain.Explain(in), nil
}

// Members returns the etcd members of an observation.
func (s *Session) Members(v *Seen) explain.Members {
	members := explain.MembersOf(v.Observation, s.Lacking())
	if v.Forbidden != "" {
		return members.WithReport(v.reported.Etcd)
	}
	return members
}

// input returns the part of the Input that needs no further request.
func (v *Seen) input() explain.Input {
	row := fleet.Describe(v.scope.Cluster, v.scope.ControlPlane, v.Observation.Now)
	summary := explain.Summary{Warnings: row.Warnings, Notes: row.Notes, HasSlot: row.HasSlot, Runbook: row.WarningRunbook}
	if row.NoManager {
		summary.Warnings = append(summary.Warnings, row.Message)
	}
	return explain.Input{
		Observation: v.Observation, Decision: plan.Decide(v.Observation), Limited: v.limited(), Paused: paused(v.scope),
		Forbidden: v.Forbidden != "", Assumes: v.assumes, Reported: v.reported, Quota: restore.Quota(v.scope.ControlPlane), Summary: summary,
	}
}

// paused returns what pauses a control plane, with the time if known.
func paused(s *scope.Scope) []string {
	since := ""
	if c := conditions.Get(s.ControlPlane, clusterv1.PausedCondition); c != nil && c.Status == "True" {
		since = " (since " + c.LastTransitionTime.UTC().Format("2006-01-02 15:04:05 UTC") + ")"
	}
	var out []string
	if ptr.Deref(s.Cluster.Spec.Paused, false) {
		out = append(out, fmt.Sprintf("Cluster %s has spec.paused: true%s", s.ClusterKey(), since))
	}
	if annotations.HasPaused(s.ControlPlane) {
		out = append(out, fmt.Sprintf("RKE2ControlPlane %s/%s has the annotation %s%s", s.ControlPlane.Namespace, s.ControlPlane.Name, clusterv1.PausedAnnotation, since))
	}
	return out
}
