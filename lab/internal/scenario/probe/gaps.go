package probe

import (
	"sync"
	"time"
)

// worthShowing is the gap from which a client's silence is put on the timeline. The clients ask every half second.
const worthShowing = time.Second

// Figures is the outcome of one client.
type Figures struct {
	// Longest is the longest time between two answers, the silence that still lasts at the end included.
	Longest  time.Duration
	Answered int
	Failed   int
	// LastError is the text of the last failure, for reading only.
	LastError string
}

// Answers records when a client got answers, and finds the gaps between them.
type Answers struct {
	mu sync.Mutex
	// last is the time of the last answer, or of the start.
	last    time.Time
	figures Figures
	lap     time.Duration
}

// Got records an answer and returns the start of the gap before, and whether the gap is long enough to be shown.
func (a *Answers) Got(at time.Time) (since time.Time, show bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	since, a.last = a.last, at
	gap := at.Sub(since)
	a.figures.Longest, a.lap = max(a.figures.Longest, gap), max(a.lap, gap)
	a.figures.Answered++
	return since, gap >= worthShowing
}

// Lap returns the longest gap since the last call.
func (a *Answers) Lap(now time.Time) (longest time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	longest, a.lap = max(a.lap, now.Sub(a.last)), 0
	return longest
}

// Failed records a request without a usable answer.
func (a *Answers) Failed(err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.figures.Failed++
	a.figures.LastError = err.Error()
}

// Figures reads the outcome as of now.
func (a *Answers) Figures(now time.Time) Figures {
	a.mu.Lock()
	defer a.mu.Unlock()
	out := a.figures
	out.Longest = max(out.Longest, now.Sub(a.last))
	return out
}
