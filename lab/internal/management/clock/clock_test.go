package clock

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/test/support/need"
)

// printVariable makes this test program print its clock and end.
const printVariable = "LAB_TEST_PRINT_CLOCK"

func TestMain(m *testing.M) {
	if os.Getenv(printVariable) != "" {
		began := time.Now()
		time.Sleep(10 * time.Millisecond)
		fmt.Println(began.Round(0).Format(time.RFC3339Nano), time.Since(began))
		os.Exit(0)
	}
	os.Exit(m.Run())
}

func TestStart(t *testing.T) {
	need.Capability(t, runtime.GOARCH == "amd64", "an amd64 processor")
	for _, ahead := range []time.Duration{3 * time.Minute, -3 * time.Minute, 0} {
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), printVariable+"=1")
		var out strings.Builder
		cmd.Stdout, cmd.Stderr = &out, &out
		before := time.Now()
		if err := Start(cmd, ahead, (*exec.Cmd).Start); err != nil {
			t.Fatal(err)
		}
		if err := cmd.Wait(); err != nil {
			t.Fatalf("%v: %s", err, out.String())
		}
		after := time.Now()
		clock, passed, _ := strings.Cut(strings.TrimSpace(out.String()), " ")
		read, err := time.Parse(time.RFC3339Nano, clock)
		if err != nil {
			t.Fatalf("%v: %s", err, out.String())
		}
		if read.Before(before.Add(ahead).Round(0)) || read.After(after.Add(ahead).Round(0)) {
			t.Errorf("ahead %s: its clock showed %s, between %s and %s here", ahead, read, before, after)
		}
		if d, err := time.ParseDuration(passed); err != nil || d < 10*time.Millisecond || d > after.Sub(before) {
			t.Errorf("ahead %s: 10 ms took %s (%v)", ahead, passed, err)
		}
	}
}

func TestStartPassesOnThatAProgramDoesNotStart(t *testing.T) {
	if err := Start(exec.Command("/does/not/exist"), time.Minute, (*exec.Cmd).Start); err == nil {
		t.Error("no error")
	}
}
