package report

import (
	"maps"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// MemberHealth contains the number of etcd members by state. Each member counts
// in exactly one state.
type MemberHealth struct {
	// Known is false if etcd's member list could not be read. All other fields are
	// zero then.
	Known bool
	// Healthy and Unhealthy are voters. Unreachable voters have an unknown state.
	// Joining members are learners, or have not started yet.
	Healthy, Unhealthy, Unreachable, Joining int
	// FailureTolerance is Quorum.Tolerance.
	FailureTolerance int
}

// HealthOf returns the member health of an Observation.
func HealthOf(s model.Observation) MemberHealth {
	if !s.Etcd.Members.Known {
		return MemberHealth{}
	}
	out := MemberHealth{Known: true}
	for _, m := range s.Etcd.Members.Value {
		switch _, sure := m.UnhealthyReason(); {
		case m.Learner || !m.Started():
			out.Joining++
		case m.Healthy():
			out.Healthy++
		case sure:
			out.Unhealthy++
		default:
			out.Unreachable++
		}
	}
	out.FailureTolerance = quorum.StateOf(s).Tolerance
	return out
}

// Quorum is the state of etcd's quorum, with the alarms of all members.
type Quorum struct {
	quorum.State
	Alarms []string
}

// QuorumOf returns the Quorum of an Observation.
func QuorumOf(s model.Observation) Quorum { return Quorum{quorum.StateOf(s), quorum.Alarms(s)} }

// PhaseStart is the current phase of a Machine's deletion and when the phase
// began.
type PhaseStart struct {
	Phase model.Phase
	Since time.Time
}

// PhaseStarts returns the current phase of each Machine that is being deleted,
// by UID. The Machine controller records the start of some phases. Other phases
// start at the first observation, which requires the result of the previous
// call.
func PhaseStarts(before map[string]PhaseStart, s model.Observation) map[string]PhaseStart {
	out := map[string]PhaseStart{}
	for _, m := range s.Machines {
		if !m.Deleting || m.Phase == model.PhaseNone || m.Phase == model.PhaseNotDeleting {
			continue
		}
		start := PhaseStart{Phase: m.Phase, Since: s.Now}
		switch was, ok := before[m.UID]; {
		case hasRecordedStart(m.Phase) && !m.PhaseSince.IsZero():
			start.Since = m.PhaseSince
		case ok && was.Phase == m.Phase:
			start.Since = was.Since
		}
		out[m.UID] = start
	}
	return out
}

// hasRecordedStart reports whether the Machine controller records when a phase
// began (status.deletion of the Machine).
func hasRecordedStart(p model.Phase) bool {
	switch p {
	case model.PhaseWaitingForPreDrain, model.PhaseDraining, model.PhaseWaitingForVolumes, model.PhaseWaitingForPreTerm:
		return true
	default:
		return false
	}
}

// PhaseDuration is a completed phase of a Machine's deletion and how long the
// phase took.
type PhaseDuration struct {
	Phase model.Phase
	Took  time.Duration
}

// PhaseDurations returns the phases that were completed between two
// observations, sorted by UID. A phase ends when the next phase begins or when
// the Machine is gone.
func PhaseDurations(before, now map[string]PhaseStart, at time.Time) []PhaseDuration {
	var out []PhaseDuration
	for _, uid := range slices.Sorted(maps.Keys(before)) {
		was, next := before[uid], now[uid]
		if next.Phase == was.Phase {
			continue
		}
		until := at
		if !next.Since.IsZero() {
			until = next.Since
		}
		out = append(out, PhaseDuration{Phase: was.Phase, Took: max(0, until.Sub(was.Since))})
	}
	return out
}
