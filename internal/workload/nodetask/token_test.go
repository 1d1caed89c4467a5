package nodetask

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/render/hostchange"
)

const (
	// replaceToken is Drover's call. The local etcd learns of it with catch_up.
	replaceToken = "echo " + newToken + " >datastore; "
	guardFiles   = "find etc var run -type f -path '*token*' ! -path '*/tasks/*' | wc -l"
)

var token = hostchange.Rotation{Token: newToken}

//nolint:dupword // the tokens of successive starts
func TestAServerWithTheGuardComesBack(t *testing.T) {
	t.Parallel()
	const external = "rm -r data/server/db; "
	for name, c := range map[string]struct{ events, starts string }{
		"before the call":          {"boot; start", "old old"},
		"after the call":           {replaceToken + "catch_up; boot; start", "new new"},
		"off during the call":      {replaceToken + "boot; boot", "old new new"},
		"a reboot after each try":  {replaceToken + "start || boot", "old new"},
		"an uncommitted page":      {replaceToken + "catch_up; echo " + oldToken + " >local; boot", "new old new"},
		"a canceled rotation":      {"touch broken; start || start || rm broken; start", "old old old"},
		"another cause of failure": {replaceToken + "catch_up; touch broken; start || rm broken; start || start", "new old new"},
		"a key only in the log":    {replaceToken + "catch_up; (cd data/server/db/etcd/member; mkdir wal; mv snap/db wal/0.wal; : >snap/db); boot", "old new"},
		"an external datastore":    {external + "boot; " + replaceToken + "boot; boot", "old old new new"},
		"a broken guard":           {"rm var/lib/rancher/drover/token-guard/key; boot", "old"},
	} {
		h := newFakeHost(t, "server")
		h.prepare("a", h.change(token), Succeeded)
		// The guard needs nothing of the task.
		if got := h.run("rm -r var/lib/rancher/drover/tasks; " + c.events + "; test -e active; xargs <starts"); got != c.starts {
			t.Errorf("%s: RKE2 has started with the tokens %q, want %q", name, got, c.starts)
		}
	}
}

func TestTheSwitchWritesTheTokenAndRemovesTheGuard(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "server")
	h.prepare("a", h.change(token), Succeeded)
	h.want("grep -rl "+newToken+" etc | xargs stat -c %a; head -n 1 ."+configFile, "600\ntoken: "+oldToken)
	h.run(replaceToken + "catch_up; boot")
	h.prepare("b", h.change(token), Succeeded)
	h.run("test -e ." + configFile + ".d/99-drover-token.yaml; touch power-loss.stop power-loss.start power-loss.check")
	h.doSwitch(Succeeded)
	h.want("cat ."+configFile+"; sort -u starts", "token: '"+newToken+"'\ndebug: false\nnew")
	h.want(guardFiles+"; cat commands 2>/dev/null || true", "0")

	before := h.run("stat -c %i ." + configFile + " data/server/cred/passwd")
	h.prepare("c", h.change(token), Succeeded)
	h.want(guardFiles, "0")
	h.doSwitch(Succeeded)
	h.want("stat -c %i ."+configFile+" data/server/cred/passwd", before)
}

func TestTheSwitchNeedsNoGuard(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "server")
	h.prepare("a", h.change(token), Succeeded)
	h.run(replaceToken + "catch_up; rm -r etc/systemd var/lib/rancher/drover/token-guard ." + configFile + ".d")
	h.doSwitch(Succeeded)
}

func TestAChangeWithATokenIsNotReverted(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "server")
	c := h.change(token)
	c.Reversible, c.Settings = true, []hostchange.Setting{{Key: "node-name", New: []string{"n"}}}
	h.prepare("a", c, Succeeded)
	h.run(replaceToken + "catch_up; touch broken")
	h.doSwitch(Failed, "keeps the new state", "The guard for the token stays")
	h.want("rm broken; : >starts; boot; cat starts", "new")
}

func TestOnlyAnUnusedGuardGoes(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "server")
	other := h.change(hostchange.Rotation{Token: "other-s3cret"})
	h.prepare("a", other, Succeeded)
	h.prepare("b", h.change(certificates), Succeeded)
	h.want(guardFiles, "0")

	h.prepare("c", other, Succeeded)
	h.prepare("d", h.change(token), Succeeded)
	h.run(replaceToken + "catch_up")
	h.prepare("e", h.change(certificates), Succeeded, "An earlier rotation has replaced the token")
	h.prepare("f", other, Blocked, "An earlier rotation has replaced the token")
	h.want("boot; cat starts", "new")
}

func TestTheTokenKeepsHashAndUser(t *testing.T) {
	t.Parallel()
	const password = `it's "a": #b\n & $(c) *ü`
	for present, prefix := range map[string]string{
		`"K10ab::server:a:b" # mine`: "K10ab::server:", "K10ab::node:a": "K10ab::node:", "'a::b:c'": "",
	} {
		h := newFakeHost(t, "agent")
		h.write(configFile, "token: "+present+"\n")
		h.prepare("a", h.change(hostchange.Rotation{Token: password}), Succeeded)
		h.want(guardFiles, "0")
		var got map[string]string
		if err := yaml.Unmarshal([]byte(h.run("cat "+h.work+"/config.yaml")), &got); err != nil || got["token"] != prefix+password {
			t.Errorf("%s: got %q, %v", present, got, err)
		}
	}
}

func TestAnOverriddenToken(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ path, content, cause string }{
		{configFile + ".d/a.YML", `{"debug": true, "token": "s3cret"}`, "the file " + configFile + ".d/a.YML overrides"},
		{configFile + ".d/a.yaml", "token+: s3cret", "a.yaml overrides"},
		{configFile, "token: s3cret\ntoken-file: /a", "the file " + configFile + " overrides"},
		{configFile, "agent-token: s3cret", "has no key token"},
		{"/etc/default/rke2-server", "RKE2_TOKEN_FILE=/a", "a variable in /etc/default/rke2-server"},
		{"/unit", "Environment=RKE2_CONFIG_FILE=/a\nExecStart=ROOT/bin/rke2 server", "a variable in rke2-server.service"},
		{"/unit", "ExecStart=ROOT/bin/rke2 server \\\n --debug \\\n --token=s3cret", "an argument in rke2-server.service"},
	} {
		h := newFakeHost(t, "server")
		h.write(c.path, strings.ReplaceAll(c.content, "ROOT", h.root)+"\n")
		h.prepare("a", h.change(token), Blocked, c.cause)
		h.want(guardFiles, "0")
	}
}

func TestAnAgentKeepsATokenOfItsOwn(t *testing.T) {
	t.Parallel()
	const bootstrap = "token: K10ab::s3cret.0123456789abcdef\n"
	for path, cause := range map[string]string{configFile + ".d/a.yaml": "a.yaml overrides", configFile: "is a bootstrap token"} {
		h := newFakeHost(t, "agent")
		h.write(path, bootstrap)
		before := h.run("cat ." + configFile)
		h.prepare("a", h.change(token), Succeeded, "The agent keeps its token", cause)
		h.doSwitch(Succeeded, "The agent keeps its token")
		h.want("cat ."+configFile, before)

		// Without its client certificate, the agent would depend on that token.
		h.prepare("b", h.change(hostchange.Rotation{Token: newToken, Certificates: true}), Succeeded)
		h.doSwitch(Succeeded, "The agent keeps its token and its private keys", cause)
		h.want("cat commands 2>/dev/null || true", "")
	}
}
