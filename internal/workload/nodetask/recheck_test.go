package nodetask

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/render/hostchange"
)

// checkAgain wants the cause of a check after Failed, or Succeeded. The check must not touch RKE2.
func (h *fakeHost) checkAgain(want string) {
	h.t.Helper()
	const traces = "grep -sc ^ starts signals commands active || true"
	dir, before, start := filepath.Dir(h.work), h.run(traces), h.run("cut -d . -f 1 proc/uptime")
	h.want("grep -rl s3cret "+dir+"/check || true", "")
	got := h.run("! sh " + dir + "/check/task.sh again || head -n 1 " + dir + "/switch.result")
	got = strings.ReplaceAll(got, h.root, "")
	if got != want {
		h.t.Errorf("got %q, want %q", got, want)
	}
	h.want(traces, before)
	h.run("test $(($(cut -d . -f 1 proc/uptime) - " + start + ")) -le 60")
}

func TestAFailedRotationOfTheTokenSucceedsLater(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "server")
	h.prepare("a", h.change(token), Succeeded)
	h.run(replaceToken + "catch_up; touch broken")
	h.doSwitch(Failed)
	h.run("rm broken")
	h.checkAgain("rke2-server.service has not started")

	// Only the guard lets RKE2 start, so the guard must stay.
	h.run("boot; cp ." + configFile + " new; echo token: " + oldToken + " >." + configFile)
	h.checkAgain(configFile + " lacks the new token")
	h.run("test -e ." + configFile + ".d/99-drover-token.yaml; mv new ." + configFile)
	h.checkAgain("Succeeded")
	h.want(guardFiles+"; ls "+filepath.Dir(h.work), "0\nbegun\nprepare.result\nswitch.result")
}

func TestAFailedRotationOfCertificatesNeedsItsProofLater(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "server")
	h.prepare("a", h.change(certificates), Succeeded)
	h.run("seq 4 >lost-races")
	h.doSwitch(Failed)
	h.checkAgain("the supervisor still has the previous key")
	h.run("touch data/server/tls/dynamic-cert-regenerate; boot")
	h.checkAgain("Succeeded")
	h.want("find data -name 'tls-*'", "data/server/tls-1")

	// An agent gets new certificates at each start, but no new keys.
	h = newFakeHost(t, "agent")
	h.prepare("a", h.change(certificates), Succeeded)
	h.run("touch command-fails")
	h.doSwitch(Failed)
	h.run("test ! -e " + filepath.Dir(h.work) + "/check")
}

func TestAFailedRotationOfKeysNeedsItsProofLater(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "server")
	h.prepare("a", h.change(hostchange.Rotation{Keys: hostchange.KeysRestart}), Succeeded)
	h.run("echo second >keys; : >metrics")
	h.doSwitch(Failed)
	h.run("echo process_start_time_seconds 1.5e+09 >metrics")
	h.checkAgain("the API server has not proved that it uses the current encryption keys")
	h.run("echo btime 9400000000 >proc/stat; echo process_start_time_seconds 9.5e+09 >metrics")
	h.checkAgain("Succeeded")
}

func TestAHostThatWentBackStaysFailed(t *testing.T) {
	t.Parallel()
	const previous = "the host has its previous settings and files"
	const back = "cp -a var/lib/rancher/drover/tasks/a/former$ROOT/. .; rm etc/added; "
	for name, c := range map[string]struct{ key, repair, want string }{
		"all":                   {"node-name", back, previous},
		"all, and another edit": {"node-name", back + "echo 'node-ip: a' >>." + configFile, previous},
		"the image":             {"etcd-image", "sed -i /etcd-image/d ." + configFile, "the key etcd-image has its previous value"},
		"one part":              {"node-name", "sed -i /node-name/d ." + configFile, "Succeeded"},
		"no copies":             {"node-name", back + "rm -r var/lib/rancher/drover/tasks/a/former", "the directory /var/lib/rancher/drover/tasks/a/former is missing"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newFakeHost(t, "agent")
			h.write("/etc/changed", "old")
			h.write("/etc/removed", "old")
			change, owner := h.change(hostchange.Rotation{}), h.run("id -u")
			change.Settings = []hostchange.Setting{{Key: c.key, New: []string{"s3cret"}}}
			change.Files = []hostchange.File{
				{Path: h.root + "/etc/added", Owner: owner, Content: []byte("s3cret")},
				{Path: h.root + "/etc/changed", Owner: owner, Content: []byte("s3cret")}, {Path: h.root + "/etc/removed", Remove: true},
			}
			h.prepare("a", change, Succeeded)
			h.run("touch broken")
			h.doSwitch(Failed)
			h.run("rm broken; boot; " + c.repair)
			h.checkAgain(c.want)
		})
	}
}
