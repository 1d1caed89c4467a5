package sandbox

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	. "github.com/onsi/gomega"
)

// startApplet starts a sandbox that dies with its parent and then waits for
// the end of its standard input.
const startApplet = "test-start"

func TestMain(m *testing.M) {
	if len(os.Args) > 1 {
		if applet, ok := Applets[os.Args[1]]; ok {
			os.Exit(applet(os.Args[2:]))
		}
		if os.Args[1] == startApplet {
			os.Exit(startMain())
		}
	}
	os.Exit(m.Run())
}

// sleeper prints the sandbox's pid namespace once it has children of its own.
func sleeper() *exec.Cmd {
	return exec.Command("/bin/sh", "-c", "sleep 1000 & sleep 1000 & readlink /proc/self/ns/pid; wait")
}

func startMain() int {
	cmd := sleeper()
	cmd.Stdout = os.Stdout
	if _, err := Start(cmd, true); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	_, _ = os.Stdin.Read(make([]byte, 1))
	return 0
}

func requireSandbox(t *testing.T) Gomega {
	t.Helper()
	if problems := Check(t.TempDir()); len(problems) > 0 {
		t.Fatalf("no sandbox on this host: %v", problems)
	}
	return NewWithT(t)
}

func TestInside(t *testing.T) {
	requireSandbox(t)
	for _, test := range []struct{ name, script, want string }{
		{"is root", "id -u", "0"},
		{"sees only init and itself", "set -- /proc/[0-9]*; echo $#", "2"},
		{"has only lo", "ls /proc/sys/net/ipv4/conf", "all\ndefault\nlo"},
		{"lo is up", "grep -o 127.0.0.1 /proc/net/fib_trie | sort -u", "127.0.0.1"},
		{"mounts stay inside", "mount -t tmpfs none /mnt && touch /mnt/inside && ls /mnt", "inside"},
	} {
		t.Run(test.name, func(t *testing.T) {
			g := NewWithT(t)
			cmd := exec.Command("/bin/sh", "-c", test.script)
			var out strings.Builder
			cmd.Stdout, cmd.Stderr = &out, &out
			wait, err := Start(cmd, true)
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(wait()).To(Succeed())
			g.Expect(strings.TrimSpace(out.String())).To(Equal(test.want))
		})
	}
	if _, err := os.Stat("/mnt/inside"); err == nil {
		t.Error("a mount of the sandbox shows outside of it")
	}
}

func TestExitCode(t *testing.T) {
	g := requireSandbox(t)
	for script, want := range map[string]int{"exit 0": 0, "exit 7": 7, "kill -9 $$": 137} {
		cmd := exec.Command("/bin/sh", "-c", script)
		wait, err := Start(cmd, true)
		g.Expect(err).NotTo(HaveOccurred())
		_ = wait()
		g.Expect(cmd.ProcessState.ExitCode()).To(Equal(want), script)
	}
}

// members lists the processes in a pid namespace.
func members(namespace string) []string {
	links, _ := filepath.Glob("/proc/[0-9]*/ns/pid")
	return slices.DeleteFunc(links, func(link string) bool {
		target, err := os.Readlink(link)
		return err != nil || target != namespace
	})
}

// readNamespace reads the line that sleeper prints.
func readNamespace(g Gomega, out *os.File) string {
	line, err := bufio.NewReader(out).ReadString('\n')
	g.Expect(err).NotTo(HaveOccurred())
	namespace := strings.TrimSpace(line)
	// init, sh and the two it sleeps with
	g.Expect(len(members(namespace))).To(BeNumerically(">=", 4), "processes in the sandbox %s", namespace)
	return namespace
}

func TestKillEndsEverything(t *testing.T) {
	g := requireSandbox(t)
	out, in, err := os.Pipe()
	g.Expect(err).NotTo(HaveOccurred())
	cmd := sleeper()
	cmd.Stdout = in
	wait, err := Start(cmd, false)
	g.Expect(err).NotTo(HaveOccurred())
	namespace := readNamespace(g, out)
	g.Expect(cmd.Process.Kill()).To(Succeed())
	g.Expect(wait()).NotTo(Succeed(), "a killed sandbox must not seem to have ended well")
	g.Expect(members(namespace)).To(BeEmpty())
}

func TestTerminateReachesTheProgram(t *testing.T) {
	g := requireSandbox(t)
	out, in, err := os.Pipe()
	g.Expect(err).NotTo(HaveOccurred())
	cmd := exec.Command("/bin/sh", "-c", "trap 'exit 5' TERM; echo ready; while :; do sleep 0.1; done")
	cmd.Stdout = in
	wait, err := Start(cmd, true)
	g.Expect(err).NotTo(HaveOccurred())
	_, err = bufio.NewReader(out).ReadString('\n')
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(cmd.Process.Signal(syscall.SIGTERM)).To(Succeed())
	g.Expect(wait()).NotTo(Succeed())
	g.Expect(cmd.ProcessState.ExitCode()).To(Equal(5))
}

func TestDeathOfTheParentEndsEverything(t *testing.T) {
	g := requireSandbox(t)
	out, in, err := os.Pipe()
	g.Expect(err).NotTo(HaveOccurred())
	parent := exec.Command("/proc/self/exe", startApplet)
	parent.Stdout, parent.Stderr = in, os.Stderr
	hold, err := parent.StdinPipe()
	g.Expect(err).NotTo(HaveOccurred())
	defer func() { _ = hold.Close() }()
	g.Expect(parent.Start()).To(Succeed())
	namespace := readNamespace(g, out)
	g.Expect(parent.Process.Kill()).To(Succeed())
	_ = parent.Wait()
	g.Eventually(func() []string { return members(namespace) }, 10*time.Second, "10ms").Should(BeEmpty())
}

func TestCheckNamesWhatIsWrong(t *testing.T) {
	g := requireSandbox(t)
	comma := filepath.Join(t.TempDir(), "a,b")
	g.Expect(os.Mkdir(comma, 0o755)).To(Succeed())
	for dir, want := range map[string]string{
		filepath.Join(t.TempDir(), "missing"): "the run directory is not writable",
		comma:                                 "overlay options cannot express",
	} {
		problems := Check(dir)
		g.Expect(problems).NotTo(BeEmpty())
		g.Expect(problems[0].String()).To(ContainSubstring(want))
	}
}
