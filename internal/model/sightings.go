package model

import "time"

// Sightings measures how long states have lasted, by Drover's own clock. The owner deletes the states that have ended.
// After a restart of Drover all durations begin with zero, which only delays decisions.
type Sightings map[string]Sighting

// Sighting is the first and the last time that a state was seen.
type Sighting struct{ First, Last time.Time }

// See records a state, and returns how long the state has lasted.
func (s Sightings) See(state string, now time.Time) time.Duration {
	seen, known := s[state]
	if !known {
		seen.First = now
	}
	seen.Last = now
	s[state] = seen
	return now.Sub(seen.First)
}
