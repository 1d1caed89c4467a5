package harness

import (
	"context"
	"errors"
	"io"
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitForGivesUpOnlyWithoutProgress(t *testing.T) {
	for name, tc := range map[string]struct {
		// look is what is seen after some time of waiting.
		look func(time.Duration) (done bool, state string, err error)
		ok   bool
	}{
		"slow but going on": {func(d time.Duration) (bool, string, error) {
			return d > 5*Patience, strconv.Itoa(int(d / (Patience / 2))), nil
		}, true},
		"nothing happens": {func(d time.Duration) (bool, string, error) { return d > 5*Patience, "not yet", nil }, false},
		"only the errors change": {func(d time.Duration) (bool, string, error) {
			if int(d.Seconds())%2 == 0 {
				return false, "not yet", nil
			}
			return d > 5*Patience, "", errors.New(d.String())
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, began := &Run{Out: io.Discard, Started: time.Now()}, time.Now()
				err := r.WaitFor(t.Context(), "it", func(context.Context) (bool, string, error) { return tc.look(time.Since(began)) })
				if (err == nil) != tc.ok {
					t.Errorf("after %s: %v", time.Since(began), err)
				}
			})
		})
	}
}
