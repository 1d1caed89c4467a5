// Package forecast lists the steps that a change to a control plane would take
// if nothing failed.
package forecast

import (
	"errors"
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
)

// Forecast is what happens to a control plane from now on, without failures and
// without further changes by users.
type Forecast struct {
	// Servers are the current servers that are changed, replaced or removed.
	Servers []Server `json:"servers,omitzero"`
	// Events are all steps, in order.
	Events []Event `json:"events"`
	// Totals are the numbers of the Forecast.
	Totals Totals `json:"totals"`
	// Settled is true when the control plane matches the spec in the end. Gone
	// is true when the control plane is deleted in the end.
	Settled bool `json:"settled"`
	Gone    bool `json:"gone,omitzero"`
	// Unmodelled is true if the model does not know the effect of the last Event, so that no further steps are known.
	Unmodelled bool `json:"-"`
	// Waits are the waits at the end that need an operator or another
	// controller.
	Waits []model.Wait `json:"waits,omitzero"`
	// Confirmation is the wait for the user to confirm a restore or the outage of a rotation, nil if no
	// confirmation is missing. The Events assume that the user confirms.
	Confirmation *model.Wait `json:"consent,omitzero"`
	// ClosedWindow is the maintenance window that the rollout waits for, nil for none. The Events assume that this window
	// stays open.
	ClosedWindow *model.ClosedWindow `json:"closedWindow,omitzero"`
	// FailingChecks are the health checks that do not hold now. The Events assume that all checks hold.
	FailingChecks []model.FailingCheck `json:"failingChecks,omitzero"`
	// EarlierWave is why the rollout waits for an earlier wave, empty if it does not. The Events assume that the wait ends.
	EarlierWave string `json:"earlierWave,omitzero"`
}

// Event is one step of a Forecast.
type Event struct {
	// Server is the Machine. New Machines are called new-1, new-2 and so on.
	// Empty for the control plane itself.
	Server string `json:"server,omitzero"`
	// By is the actor of the step.
	By Actor `json:"by"`
	// Text is the step as a phrase without a full stop.
	Text string `json:"text"`
	// Rule is the rule of the planner, empty for steps that are not Drover's.
	Rule string `json:"rule,omitzero"`

	// drains is true for the steps of a drain before a restart.
	drains bool
}

// Totals are the numbers of a Forecast.
type Totals struct {
	Created  int `json:"created"`
	Deleted  int `json:"deleted"`
	Replaced int `json:"replaced"`
	// ChangedInPlace is the number of servers that get a change without a replacement.
	ChangedInPlace int `json:"changedInPlace,omitzero"`
	// Rebooted is the number of servers whose hosts reboot, and WorkersRebooted that of the workers which follow.
	Rebooted        int `json:"rebooted,omitzero"`
	WorkersRebooted int `json:"workersRebooted,omitzero"`
	// RotationRestarts is the number of restarts of servers for a rotation.
	RotationRestarts int `json:"rotationRestarts,omitzero"`
	// RemovedByRKE2 is the number of members that RKE2 is asked to remove,
	// RemovedByCall the number of members that are removed through another
	// voter.
	RemovedByRKE2 int `json:"removedByRKE2"`
	RemovedByCall int `json:"removedByCall"`
	LeaderMoves   int `json:"leaderMoves"`
}

// Errors of a Forecast.
var (
	// ErrMembersUnknown is returned when etcd's member list could not be read.
	ErrMembersUnknown = errors.New("there is nothing to forecast from")
	// ErrEndless is returned when the control plane never settles.
	ErrEndless = errors.New("nothing settles")
)

// Make returns the Forecast for an Observation: the planner and a model of the
// environment without failures act alternately.
func Make(s model.Observation) (*Forecast, error) {
	f, err := newForecaster(s)
	if err != nil {
		return nil, err
	}
	if err := f.run(); err != nil {
		return nil, err
	}
	f.out.Totals.Replaced = min(f.out.Totals.Created, f.out.Totals.Deleted)
	f.out.Servers = f.servers()
	return &f.out, nil
}

// run begins with the decision about the Observation itself, so that a Forecast can't pass what stops the manager. Only
// a confirmation and an earlier wave are assumed.
func (f *forecaster) run() error {
	d := plan.Decide(f.assumed())
	f.noteConfirmation(d)
	switch isAssumed := f.out.Confirmation != nil || d.Rule == plan.WaitForRolloutSlot; {
	case needsOperator(d) && !isAssumed:
		f.out.Waits = d.Waits
		return nil
	case !d.Settled() && slices.ContainsFunc(f.first.Etcd.Members.Value, f.first.IsUnmanaged):
		// The model takes a member without a Machine for the remains of a deleted server.
		if d.Action != nil {
			f.record(Event{By: ByDrover, Text: d.Action.Describe(), Rule: d.Rule})
		}
		f.out.Unmodelled = true
		return nil
	case d.Action == nil && !d.Settled():
		// The wait may be for time, or for a fact that the model assumes.
	case !f.follow(d):
		return nil
	}
	seen := map[environment.World]bool{}
	for limit := 100 * (1 + len(f.first.Machines) + f.first.ControlPlane.Replicas); limit > 0 && !seen[f.world]; limit-- {
		seen[f.world] = true
		before := f.world
		d = plan.Decide(f.look())
		if !f.follow(d) {
			return nil
		}
		if d.Action != nil && f.world == before {
			f.out.Events = slices.Compact(f.out.Events)
			f.out.Unmodelled = true
			return nil
		}
	}
	return fmt.Errorf("%w after %d steps", ErrEndless, len(f.out.Events))
}

// follow takes the step after a decision. The result is false at the end of the Forecast.
func (f *forecaster) follow(d model.Decision) bool {
	f.noteConfirmation(d)
	_, isGone := d.Action.(model.FinishDeletion)
	switch w, resumes := f.resumesPreviousRestore(d); {
	case d.Settled():
		f.out.Waits = f.waitsForWorkers()
		f.out.Settled = f.out.Waits == nil
	case isGone:
		f.out.Gone = true
	case resumes:
		f.out.Waits = []model.Wait{w}
	case f.drover(d), f.surroundings(d):
		return true
	case d.Action != nil:
		f.out.Unmodelled = true
	default:
		f.out.Waits = d.Waits
	}
	if d.Action != nil {
		f.record(Event{By: ByDrover, Text: d.Action.Describe(), Rule: d.Rule})
	}
	return false
}

func needsOperator(d model.Decision) bool {
	return d.Action == nil && len(d.Waits) > 0 && d.Waits[0].NeedsOperator
}

// waitsForWorkers returns what keeps the workers from following the servers until an operator acts, such as a hold.
func (f *forecaster) waitsForWorkers() []model.Wait {
	s := f.look()
	s.Workers, s.WorkerRestarts = f.first.Workers, f.first.WorkerRestarts
	if d := plan.Decide(s); needsOperator(d) {
		return d.Waits
	}
	return nil
}

// Steps that happen only if no other step is possible, steps that happen only if Drover asks
// for them, and steps that never happen without a failure.
var (
	lastResort    = []environment.Kind{environment.NodeTurnsUnknown, environment.UnreachableTimeout, environment.StaticPodsStop, environment.RemovalTimeout, environment.UnmatchedTimeout}
	confirmations = []environment.Kind{environment.UserAcceptsOtherCluster, environment.UserAcceptsLoss}
	unexpected    = []environment.Kind{
		environment.NodeFound, environment.JoinTimeout, environment.StalledLearnerEvicted, environment.HealthCheckMarks, environment.HealthCheckUnmarks,
		environment.ChangeTimeout, environment.HostConfirmsLater, environment.UserRetries, environment.UserRepairsHost, environment.UserDeletesStuck,
		environment.CallBreaksOff, environment.CallEndsUnseen, environment.UserRestartsServer, environment.UserRepairsWorker, environment.UserRestoresKeys,
		environment.UserDeletesCalled, environment.UserDeletesInherited, environment.PauseEnds, environment.MachineUnpaused,
	}
)

// schedule contains the steps that open a maintenance window or free a rollout slot. Each happens only while its rule waits.
var schedule = map[environment.Kind]string{environment.WindowOpens: plan.WaitForMaintenanceWindow, environment.SlotBecomesFree: plan.WaitForRolloutSlot}

// drover carries out the action of a decision. The result is false when there
// is no action, or when the action changes nothing.
func (f *forecaster) drover(d model.Decision) bool {
	d.Action = f.oneServer(d.Action)
	order := environment.InstructionOf(d.Action)
	if order.Verb == environment.Nothing {
		return false
	}
	on, to := order.Indices(&f.names)
	e := Event{By: ByDrover, Text: d.Action.Describe(), Rule: d.Rule, drains: order.Verb == environment.DrainNode}
	if on >= 0 {
		e.Server = f.names.Machine[on]
	}
	if f.external && order.Verb == environment.ReleasePreTerminate {
		f.world.Servers[on].Member = environment.NoMember
	}
	if order.Verb == environment.RestartWorker {
		e.Text = f.describeWorkers()
	}
	rotates := on >= 0 && f.world.Servers[on].RestartDue
	if done, _ := f.Act(&f.world, order.Choice, on, to); !done {
		return false
	}
	if created, ok := d.Action.(model.CreateMachine); ok {
		e.Server = f.name(created.FailureDomain)
		e.Text += ": " + e.Server
	}
	if on >= 0 {
		f.remember(d.Action, on, rotates)
	}
	f.sum(order.Verb)
	f.record(e)
	f.forget()
	return true
}

// oneServer returns the first write of an action on all Machines, because a forecast lists each server.
func (f *forecaster) oneServer(a model.Action) model.Action {
	deletion, deletes := a.(model.DeleteMachine)
	if !deletes || !deletion.All {
		return a
	}
	if s := f.world.Servers[slices.Index(f.names.Machine[:], deletion.Machine)]; s.PreDrainHook || s.PreTerminateHook {
		return model.DropHooks{Machine: deletion.Machine}
	}
	deletion.All = false
	return deletion
}

func (f *forecaster) sum(v environment.Verb) {
	t := &f.out.Totals
	switch v {
	case environment.Create:
		t.Created++
	case environment.Delete:
		t.Deleted++
	case environment.RequestRemoval:
		t.RemovedByRKE2++
	case environment.RemoveMember:
		t.RemovedByCall++
	case environment.MoveLeader:
		t.LeaderMoves++
	default:
	}
}

// surroundings carries out the next step of the environment. The result is
// false when there is none.
func (f *forecaster) surroundings(d model.Decision) bool {
	steps := slices.DeleteFunc(f.Steps(nil, &f.world), func(st environment.Step) bool {
		if st.Kind == environment.UserAcceptsOutage {
			_, asked := outageWait(d)
			return !asked
		}
		if rule, bringsWindowOrSlot := schedule[st.Kind]; bringsWindowOrSlot {
			return d.Rule != rule
		}
		confirmsUnasked := slices.Contains(confirmations, st.Kind) && d.Rule != plan.AcceptLossBeforeRestore
		return !st.Progress() || slices.Contains(unexpected, st.Kind) || confirmsUnasked
	})
	if len(steps) == 0 {
		return false
	}
	st := steps[0]
	if i := slices.IndexFunc(steps, func(st environment.Step) bool {
		return !slices.Contains(lastResort, st.Kind) && !slices.Contains(confirmations, st.Kind)
	}); i >= 0 {
		st = steps[i]
	}
	e := Event{By: actorOf(st.Kind), Text: st.Text(&f.names.Machine), drains: st.Kind == environment.PodsEvicted}
	if st.Server >= 0 {
		e.Server = f.names.Machine[st.Server]
	}
	if st.Kind == environment.WindowOpens {
		f.out.ClosedWindow = f.first.ControlPlane.ClosedWindow
		e.Text += " on " + f.out.ClosedWindow.Opening
	}
	f.world.Apply(st)
	reelected := st.Kind == environment.LeaderElected && len(f.first.Machines) == 1 && f.world.Servers[st.Server].Record != environment.NoRecord
	if !reelected && (!f.external || !slices.Contains(membership, st.Kind)) {
		f.record(e)
	}
	f.forget()
	return true
}

// membership are the steps that exist only with etcd members.
var membership = []environment.Kind{environment.BecomesLearner, environment.MemberStarts, environment.MemberPromoted, environment.LeaderElected}

func (f *forecaster) record(e Event) { f.out.Events = append(f.out.Events, e) }
