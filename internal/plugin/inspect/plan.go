package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/verdict"
)

// Plan returns the steps that would follow a proposal. A refused proposal is a result, not an error.
func (s *Session) Plan(ctx context.Context, p Proposal) (Outlook, error) {
	ctx, cancel := context.WithTimeout(ctx, LookTimeout(ctx))
	defer cancel()
	result := Outlook{}
	v, err := s.See(ctx, func(sc *scope.Scope) error {
		stored := sc.ControlPlane
		if err := result.change(ctx, sc, p); err != nil {
			return err
		}
		if err := result.dryRun(ctx, s.dryRuns, stored, p); err != nil {
			return err
		}
		p.findTemplate(ctx, s.Client, sc)
		return nil
	})
	if errors.Is(err, errRefused) {
		return result, nil
	}
	if a, isAbsent := errors.AsType[absence](err); isAbsent {
		return Outlook{Namespace: s.Key.Namespace, Cluster: s.Key.Name, ControlPlane: "-", Unfinished: a.doing}, nil
	}
	if err != nil {
		return result, err
	}
	return s.foresee(ctx, v, result)
}

// Foresee returns the steps that follow an observation, without asking admission.
func (s *Session) Foresee(ctx context.Context, v *Seen) (Outlook, error) {
	return s.foresee(ctx, v, Outlook{})
}

// foresee adds the steps to a result.
func (s *Session) foresee(ctx context.Context, v *Seen, result Outlook) (Outlook, error) {
	if v.hiddenRotation != "" {
		return result, errors.New(v.hiddenRotation)
	}
	if v.Forbidden != "" && forecast.NeedsHealth(&v.Observation) {
		return result, fmt.Errorf("%w: %s; kubectl drover explain shows what the manager reports", forecast.ErrMembersUnknown, v.Forbidden)
	}
	assumeSnapshot(v.scope, &v.Observation)
	result.rotation = v.Observation.Rotation
	result.Paused = paused(v.scope)
	result.Denied = s.Lacking()
	result.assume(v)
	result.assumeConfirmation(v.scope, v.Observation.Restore)
	result.held = result.warnAboutProblem(v)
	if err := result.addSteps(v); err != nil {
		return result, err
	}
	s.SkipDrains(ctx, v.scope, &result.Forecast)
	markWaysBack(v, &result.Forecast)
	return result, nil
}

// addSteps adds the forecast. The forecast has no time in which a server could recover, so for the current spec the
// manager's verdict says whether its last wait needs an operator.
func (o *Outlook) addSteps(v *Seen) error {
	last := v.reported.Verdict
	progresses := !v.hasNewSpec && last != nil && last.State == verdict.Progressing
	steps, err := forecast.Make(v.withOrdinaryEnd())
	if errors.Is(err, forecast.ErrMembersUnknown) && progresses && last.Cause == model.CauseUnreachable {
		o.Unfinished = explain.NoResponse
		return nil
	}
	if err != nil {
		return err
	}
	o.Forecast = *steps
	o.addGates(v)
	if o.Unmodelled {
		o.Unfinished = "the plan can't tell what follows its last step"
	}
	if progresses && len(o.Waits) > 0 && !slices.ContainsFunc(o.Waits, func(w model.Wait) bool { return w.NeedsOperator }) {
		o.Unfinished = "the steps end at a wait that may pass"
	}
	outdated := v.Observation.CountMachines(func(m model.Machine) bool { return !m.UpToDate() })
	o.outdated = min(outdated, v.Observation.ControlPlane.Replicas-o.Totals.ChangedInPlace)
	return nil
}

// withOrdinaryEnd returns the Observation after the steps that the model of a forecast lacks, and that need no operator:
// a new Cluster gets its infrastructure, the static pods of a new server start, and Cluster API deletes the workers and
// the control plane of a deleted Cluster.
func (v *Seen) withOrdinaryEnd() model.Observation {
	s := v.Observation
	if s.Cluster.Deleting {
		s.Cluster.Workers = 0
		s.ControlPlane.Deleting = true
	}
	if !s.ControlPlane.Initialized {
		s.Cluster.InfrastructureReady = true
		s.Cluster.Endpoint = cmp.Or(s.Cluster.Endpoint, "the endpoint")
	}
	s.Machines = slices.Clone(s.Machines)
	s.Etcd.Members.Value = slices.Clone(s.Etcd.Members.Value)
	for i := range s.Machines {
		m := &s.Machines[i]
		if !s.ControlPlane.Initialized && !m.Node.Known {
			m.NodeName = "" // its Node is not read before the start is on record
		}
		if m.NodeName == "" || !m.Node.Known || !explain.IsStarting(s, *m, v.reported.Verdict) {
			continue
		}
		m.Components = nil
		m.Node.Value.Ready = model.ConditionTrue
		for n := range s.Etcd.Members.Value {
			if member := &s.Etcd.Members.Value[n]; member.Machine == m.Name && member.Voter() {
				member.Answers = model.Known(true, s.Now)
				member.NodeReady = model.ConditionTrue
			}
		}
	}
	return s
}

// addGates adds what comes before the steps.
func (o *Outlook) addGates(v *Seen) {
	o.Gates = v.gates(&o.Forecast)
	s, cp := &v.Observation, v.scope.ControlPlane
	o.checksUnread = forecast.ChecksUnread(*s)
	o.Scheduled = fleet.Scheduled(cp, s.Now)
	o.Hold = s.ControlPlane.RolloutHeld
	o.risks = fleet.Describe(v.scope.Cluster, cp, s.Now).Warnings
	isInWave := cp.Status.Wave != nil && !desired.IsUnlimited(cp)
	if isInWave && s.ControlPlane.Slot != model.SlotTaken && s.SpreadsChange() {
		o.Wave = new(desired.Order(cp))
	}
}

// Answer says whether the change needs an operator. The first line and the exit code follow the Answer.
func (o Outlook) Answer() verdict.State {
	completes := o.Settled || o.Gone || o.Unfinished != ""
	switch {
	case len(o.Paused) > 0, o.held, o.Confirmation != nil, !completes, o.isGated():
		return verdict.NeedsOperator
	case o.Unfinished != "":
		return verdict.Progressing
	default:
		return verdict.Settled
	}
}

// Blocked reports whether the change is refused, or a pause, a gate or a step needs an operator.
func (o Outlook) Blocked() bool { return o.Answer() == verdict.NeedsOperator }

func (o Outlook) isGated() bool {
	return slices.ContainsFunc(o.Gates, func(w model.Wait) bool { return w.NeedsOperator })
}

// HoldsOperation reports whether the manager holds an operation for a cause that the plan does not know.
func (o Outlook) HoldsOperation() bool { return o.held }

// warnAboutProblem reports whether the manager holds an operation for a cause that the plan does not know.
func (o *Outlook) warnAboutProblem(v *Seen) bool {
	w, held := v.reported.UnknownBlockingObject(v.Observation, plan.Decide(v.Observation))
	if held {
		o.Warnings = append(o.Warnings, "The steps do not begin until you act: "+w.Message+"; "+w.Blockers[0].Unblock)
	}
	return held
}

// assumeConfirmation assumes that spec.acceptLossSince is correct while the time of the data is unknown.
func (o *Outlook) assumeConfirmation(sc *scope.Scope, r *model.Restore) {
	if r == nil || !r.TakenAt.IsZero() || r.Copy.Known {
		return
	}
	if object, ok := sc.Operation.Request.Object.(*controlplanev1.RKE2Restore); ok && !object.Spec.AcceptLossSince.IsZero() {
		r.LossAccepted = true
		o.Warnings = append(o.Warnings, "The plan assumes that spec.acceptLossSince of RKE2Restore "+r.Name+" is the time of the data, but the data are not verified yet")
	}
}

// SkipDrains removes the drains that the manager skips although the minor version changes.
func (s *Session) SkipDrains(ctx context.Context, sc *scope.Scope, f *forecast.Forecast) {
	hasOneNode := func() bool {
		session, err := s.Connector.Open(ctx, sc)
		if err != nil {
			return false
		}
		one, err := session.Workload.HasOneNode(ctx)
		return err == nil && one
	}
	for _, server := range f.Servers {
		if server.Restart == nil || !server.Restart.Drained {
			continue
		}
		if _, excluded := sc.Machines[server.Machine].Annotations[clusterv1.ExcludeNodeDrainingAnnotation]; excluded {
			f.SkipDrain(server.Machine, "the Machine is excluded from drains")
		} else if len(sc.Machines) == 1 && !onlyServerRestarts(sc) && hasOneNode() {
			f.SkipDrain(server.Machine, "the cluster has no other Node")
		}
	}
}

// assume adds a warning for each thing that the forecast can't see, and assumes
// to be correct.
func (o *Outlook) assume(v *Seen) {
	s := v.Observation
	if o.showsServers && slices.ContainsFunc(v.scope.Names(), v.uncompared) {
		o.Warnings = append(o.Warnings, "The plan may lack differences and replacements, because you may not read an RKE2Config or an infrastructure machine")
	}
	if v.assumesData && slices.ContainsFunc(s.Machines, func(m model.Machine) bool { return !m.UpToDate() }) {
		o.Warnings = append(o.Warnings, "The plan assumes that the bootstrap data of new servers can be rendered, which the manager verifies before it deletes a server")
	}
	for _, m := range s.Etcd.Members.Value {
		machine, _ := s.MachineByName(m.Machine)
		isExpected := forecast.Recovers(machine) || (m.Machine != "" && machine.IsInTransit()) || explain.IsStarting(s, machine, v.reported.Verdict)
		if what, sure := m.UnhealthyReason(); !sure && !isExpected {
			o.Warnings = append(o.Warnings, fmt.Sprintf("The plan assumes that etcd member %s is healthy, but the member %s", m.Label(), what))
		}
	}
}

// Outlook is the result of plan.
type Outlook struct {
	Namespace    string `json:"namespace"`
	Cluster      string `json:"cluster"`
	ControlPlane string `json:"controlPlane"`
	// Changes are the requested changes, each as "field: before -> after" or "field: changed".
	Changes []string `json:"changes,omitzero"`
	// Refused are the errors of admission for the change, Warnings its
	// warnings.
	Refused  []string `json:"refused,omitzero"`
	Warnings []string `json:"warnings,omitzero"`
	// Paused is what prevents the plan from being carried out now.
	Paused []string         `json:"paused,omitzero"`
	Denied []explain.Denied `json:"denied,omitzero"`
	// HealthTimeoutSeconds is how long a host waits for a healthy RKE2, zero with the mode Never.
	HealthTimeoutSeconds int `json:"healthTimeoutSeconds,omitzero"`
	// Hold is the reason for which the rollout is held, empty for none.
	Hold string `json:"hold,omitzero"`
	// Scheduled are the times in the spec that are still to come. The Events do not contain what follows these times.
	Scheduled []string `json:"scheduled,omitzero"`
	// Wave is the wave of a rollout that has not begun, nil if the rollout belongs to none.
	Wave *int64 `json:"wave,omitzero"`
	// Gates are the present waits and problems whose end the Events assume.
	Gates []model.Wait `json:"gates,omitzero"`
	// Unfinished is why the Events do not reach the end although no operator is needed, empty if they do.
	Unfinished string `json:"unfinished,omitzero"`
	forecast.Forecast

	// outdated is the number of outdated servers that get, or have got, a replacement.
	outdated int
	// risks are the warnings of the command status, which stop no step.
	risks []string
	// held is true if the manager holds an operation for a cause that the plan does not know.
	held bool
	// checksUnread is true while a server joins, leaves or restarts: no health check is read then.
	checksUnread bool
	// showsServers is true if the control plane or the question has to do with changes in place.
	showsServers bool
	// rotation is the rotation that is requested or in progress, nil for none.
	rotation *model.Rotation
}
