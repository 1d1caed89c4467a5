package need

import (
	"errors"
	"fmt"
	"os"
	"testing"
)

// leftOutVariable names a file in which `make test` collects the tests that -short has left out.
const leftOutVariable = "DROVER_TEST_LEFT_OUT"

// Time leaves a test out of `go test -short`, because the test computes or waits for several seconds.
func Time(t testing.TB) {
	t.Helper()
	if testing.Short() {
		leaveOut(t, "slow")
	}
}

func leaveOut(t testing.TB, why string) {
	t.Helper()
	if list := os.Getenv(leftOutVariable); list != "" {
		directory, err := os.Getwd()
		if err = errors.Join(err, appendLine(list, fmt.Sprintf("%s\t%s\t%s\n", directory, topName(t), why))); err != nil {
			t.Errorf("failed to list the skipped test: %v", err)
		}
	}
	t.Log("left out by -short:", why)
	t.SkipNow()
}
