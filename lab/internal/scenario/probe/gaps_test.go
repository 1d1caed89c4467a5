package probe

import (
	"testing"
	"time"
)

func TestLapHasNoEarlierGap(t *testing.T) {
	at := func(seconds int64) time.Time { return time.Unix(seconds, 0) }
	a := &Answers{last: at(0)}
	a.Got(at(5))
	first := a.Lap(at(5))
	a.Got(at(7))
	if second, open := a.Lap(at(8)), a.Lap(at(10)); first != 5*time.Second || second != 2*time.Second || open != 3*time.Second {
		t.Errorf("laps of %s, %s and %s", first, second, open)
	}
}
