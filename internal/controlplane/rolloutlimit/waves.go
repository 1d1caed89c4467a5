package rolloutlimit

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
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
	result wave.Result
	// recorded is the generation that Member.Record and Member.Watch describe, and change identifies that spec.
	recorded int64
	change   string
	// admitted is the change for which the barrier has opened, empty for none.
	admitted string
	// mustReport is true if another shard waits for a new report, and askedAt is when the queue last asked for one.
	mustReport bool
	askedAt    time.Time
	// harmless are generations after that of the Record that changed no setting.
	harmless []int64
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
	seen, change := sample(s, o), ChangeOf(cp)
	q.mu.Lock()
	seen.At = q.Now().UTC()
	e := q.sampled(cp, seen.At)
	spec := recordedSettings(s, &e.Record)
	if e.Record.Revision == 0 {
		e.Record = firstRecord(cp, spec, seen, e.Record.GapAt)
	}
	e.seeGeneration(cp.Generation, seen.At)
	e.See(spec, seen, q.Soak)
	if at, isCounted := q.namespaces[cp.Namespace]; isCounted && at.err == nil && desired.IsUnlimited(cp) { // never judged
		e.Record.Wait = q.inFleet(e.Record.Wait, at.fleet)
	}
	record := e.Record
	report, err := q.reportOf(cp, e)
	q.mu.Unlock()

	if err == nil {
		err = store(ctx, c, s, record)
	}
	if err == nil {
		err = storeReport(ctx, c, s, report)
	}

	q.mu.Lock()
	defer q.mu.Unlock()
	e.samples++
	e.recorded = cp.Generation
	e.change = change
	q.changed = true
	if err != nil {
		e.recorded = 0
		e.mustReport = true
	}
	if e.admitted != change || seen.Complete {
		e.admitted = ""
	}
	return s.ControlPlane.Status.Wave, err
}

func sample(s *scope.Scope, o Outcome) wave.Sample {
	observed := &o.Observation
	running := runningSettings(s, observed.Machines)
	runsSpec := len(running) == 0 && observed.ControlPlane.Initialized && observed.Cluster.PendingVersion == ""
	out := wave.Sample{
		Running: running, Watched: observed.Watched, HealthyFor: observed.HealthyFor, Restarts: observed.Restarts, LastRestart: observed.LastRestart,
		Rests: slices.Contains(lastingWaits, o.Decision.Rule), NeedsOperator: o.Problem != "" && o.Decision.Rule != plan.HoldRollout,
		HasChecks: len(s.ControlPlane.Spec.Rollout.HealthChecks) > 0, HasBegun: desired.HasSlot(s.ControlPlane), IsStep: isStep(s),
		Waits:    observed.ControlPlane.Slot == model.SlotQueued || observed.ControlPlane.Slot == model.SlotOffered,
		Complete: runsSpec && !desired.HasSlot(s.ControlPlane) && !observed.Workers.AreFollowing(),
	}
	if lagging := observed.LaggingGroups(); len(lagging) > 0 {
		out.WorkersLag = lagging[0].Wait.Message
	}
	hasProblem := slices.ContainsFunc(observed.Machines, func(m model.Machine) bool { return observed.IsUnhealthy(&m) || observed.Unreachable(&m).IsYes() })
	why := plan.Unhealthy(*observed)
	switch {
	case observed.ControlPlane.Initialized && !observed.WorkloadObserved():
		out.Health = wave.Unreachable
	case observed.Workers.AreDown:
		out.Health = wave.Unhealthy
		out.Detail = observed.Workers.Unavailable()
	case why == "" && lacksWorkers(observed):
		out.Health = wave.Progressing
	case !observed.Watched && (why == "" || !hasProblem):
		out.Health = wave.NotChecked
	case why == "":
		out.Health = wave.Healthy
	case len(observed.FailingChecks) > 0 && observed.OnlyRolloutsFail() && !hasProblem:
		out.Health = wave.Progressing
	default:
		out.Health = wave.Unhealthy
		out.Detail = why
	}
	switch {
	case o.Decision.Rule == plan.WaitForHealthChecks:
		out.Detail = why
	case o.Problem != "":
		out.Detail = o.Problem
	case out.Complete:
	case o.Decision.Rule == plan.UpgradeWorkersAfterServers:
		out.Detail = "its workers do not have the version yet"
	case out.Rests && len(o.Decision.Waits) > 0:
		out.Detail = o.Decision.Waits[0].Message
	default: // the steps of a rollout would change the waits of all later waves
		out.Detail = ""
	}
	return out
}

// lacksWorkers reports whether workers are not known to be available. If that lasts, the verdict needs an operator.
func lacksWorkers(s *model.Observation) bool {
	w := &s.Workers
	isUnavailable := w.Unavailable() != "" && !s.ControlPlane.NetworkOptional
	return isUnavailable || w.Unread != "" || len(w.WithoutNode) > 0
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
	q.mu.Lock()
	defer q.mu.Unlock()
	now := q.Now().UTC()
	e := q.sampled(cp, now)
	if e.Record.Revision > 0 {
		e.seeGeneration(cp.Generation, now)
		e.SeePaused(recordedSettings(s, &e.Record), now)
	}
	e.Paused = true
	q.changed = true
	e.member = member{Member: e.Member, harmless: e.harmless}
}

// sampled returns the entry of a control plane, whose member a reconcile is about to change.
func (q *Queue) sampled(cp *controlplanev1.RKE2ControlPlane, now time.Time) *entry {
	e := q.entry(cp)
	e.samples++
	e.load(cp, now)
	return e
}

// load reads the Record, once. Only this manager writes Records, so the memory is never behind.
func (e *entry) load(cp *controlplanev1.RKE2ControlPlane, now time.Time) {
	if e.Record.Revision == 0 {
		e.Record = storedRecord(cp, now)
	}
	e.identify(cp)
}

// identify sets what the Member takes from the object.
func (e *entry) identify(cp *controlplanev1.RKE2ControlPlane) {
	revision := strconv.FormatInt(e.Record.Revision, 10)
	e.Name = cp.Namespace + "/" + cp.Name
	e.Wave = desired.Order(cp)
	e.Passed = cp.Annotations[controlplanev1.PassWaveAnnotation] == revision
	e.PassesStops = cp.Annotations[controlplanev1.PassStopAnnotation] == revision
}

// Watched reports whether the next observation of a control plane has to include its health checks.
func (q *Queue) Watched(cp *controlplanev1.RKE2ControlPlane) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.entry(cp).result.Watched
}

// Waves returns the state of a control plane in its fleet.
func (q *Queue) Waves(cp *controlplanev1.RKE2ControlPlane) model.Waves {
	if desired.IsUnlimited(cp) {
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
		whom, key, revision := h.Blocker, controlplanev1.PassWaveAnnotation, h.Revision
		if h.IsGone {
			whom = e.Name
			key = controlplanev1.PassStopAnnotation
			revision = e.Record.Revision
		}
		namespace, name, _ := strings.Cut(whom, "/")
		unnamed := fmt.Sprint("wave ", h.Wave)
		if q.FleetOf != nil {
			unnamed = "outside of the fleet"
		}
		return model.WaveHold{
			ControlPlane: cmp.Or(h.Blocker, unnamed), Message: prefix + h.Text(q.barrier()),
			Unblock: fmt.Sprintf("%s; to continue without the control plane: kubectl annotate --overwrite -n %s rke2controlplane %s %s=%d",
				h.Remedy(), namespace, name, key, revision),
		}
	}
	waitsFor := describe("the rollout waits because ", e.result.Hold)
	waitsFor.NeedsOperator = e.result.NeedsOperator
	waitsFor.IsStopped = e.result.Hold.Reason >= wave.Failing || e.result.NeedsOperator || e.result.Hold.IsOverdue
	return model.Waves{
		WaitsFor: waitsFor, Stops: describe("later waves are stopped because ", e.result.Stops), WithoutLimit: q.Limit == 0,
		Fleet: e.fleet, Excluded: e.excluded,
	}
}

func (q *Queue) barrier() wave.Barrier {
	return wave.Barrier{Soak: q.Soak, HasFleets: q.FleetOf != nil}
}

// judge asks the barrier about a fleet, and returns the control planes whose last observation no longer matches.
func (q *Queue) judge(c *census, now time.Time) []client.ObjectKey {
	members, planes := make([]wave.Member, 0, len(c.all)), make([]*listed, 0, len(c.all))
	q.each(c.all, func(l *listed) {
		cp, e := l.cp, l.e
		l.judged = e.samples
		if q.covers(cp) {
			e.load(cp, now.UTC())
			e.Current = e.recorded >= cp.Generation
			e.Ready = desired.HasSlot(cp) || (e.use == Waiting && c.free(e.Wave) > 0)
		} else {
			c.shards[e.shard].see(cp, e, now)
		}
		if isUnborn := e.Record.Revision == 0 && !scope.Initialized(cp); !e.hasNoCluster && !isUnborn {
			m := e.Member // its maps are never changed
			m.Record.Wait = q.inFleet(m.Record.Wait, c.name)
			members = append(members, m)
			planes = append(planes, l)
		}
	})
	var outdated []client.ObjectKey
	for i, result := range q.barrier().Judge(members, now.UTC()) {
		if q.accept(c, planes[i], result, now) {
			outdated = append(outdated, client.ObjectKeyFromObject(planes[i].cp))
		}
	}
	return outdated
}

// accept takes the Result for one control plane, and reports whether its last observation no longer matches.
func (q *Queue) accept(c *census, l *listed, result wave.Result, now time.Time) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.covers(l.cp) {
		l.e.result = result
		return false
	}
	if !l.isJudged() {
		if result.Hold.Blocks() {
			l.e.withdraw()
		}
		return false
	}
	// Other shards see from the status that a control plane has entered the queue, and need the quiet time for that.
	enters := len(c.shards) > 0 && l.e.result.Hold.Blocks() && !result.Hold.Blocks()
	if enters {
		l.e.since = now
	}
	return q.apply(l, result, now) || enters
}

// apply stores a Result, and reports whether the control plane has to be observed.
func (q *Queue) apply(l *listed, result wave.Result, now time.Time) bool {
	cp, e := l.cp, l.e
	isUrgent := (result.Watched && !e.result.Watched) || !reflect.DeepEqual(result.Wait, e.Record.Wait)
	e.result = result
	e.Record.Wait = result.Wait
	e.IsLater = !result.IsFirst
	e.IsLast = result.IsLast
	switch {
	case result.Hold.Blocks():
		e.admitted = ""
		e.offered = time.Time{}
	case desired.HasSlot(cp) && e.mayBegin(cp) && e.admitted != e.change:
		e.admitted = e.change
		isUrgent = true
	}
	next, none := q.wavesOf(e), model.WaveHold{}
	stopsDiffer := next.Stops != e.told.Stops
	waitDiffers := e.use == Waiting && next.WaitsFor != e.told.WaitsFor
	stopBeginsOrEnds := stopsDiffer && (next.Stops == none || e.told.Stops == none)
	waitBegins := waitDiffers && e.told.WaitsFor == none
	isUrgent = isUrgent || stopBeginsOrEnds || waitBegins
	isUrgent = isUrgent || next.WaitsFor.NeedsOperator != e.told.WaitsFor.NeedsOperator
	isDue := (stopsDiffer || waitDiffers) && now.Sub(e.woken) >= messageInterval
	if !isUrgent && !isDue {
		return false
	}
	e.woken = now
	e.told = next
	return !e.Paused
}

// keepsSlot reports whether the slot of a control plane is valid for a change. The slot was taken for one change, and
// a further change passes the earlier waves first. Earlier releases of Drover have not recorded the change.
func (m *member) keepsSlot(cp *controlplanev1.RKE2ControlPlane, change string) bool {
	takenFor, isRecorded := cp.Annotations[controlplanev1.RolloutChangeAnnotation]
	if !isRecorded || takenFor == change {
		return true
	}
	return m.admitted == change || m.result.IsFirst
}

// mayBegin reports whether the barrier is open for the current spec of a control plane.
func (m *member) mayBegin(cp *controlplanev1.RKE2ControlPlane) bool {
	return m.recorded == cp.Generation && m.Watch.Last.Waits && m.result.Hold.Reason == wave.Open
}
