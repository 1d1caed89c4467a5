package machine

import (
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/drover-project/drover/lab/internal/machine/guest"
	"github.com/drover-project/drover/lab/internal/machine/sandbox"
	"github.com/drover-project/drover/lab/internal/ownrelease"
)

// insideVariable marks the run of the tests that happens inside a sandbox.
const insideVariable = "LAB_TEST_INSIDE"

// TestMain runs the tests inside a sandbox, and afterwards makes sure that the
// sandbox left nothing behind. The test binary also stands in for the lab
// binary: it answers to the applets' names.
func TestMain(m *testing.M) {
	if applet, args := appletOf(os.Args); applet != nil {
		os.Exit(applet(args))
	}
	if os.Getenv(insideVariable) != "" {
		code := m.Run()
		if testDir != "" {
			_ = os.RemoveAll(testDir)
		}
		os.Exit(code)
	}
	os.Exit(runInSandbox())
}

func appletOf(argv []string) (applet func([]string) int, args []string) {
	names := map[string]func([]string) int{"rke2": stubRKE2, siteStub: serveSite}
	maps.Copy(names, guest.Applets)
	maps.Copy(names, sandbox.Applets)
	if applet, ok := names[filepath.Base(argv[0])]; ok {
		return applet, argv[1:]
	}
	if len(argv) > 1 {
		return names[argv[1]], argv[2:]
	}
	return nil, nil
}

// stubRKE2 is a service that notes its start, answers on port 9345 and says
// it is ready. With a file /etc/rke2-broken it ends at once.
func stubRKE2(args []string) int {
	if args[0] == "--version" {
		fmt.Println("rke2 version", os.Getenv(ownrelease.Variable))
		return 0
	}
	fmt.Println("stub started:", strings.Join(args, " "), "mode", os.Getenv("STUB_MODE"))
	if _, err := os.Stat("/etc/rke2-broken"); err == nil {
		fmt.Println("stub is broken")
		return 3
	}
	listener := must(net.Listen("tcp", "0.0.0.0:9345"))
	// A child that outlives the service, as containers outlive RKE2.
	if err := exec.Command("sleep", "12345").Start(); err != nil {
		fmt.Println(err)
		return 1
	}
	notify := must(net.Dial("unixgram", os.Getenv("NOTIFY_SOCKET")))
	must(notify.Write([]byte("STATUS=up\nREADY=1")))
	for {
		conn := must(listener.Accept())
		go func() {
			// Echo, until the other side is done.
			_, _ = io.Copy(conn, conn)
			_ = conn.Close()
		}()
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// lookForTraces lists what a sandbox could leave behind on the computer: mounts, interfaces, and processes, other than
// this one, that run this test binary.
func lookForTraces() []string {
	traces := strings.Split(string(must(os.ReadFile("/proc/self/mountinfo"))), "\n")
	for _, i := range must(net.Interfaces()) {
		traces = append(traces, "interface "+i.Name)
	}
	self := must(os.Executable())
	for _, link := range must(filepath.Glob("/proc/[0-9]*/exe")) {
		if exe, err := os.Readlink(link); err == nil && exe == self && link != fmt.Sprintf("/proc/%d/exe", os.Getpid()) {
			traces = append(traces, "process "+link)
		}
	}
	return traces
}

func runInSandbox() int {
	dir := must(os.MkdirTemp("", "lab-check-"))
	problems := sandbox.Check(dir)
	_ = os.RemoveAll(dir)
	if len(problems) > 0 {
		fmt.Fprintln(os.Stderr, "FAIL: no lab machine can run on this computer:", problems)
		return 1
	}
	before := lookForTraces()
	cmd := exec.Command(must(os.Executable()), os.Args[1:]...)
	cmd.Env = append(os.Environ(), insideVariable+"=1")
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	// The exit code shows whether the tests succeeded.
	_ = must(sandbox.Start(cmd, true))()
	if diff := cmp.Diff(before, lookForTraces()); diff != "" {
		fmt.Fprintln(os.Stderr, "FAIL: the sandbox left something behind:", diff)
		return 1
	}
	return cmd.ProcessState.ExitCode()
}

// deadline bounds every wait of a test.
const deadline = 30 * time.Second
