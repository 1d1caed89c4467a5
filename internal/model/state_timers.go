package model

import "time"

// StateTimers measures how long states have lasted, by Drover's own clock. The owner deletes the states that have ended.
// After a restart of Drover all durations begin with zero, which only delays decisions.
type StateTimers map[string]StateTimer

// StateTimer is the first and the last time that a state was seen.
type StateTimer struct{ First, Last time.Time }

// See records a state, and returns how long the state has lasted.
func (s StateTimers) See(state string, now time.Time) time.Duration {
	seen, known := s[state]
	if !known {
		seen.First = now
	}
	seen.Last = now
	s[state] = seen
	return now.Sub(seen.First)
}
