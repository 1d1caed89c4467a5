package restores

import "time"

// Losses are the periods whose writes an operator has given up.
type Losses [][2]time.Time

// Add adds the period from a time until now.
func (l *Losses) Add(from time.Time) { *l = append(*l, [2]time.Time{from, time.Now()}) }

// Contain reports whether a write of a time may be lost.
func (l *Losses) Contain(at time.Time) bool {
	for _, period := range *l {
		if at.After(period[0]) && at.Before(period[1]) {
			return true
		}
	}
	return false
}
