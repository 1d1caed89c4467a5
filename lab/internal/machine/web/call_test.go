package web

import (
	"testing"
	"time"
)

func TestLongestGap(t *testing.T) {
	// Each letter is the call of one second: answered or failed.
	for calls, want := range map[string]time.Duration{"": 0, "a": 0, "aaa": 1, "afafffa": 4, "ffa": 2, "aafff": 3} {
		var results []Result
		for i, letter := range calls {
			results = append(results, Result{Ended: time.Unix(int64(i), 0)})
			if letter == 'f' {
				results[i].Failure = "refused"
			}
		}
		if got := LongestGap(results); got != want*time.Second {
			t.Errorf("%q has a gap of %s, not of %d seconds", calls, got, want)
		}
	}
}
