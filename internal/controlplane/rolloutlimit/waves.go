package rolloutlimit

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/wave"
)

// messageInterval is the shortest time between two reconciles of a control plane that only renew the text of a wait.
// Hundreds of control planes may wait for the same blocker.
const messageInterval = 30 * time.Second

// lastingWaits are the rules whose message later waves repeat.
var lastingWaits = []string{plan.WaitForMaintenanceWindow, plan.HoldRollout}

// member is the part of an entry that only waves need.
type member struct {
	wave.Member
	standing wave.Standing
	// recorded is the generation that the Record and the Watch describe, and change identifies that spec.
	recorded int64
	change   string
	// admitted is the change for which the barrier has opened, empty for none.
	admitted string
	// hasNoCluster is true for a control plane that has no servers, and is never observed.
	hasNoCluster bool
	// told is the last result of Waves.
	told model.Waves
	// woken is when the queue last asked for an observation.
	woken time.Time
}

// Outcome is the result of a reconcile.
type Outcome struct {
	Observation model.Observation
	Decision    model.Decision
	// Problem is why the control plane needs an operator for a reason other than waves, empty if it does not.
	Problem string
}

// Record stores what later waves need to know about a reconcile, and updates the control plane in the scope. The result
// is the status of waves, nil without waves. After an error, later waves wait.
func (q *Queue) Record(ctx context.Context, c client.Client, s *scope.Scope, o Outcome) (*controlplanev1.WaveStatus, error) {
	cp := s.ControlPlane
	if q == nil || q.Soak == 0 || !q.covers(cp) {
		return nil, nil //nolint:nilnil // there are no waves
	}
	if !cp.DeletionTimestamp.IsZero() {
		return cp.Status.Wave, nil
	}
	m := q.memberOf(cp)
	seen := sighting(s, o)
	seen.At = q.Now()
	spec, change := recordedSettings(s, m.Record), ChangeOf(cp)
	if m.Record.Revision == 0 {
		m.Record = firstRecord(spec, seen.Running, cp.Generation, m.Record.HasGap)
	}
	m.See(spec, cp.Generation, seen, q.Soak)
	err := store(ctx, c, s, m.Record)

	q.mu.Lock()
	defer q.mu.Unlock()
	e := q.entry(cp)
	e.Member, e.recorded, e.change, e.hasNoCluster = m, cp.Generation, change, false
	q.changed = true
	if err != nil {
		e.recorded = 0
	}
	if e.admitted != change || seen.Complete {
		e.admitted = ""
	}
	return s.ControlPlane.Status.Wave, err
}

func sighting(s *scope.Scope, o Outcome) wave.Sighting {
	snap := &o.Observation
	running := runningSettings(s, snap.Machines, snap.Now)
	out := wave.Sighting{
		Running: running, Watched: snap.Watched, HealthyFor: snap.HealthyFor, NeedsOperator: o.Problem != "",
		HasBegun: IsTaken(s.ControlPlane), IsStep: isStep(s),
		Waits:    snap.ControlPlane.Place == model.PlaceQueued || snap.ControlPlane.Place == model.PlaceOffered,
		Complete: len(running) == 0 && snap.ControlPlane.Initialized && snap.Cluster.PendingVersion == "" && !IsTaken(s.ControlPlane),
	}
	hasProblem := func(m model.Machine) bool { return snap.IsUnhealthy(&m) || snap.Unreachable(&m) }
	why := plan.Unhealthy(*snap)
	switch {
	case snap.ControlPlane.Initialized && !snap.WorkloadObserved():
		out.Health = wave.Unreachable
	case !snap.Watched && (why == "" || !slices.ContainsFunc(snap.Machines, hasProblem)):
		out.Health = wave.NotChecked
	case why == "":
		out.Health, out.LastRestart = wave.Healthy, snap.LastRestart
	default:
		out.Health, out.Detail = wave.Unhealthy, why
	}
	switch {
	case o.Decision.Rule == plan.WaitForHealthChecks:
		out.Detail = why
	case o.Problem != "":
		out.Detail = o.Problem
	case out.Complete:
	case slices.Contains(lastingWaits, o.Decision.Rule) && len(o.Decision.Waits) > 0:
		out.Detail = o.Decision.Waits[0].Message
	default: // the steps of a rollout would change the waits of all later waves
		out.Detail = ""
	}
	return out
}

// isStep reports whether Cluster API takes the control plane to the version of its topology through this version.
func isStep(s *scope.Scope) bool {
	step, stepErr := version.Parse(s.ControlPlane.Spec.Version)
	goal, goalErr := version.Parse(s.Cluster.Spec.Topology.Version)
	return cmp.Or(stepErr, goalErr) == nil && step.Minor < goal.Minor
}

// Pause records that a control plane is paused. Drover writes nothing during a pause, so changes of the spec are only
// in memory until the pause ends.
func (q *Queue) Pause(s *scope.Scope) {
	cp := s.ControlPlane
	q.Note(cp, Idle)
	if q == nil || q.Soak == 0 {
		return
	}
	m := q.memberOf(cp)
	if m.Record.Revision > 0 {
		m.SeePaused(recordedSettings(s, m.Record), cp.Generation)
	}
	m.Paused = true
	q.mu.Lock()
	defer q.mu.Unlock()
	q.entry(cp).member = member{Member: m}
}

// NoteNoCluster records that no Cluster owns a control plane. Later waves do not wait for such a control plane.
func (q *Queue) NoteNoCluster(cp *controlplanev1.RKE2ControlPlane) {
	if q == nil {
		return
	}
	q.Note(cp, Idle)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.entry(cp).hasNoCluster = !scope.Initialized(cp)
}

// memberOf returns what is known about a control plane.
func (q *Queue) memberOf(cp *controlplanev1.RKE2ControlPlane) wave.Member {
	stored := storedRecord(cp)
	q.mu.Lock()
	defer q.mu.Unlock()
	m := q.entry(cp).Member
	// The memory is ahead after a pause, and after a write that has failed.
	if cmp.Or(cmp.Compare(m.Record.Revision, stored.Revision), cmp.Compare(m.Record.Generation, stored.Generation)) <= 0 {
		m.Record = stored
	}
	return m
}

// Watched reports whether the next observation of a control plane has to include its health checks.
func (q *Queue) Watched(cp *controlplanev1.RKE2ControlPlane) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.entry(cp).standing.Watched
}

// Waves returns the state of a control plane between the waves.
func (q *Queue) Waves(cp *controlplanev1.RKE2ControlPlane) model.Waves {
	if IsUnlimited(cp) {
		return model.Waves{}
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	e := q.entry(cp)
	e.told = q.wavesOf(e)
	return e.told
}

func (q *Queue) wavesOf(e *entry) model.Waves {
	describe := func(prefix string, h wave.Hold) model.WaveHold {
		if !h.Blocks() {
			return model.WaveHold{}
		}
		namespace, name, _ := strings.Cut(h.Blocker, "/")
		return model.WaveHold{ControlPlane: h.Blocker, Message: prefix + h.Text(q.Soak), Unblock: fmt.Sprintf(
			"%s; to continue without the control plane: kubectl annotate --overwrite -n %s rke2controlplane %s %s=%d",
			h.Remedy(), namespace, name, controlplanev1.PassWaveAnnotation, h.Revision)}
	}
	return model.Waves{
		WaitsFor:     describe("the rollout waits because ", e.standing.Hold),
		Stops:        describe("later waves are stopped because ", e.standing.Stops),
		WithoutLimit: q.Limit == 0,
	}
}

// judge asks the barrier about all control planes, and returns those whose last observation no longer matches.
func (q *Queue) judge(all []*controlplanev1.RKE2ControlPlane, free func(order int64) int, now time.Time) []client.ObjectKey {
	members := make([]wave.Member, len(all))
	for i, cp := range all {
		e := q.entry(cp)
		m := e.Member
		if m.Record.Revision == 0 {
			m.Record = storedRecord(cp)
		}
		m.Name, m.Wave, m.AskedAt = cp.Namespace+"/"+cp.Name, Order(cp), e.standing.AskedAt
		m.Current = e.recorded >= cp.Generation
		passed, err := strconv.ParseInt(cp.Annotations[controlplanev1.PassWaveAnnotation], 10, 64)
		m.Passed = e.hasNoCluster || (err == nil && passed == m.Record.Revision)
		m.Ready = IsTaken(cp) || (e.use == Waiting && free(m.Wave) > 0)
		members[i] = m
	}
	var outdated []client.ObjectKey
	for i, standing := range (wave.Barrier{Soak: q.Soak, Checks: wave.AllChecks()}).Judge(members, now) {
		if q.apply(all[i], standing, now) {
			outdated = append(outdated, client.ObjectKeyFromObject(all[i]))
		}
	}
	return outdated
}

// apply stores a Standing, and reports whether the control plane has to be observed.
func (q *Queue) apply(cp *controlplanev1.RKE2ControlPlane, standing wave.Standing, now time.Time) bool {
	e := q.entry(cp)
	isUrgent := standing.Watched && !e.standing.Watched
	e.standing = standing
	switch {
	case standing.Hold.Blocks():
		e.admitted, e.offered = "", time.Time{}
	case IsTaken(cp) && e.mayBegin(cp) && e.admitted != e.change:
		e.admitted, isUrgent = e.change, true
	}
	next, none := q.wavesOf(e), model.WaveHold{}
	stopsDiffer := next.Stops != e.told.Stops
	waitDiffers := e.use == Waiting && next.WaitsFor != e.told.WaitsFor
	isUrgent = isUrgent || (stopsDiffer && (next.Stops == none || e.told.Stops == none)) || (waitDiffers && e.told.WaitsFor == none)
	isDue := (stopsDiffer || waitDiffers) && now.Sub(e.woken) >= messageInterval
	if !isUrgent && !isDue {
		return false
	}
	e.woken, e.told = now, next
	return !e.Paused
}

// keepsPlace reports whether the place of a control plane is valid for a change. The place was taken for one change, and
// a further change passes the earlier waves first. Earlier releases of Drover have not recorded the change.
func (m *member) keepsPlace(cp *controlplanev1.RKE2ControlPlane, change string) bool {
	takenFor, isRecorded := cp.Annotations[controlplanev1.RolloutChangeAnnotation]
	return !isRecorded || takenFor == change || m.admitted == change || m.standing.IsFirst
}

// mayBegin reports whether the barrier is open for the current spec of a control plane.
func (m *member) mayBegin(cp *controlplanev1.RKE2ControlPlane) bool {
	return m.recorded == cp.Generation && m.Watch.Last.Waits && m.standing.Hold.Reason == wave.Open
}
