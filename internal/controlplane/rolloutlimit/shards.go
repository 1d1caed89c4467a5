package rolloutlimit

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/wave"
)

// shard is what a fleet knows about a manager with another watch filter. No fleet learns about the shards of another.
type shard struct {
	offset wave.Offset
	// heard is the At of its last Report, and heardAt is when the queue saw that Report.
	heard, heardAt time.Time
	// hasMissedTurn is true from a slot that the shard has not taken until its next sign of life.
	hasMissedTurn bool
}

// other is the part of an entry that only a control plane of another shard needs.
type other struct {
	// status is the source of record and report, and isRead is false before the first one.
	status controlplanev1.WaveStatus
	isRead bool
	record wave.SettingsRecord
	report wave.Report
	// isNew is true until the question of the report has been passed on, and answers is the result of Report.Answers.
	isNew   bool
	answers time.Time
	// askedSince is since when a question has had no answer, and turnSince since when a slot has been left to the control plane.
	askedSince, turnSince time.Time
	hasSlot               bool
}

func (q *Queue) covers(cp *controlplanev1.RKE2ControlPlane) bool {
	return q.WatchFilter == "" || cp.Labels[clusterv1.WatchLabel] == q.WatchFilter
}

// hasNoManager reports whether a control plane is in no shard, and was in no wave before it lost its label.
func (q *Queue) hasNoManager(cp *controlplanev1.RKE2ControlPlane) bool {
	return q.WatchFilter != "" && cp.Labels[clusterv1.WatchLabel] == "" && cp.Status.Wave == nil
}

// shardOf returns the shard of a control plane of another manager. before is the last census of the fleet, nil for none.
func (c *census) shardOf(cp *controlplanev1.RKE2ControlPlane, before *census) *shard {
	name := cp.Labels[clusterv1.WatchLabel]
	if c.shards[name] == nil && before != nil {
		c.shards[name] = before.shards[name]
	}
	if c.shards[name] == nil {
		c.shards[name] = &shard{}
	}
	return c.shards[name]
}

// follow updates the entry of a control plane of another shard from its status, as the reconciles do for the own ones.
func (q *Queue) follow(l *listed, s *shard, isPaused bool, now time.Time) {
	cp, e := l.cp, l.e
	e.Paused = isPaused
	e.generation = cp.Status.ObservedGeneration
	if isPaused {
		e.generation = cp.Generation
	}
	use := Idle
	if !isPaused && e.generation >= cp.Generation && slices.ContainsFunc(cp.Status.Waits, isForSlot) {
		use = Waiting
	}
	enters, takes := use == Waiting && e.use != Waiting, desired.HasSlot(cp) && !e.other.hasSlot
	if enters {
		e.since = now
	}
	if use != Waiting {
		e.other.turnSince = time.Time{}
	}
	s.hasMissedTurn = s.hasMissedTurn && !enters && !takes
	e.use = use
	e.other.hasSlot = desired.HasSlot(cp)
	if q.Soak > 0 {
		q.readReport(l, s, now.UTC())
	}
}

// isForSlot reports whether a wait lacks only a slot.
func isForSlot(w controlplanev1.Wait) bool {
	return w.Rule == plan.WaitForRolloutSlot && len(w.Blockers) > 0 && w.Blockers[0].Kind == model.BlockerFlag
}

// await leaves a slot to a control plane of the shard. A shard that is down must not keep the slot from all others.
func (s *shard) await(o *other, now time.Time) {
	o.turnSince = cmp.Or(o.turnSince, now)
	s.hasMissedTurn = s.hasMissedTurn || now.Sub(o.turnSince) >= patience
}

// readReport parses status.wave if it has changed. A report that can't be read, or is of another shard, counts as none.
func (q *Queue) readReport(l *listed, s *shard, now time.Time) {
	cp, e := l.cp, l.e
	status := ptr.Deref(cp.Status.Wave, controlplanev1.WaveStatus{})
	o := &e.other
	if !o.isRead || status.Record != o.status.Record {
		o.record = storedRecord(cp, now)
	}
	isNew := status.Report != o.status.Report
	o.status = status
	o.isRead = true
	if !isNew {
		return
	}
	var r wave.Report
	if json.Unmarshal([]byte(status.Report), &r) != nil || r.Shard != e.shard {
		o.report = wave.Report{}
		return
	}
	o.report = r
	o.isNew = true
	o.answers = r.Answers(q.WatchFilter, now)
	s.offset.See(&r, q.WatchFilter, now)
	if !s.heardAt.Equal(now) || r.At.After(s.heard) {
		s.heard = r.At
		s.heardAt = now
	}
}

// see sets the Member of a control plane of another shard.
func (s *shard) see(cp *controlplanev1.RKE2ControlPlane, e *entry, now time.Time) {
	o := &e.other
	e.SeeReport(o.record, &o.report, o.answers, s.offset)
	e.identify(cp)
	e.Shard = cmp.Or(e.shard, `""`)
	e.Current = o.report.Generation == cp.Generation && o.report.Revision == o.record.Revision
	// A pass ends with the next change, which a shard that is down does not record.
	e.Passed = e.Passed && (o.record.Revision == 0 || o.record.Generation == cp.Generation)
	if e.Paused || !o.answers.Before(o.askedSince) {
		o.askedSince = time.Time{}
	}
	e.IsSilent = !o.askedSince.IsZero() && now.Sub(o.askedSince) >= model.FailureAfter
}
