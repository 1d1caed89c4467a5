package need

import "testing"

// Time leaves a test out of `go test -short`, because the test computes or waits for several seconds.
func Time(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("needs time")
	}
}
