package ui

import (
	"fmt"
	"testing"

	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/test/support/reporttest"
)

// The row of the page is that of status, which package inspect compares with explain and plan.
func TestThePageOfAHealthyClusterNeverAlarms(t *testing.T) {
	waits := 0
	reporttest.EachHealthyMoment(t, func(name string, p *reporttest.Plane) {
		for _, w := range waitsOf(fleet.Describe(nil, p.Object, p.Now).Waits) {
			waits++
			text := fmt.Sprint(w.Message, w.Blockers, w.Why, w.Next)
			if reporttest.Alarm.MatchString(text) || w.NeedsOperator || len(w.Options) > 0 {
				t.Errorf("%s: %+v", name, w)
			}
		}
	})
	if waits == 0 {
		t.Error("no wait is recorded")
	}
}
