package schedule

import (
	"testing"
	"time"
)

func TestWhiteSpaceAroundASchedule(t *testing.T) {
	noon := time.Date(2026, 3, 9, 12, 0, 0, 0, time.UTC)
	for _, text := range []string{"@daily\n", " @every 12h ", " TZ=UTC 0 0 * * *"} {
		if got, err := Parse(text); err != nil || got.Next(noon).Sub(noon) != 12*time.Hour {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{" ", "TZ=UTC "} {
		if _, err := Parse(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func TestHourThatAZoneSkippedLongAgo(t *testing.T) {
	if _, err := Parse("TZ=Africa/Cairo 0 1 1 5 *"); err != nil {
		t.Error(err)
	}
}
