package wave

import (
	"maps"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// Everyone is the question for all control planes of earlier waves. No control plane has that name.
const Everyone = "*"

// Report is what a manager with a watch filter, a shard, publishes about a Member for the other shards. The times are by
// the clock of the writer, except those in Heard.
type Report struct {
	Shard string `json:"shard"`
	// Generation and Revision are those of the spec that the Report describes.
	Generation int64 `json:"generation"`
	Revision   int64 `json:"revision"`
	// Asks is the name of the Member from which the writer needs a new Report, Everyone, or empty.
	Asks string `json:"asks,omitzero"`

	// The following fields are those of the Watch and of its last Sample.
	Running       Settings  `json:"running,omitempty"`
	Waits         bool      `json:"waits,omitzero"`
	Rests         bool      `json:"rests,omitzero"`
	Complete      bool      `json:"complete,omitzero"`
	Watched       bool      `json:"watched,omitzero"`
	NeedsOperator bool      `json:"needsOperator,omitzero"`
	Health        Health    `json:"health,omitzero"`
	Detail        string    `json:"detail,omitzero"`
	LastRestart   string    `json:"lastRestart,omitzero"`
	Soaked        bool      `json:"soaked,omitzero"`
	MayLoop       bool      `json:"mayLoop,omitzero"`
	Loops         bool      `json:"loops,omitzero"`
	IsDown        bool      `json:"isDown,omitzero"`
	BlocksSince   time.Time `json:"blocksSince,omitzero"`

	Stamp
}

// Stamp is the part of a Report that changes without news.
type Stamp struct {
	At        time.Time `json:"at"`
	HealthyAt time.Time `json:"healthyAt,omitzero"`
	// Heard has the At of the last Report of each other shard. A reader finds a time of its own clock there, and knows
	// that this Report is younger.
	Heard map[string]time.Time `json:"heard,omitempty"`
}

// Report returns the Report about the last Sample.
func (m *Member) Report(shard string, heard map[string]time.Time) Report {
	w, last := &m.Watch, &m.Watch.Last
	r := Report{
		Shard: shard, Generation: m.Record.Generation, Revision: m.Record.Revision, Asks: m.Asks,
		Running: last.Running, Waits: last.Waits, Rests: last.Rests, Complete: last.Complete, Watched: last.Watched,
		NeedsOperator: last.NeedsOperator, Health: last.Health, Detail: last.Detail,
		Soaked: w.Soaked, MayLoop: w.MayLoop, Loops: w.Loops, IsDown: w.isDown(), BlocksSince: w.BlocksSince,
		Stamp: Stamp{At: last.At, HealthyAt: w.HealthyAt, Heard: heard},
	}
	if w.Loops {
		r.LastRestart = last.LastRestart
	}
	return r
}

// Offset turns the times of another shard into times of the reader. The zero value knows nothing.
type Offset struct {
	by time.Duration
	// isMeasured is true after a Report that has answered within model.FailureAfter.
	isMeasured bool
}

// See corrects the Offset with a new Report, which was written after the time that it has heard, and before now. Clocks
// that agree never contradict that, so their Offset stays zero.
func (o *Offset) See(r *Report, reader string, now time.Time) {
	o.by = min(o.by, now.Sub(r.At))
	if asked := r.Answers(reader, now); !asked.IsZero() {
		o.by = max(o.by, asked.Sub(r.At))
		o.isMeasured = o.isMeasured || now.Sub(asked) < model.FailureAfter
	}
}

// Answers returns a time of the reader after which the Report was written, zero if there is none. A time in the future
// is that of an earlier manager on another host.
func (r *Report) Answers(reader string, now time.Time) time.Time {
	if asked := r.Heard[reader]; !asked.After(now) {
		return asked
	}
	return time.Time{}
}

// SeeReport sets the Record and the Watch of a Member of another shard. answers is the result of Report.Answers.
func (m *Member) SeeReport(stored SettingsRecord, r *Report, answers time.Time, o Offset) {
	m.Record = stored.shifted(o)
	if !o.isMeasured { // nothing proves that the Member was created after a change
		m.Record.Created = time.Time{}
	}
	m.Asks = r.Asks
	m.Watch = Watch{
		Revision: r.Revision, Soaked: r.Soaked, MayLoop: r.MayLoop, Loops: r.Loops, BlocksSince: o.shift(r.BlocksSince),
		Last: Sample{
			At: o.shift(r.At), Running: r.Running, Waits: r.Waits, Rests: r.Rests, Complete: r.Complete, Watched: r.Watched,
			NeedsOperator: r.NeedsOperator, Health: r.Health, Detail: r.Detail, LastRestart: r.LastRestart,
		},
	}
	if r.IsDown {
		m.Watch.UnhealthySince = m.Watch.Last.At.Add(-model.FailureAfter)
	}
	// Health counts from the question, which is the earliest time at which the Report can have been written.
	if !answers.IsZero() && !r.HealthyAt.IsZero() {
		m.Watch.HealthyAt = answers.Add(-r.At.Sub(r.HealthyAt))
	}
}

// shift keeps the zero time, and the times that only order an earlierRecord.
func (o Offset) shift(t time.Time) time.Time {
	if !t.After(withdrawn) {
		return t
	}
	return t.Add(o.by)
}

func (r SettingsRecord) shifted(o Offset) SettingsRecord {
	if o.by == 0 {
		return r
	}
	shift := func(times ...*time.Time) {
		for _, t := range times {
			*t = o.shift(*t)
		}
	}
	shift(&r.Created, &r.ChangedAt, &r.SoakedAt, &r.GapAt, &r.Wait.Since)
	r.Fields = maps.Clone(r.Fields)
	for name, f := range r.Fields {
		shift(&f.Since, &f.RejectedAt, &f.RejectedFrom, &f.Cleared)
		r.Fields[name] = f
	}
	r.Wait.Stops = maps.Clone(r.Wait.Stops)
	for name, stop := range r.Wait.Stops {
		shift(&stop.At, &stop.From)
		r.Wait.Stops[name] = stop
	}
	return r
}
