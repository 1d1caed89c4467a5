package harness

import (
	"time"
	_ "time/tzdata" // the computer may have no database
)

const (
	// WindowZone is 5 hours and 45 minutes ahead of UTC, all year.
	WindowZone = "Asia/Kathmandu"
	// WindowRule is the rule that Drover reports while a rollout waits for a maintenance window.
	WindowRule = "wait_for_maintenance_window"
	// Week is the period of a weekly window.
	Week = 7 * 24 * time.Hour
)

// InWindowZone returns the start of the minute of a time.
func InWindowZone(t time.Time) time.Time {
	return t.Truncate(time.Minute).In(Must(time.LoadLocation(WindowZone)))
}

// WeeklyWindow returns the value of spec.rollout.windows.
func WeeklyWindow(opens time.Time, length string) []any {
	return []any{Fields{"days": []any{opens.Weekday().String()}, "start": opens.Format("15:04"), "length": length, "timeZone": WindowZone}}
}

// ClosedWindow returns a value of spec.rollout.windows that opens in half a week.
func ClosedWindow() []any { return WeeklyWindow(InWindowZone(time.Now().Add(Week/2)), "1h") }
