package nodetask

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/test/support/need"
)

const (
	installed  = "v1.34.2+rke2r1"
	dataDir    = "/data"
	configFile = "/etc/rancher/rke2/config.yaml"
	oldToken   = "old-s3cret"
	newToken   = "new-s3cret"
)

// fakeHost runs the scripts in a folder that stands for the root of a host. testdata/host.sh imitates the programs.
type fakeHost struct {
	t             *testing.T
	root, service string
	work          string // of the latest task
}

func newFakeHost(t *testing.T, service string) *fakeHost {
	t.Helper()
	need.Time(t)
	need.Program(t, "awk", "mawk")
	h := &fakeHost{t: t, root: t.TempDir(), service: service}
	fakes, err := os.ReadFile("testdata/host.sh")
	if err != nil {
		t.Fatal(err)
	}
	h.write("/host.sh", string(fakes))
	h.write(configFile, "token: "+oldToken+"\ndebug: false\n")
	h.run("set_up")
	return h
}

func (h *fakeHost) write(path, content string) {
	h.t.Helper()
	if err := os.MkdirAll(filepath.Dir(h.root+path), 0o700); err != nil {
		h.t.Fatal(err)
	}
	if err := os.WriteFile(h.root+path, []byte(content), 0o600); err != nil {
		h.t.Fatal(err)
	}
}

// run runs shell commands in the root, and returns their output.
func (h *fakeHost) run(commands string) string {
	h.t.Helper()
	cmd := exec.Command("sh", "-ec", ". ./host.sh\n"+commands)
	cmd.Dir, cmd.Env = h.root, []string{"ROOT=" + h.root, "SERVICE=" + h.service, "PATH=" + os.Getenv("PATH")}
	out, err := cmd.CombinedOutput()
	if err != nil {
		h.t.Fatalf("failed to run %q: %v\n%s", commands, err, out)
	}
	return strings.TrimSpace(string(out))
}

func (h *fakeHost) want(commands, want string) {
	h.t.Helper()
	if got := h.run(commands); got != want {
		h.t.Errorf("%s: got %q, want %q", commands, got, want)
	}
}

func (h *fakeHost) change(r hostchange.Rotation) hostchange.Change {
	return hostchange.Change{Service: h.service, DataDir: h.root + dataDir + "/", From: installed, To: installed, Rotation: r}
}

func (h *fakeHost) prepare(id string, c hostchange.Change, want State, parts ...string) {
	h.t.Helper()
	task := Task{ID: id, Verb: Prepare, Node: "n", Change: c, HealthTimeout: 8 * time.Second}
	if err := validate(task); err != nil {
		h.t.Fatal(err)
	}
	paths := []string{"\nexport LC_ALL=C PATH=", "\n. " + h.root + "/host.sh\n: ", "/agent/etc/", "/agent/etc/"}
	for _, path := range []string{"/etc/", "/var/l", "/run/", "/proc/", "/sys/"} {
		paths = append(paths, path, h.root+path)
	}
	h.work = "var/lib/rancher/drover/tasks/" + id + "/work"
	for name, content := range contents(task) {
		if strings.HasSuffix(name, ".sh") {
			content = strings.NewReplacer(paths...).Replace(content)
		}
		h.write("/"+h.work+"/"+name, content)
	}
	h.finish(Prepare, want, parts)
}

func (h *fakeHost) doSwitch(want State, parts ...string) {
	h.t.Helper()
	h.write("/"+filepath.Dir(h.work)+"/begun", "")
	h.finish(Switch, want, parts)
}

// finish runs the unit, again after each imitated power loss.
func (h *fakeHost) finish(verb Verb, want State, parts []string) {
	h.t.Helper()
	log := h.run("until sh " + h.work + "/task.sh run; do rm power-loss.happened; boot; done")
	result := h.run("cat " + filepath.Dir(h.work) + "/" + string(verb) + ".result")
	if state, _, _ := strings.Cut(result, "\n"); State(state) != want || strings.Contains(result+log, "s3cret") {
		h.t.Fatalf("%s: got %q, want %s\n%s", verb, result, want, log)
	}
	for _, part := range parts {
		if !strings.Contains(strings.ReplaceAll(result, h.root, ""), part) {
			h.t.Errorf("%s: %q lacks %q", verb, result, part)
		}
	}
}
