package render

import (
	"strings"
	"testing"

	"github.com/drover-project/drover/test/support/need"
)

// The commands of these tests run the script, and then act as the infrastructure provider or as an operator. Time passes
// only while the file /hangs exists.
const (
	firstRun = scriptCommand + "; echo $? >/code; cp " + FailurePath + " /failure; steps=$(cat " + StateDir + "/.steps)\n"
	// awaitSteps waits for the end of the steps in the background.
	awaitSteps = "while grep -qs supervise /proc/$steps/cmdline; do /bin/sleep 0.05; done\n"
	hang       = "{ [ -e /open ] || : >/hangs; until [ -e /open ]; do /bin/sleep 0.05; done; rm -f /hangs; }"
	// lateEndpoint is a systemctl whose start waits for the file /open, and then fails if the service was stopped.
	lateEndpoint = `case $1 in
start) echo start >>"$CALLS"; ` + hang + `; [ ! -e /stopped ] ;;
is-active) [ -e /stopped ] && echo inactive || echo active ;;
esac`
)

func slowHost(t *testing.T, shell string, in *Input, then string) (ignitedMachine, scriptResult) {
	t.Helper()
	in.DirectAddresses, in.Config.PostRKE2Commands = nil, append(in.Config.PostRKE2Commands, `echo post >>"$CALLS"`)
	programs := stubs()
	programs["systemctl"], programs["curl"] = lateEndpoint, strings.ReplaceAll(programs["curl"], `>>"$CALLS"`, ">/dev/null")
	programs["sleep"], programs["timeout"] = "", `shift; "$@"`
	programs["tick"] = `until [ -e /hangs ] || [ -e /open ]; do /bin/sleep 0.05; done; [ ! -e /open ]`
	m := machineOf(t, shell, in, programs)
	m.write(t, ScriptPath, []byte(strings.Replace(m.read(t, ScriptPath), "command -p sleep 5", "tick", 1)), 0o700)
	m.runs(t, firstRun+then+"\n"+awaitSteps)
	got, _ := m.boot(t)
	return m, got
}

func TestWaitEndsWithAFailure(t *testing.T) {
	need.Time(t)
	for title, c := range map[string]struct {
		then string
		want scriptCase
	}{
		"the endpoint comes late": {": >/open", scriptCase{sentinel: true, calls: []string{"start", "post"}}},
		"the provider tries again": {
			"sed -i s/tick/false/ " + ScriptPath + "; " + scriptCommand + " &\n" + awaitSteps +
				`until [ "$(grep -c start /calls)" = 2 ]; do /bin/sleep 0.05; done; sed -n 2p ` + FailurePath + " >>/calls; : >/open; wait",
			scriptCase{sentinel: true, calls: []string{"start", "start", "exit code: 124", "post"}},
		},
		"a cleanup stops the service": {": >/stopped; : >/open", scriptCase{calls: []string{"start"}, failure: []string{"step: start rke2-"}}},
	} {
		for name, shell := range shells(t) {
			for _, role := range []func() Input{worker, joiningServer} {
				in := role()
				t.Run(name+"/"+in.Role.String()+"/"+title, func(t *testing.T) {
					t.Parallel()
					m, got := slowHost(t, shell, &in, c.then)
					c.want.compare(t, got)
					unit := "rke2-" + in.Role.service() + ".service"
					for _, want := range []string{"step: start " + unit + "\nexit code: 124\n", "the journal of " + unit, "server: " + supervisorURL(in.JoinAddress)} {
						if failure := m.read(t, "/failure"); !strings.Contains(failure, want) || m.read(t, "/code") != "124\n" {
							t.Errorf("exit code %s, and no %q in:\n%s", m.read(t, "/code"), want, failure)
						}
					}
				})
			}
		}
	}
}

func TestCommandTakesTooLong(t *testing.T) {
	need.Time(t)
	for title, c := range map[string]struct {
		pre, post, then, code string
		want                  scriptCase
	}{
		"before RKE2": {pre: hang, then: ": >/open", code: "124\n", want: scriptCase{sentinel: true, calls: []string{"start", "post"}}},
		"the host is cleaned": {
			pre: hang, then: "rm -r " + configDir + "; : >/open", code: "124\n",
			want: scriptCase{calls: []string{}, failure: []string{"step: preRKE2Commands[0]\n"}},
		},
		"after RKE2": {post: hang, then: ": >/open", code: "0\n", want: scriptCase{sentinel: true, calls: []string{"start", "post"}}},
	} {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				t.Parallel()
				in := worker()
				in.Config.PreRKE2Commands, in.Config.PostRKE2Commands = []string{c.pre}, []string{c.post}
				if c.post != "" {
					in.Config.PreRKE2Commands = []string{`printf '#!/bin/sh\n[ "$1" != start ] || echo start >>"$CALLS"' >/stubs/systemctl`}
				}
				m, got := slowHost(t, shell, &in, c.then)
				c.want.compare(t, got)
				if code := m.read(t, "/code"); code != c.code {
					t.Errorf("the first process ended with %q, want %q", code, c.code)
				}
			})
		}
	}
}
