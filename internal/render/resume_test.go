package render

import (
	"path/filepath"
	"strings"
	"testing"
)

const hookPath = "/var/lib/cloud/scripts/per-boot/rke2-bootstrap"

// TestResume boots a machine for as long as cloud-init finds the hook.
func TestResume(t *testing.T) {
	const cut = "kill -9 $PPID $$"
	for title, c := range map[string]struct {
		pre, post, state, failure string
		boots                     int
	}{
		"one power cut":         {pre: "[ -e /once ] || { : >/once; " + cut + "; }", boots: 2},
		"one shutdown":          {pre: "[ -e /once ] || { : >/once; exit 1; }", state: "stopping", boots: 2},
		"a failure":             {pre: "exit 1", state: "starting", boots: 1, failure: "step: preRKE2Commands[0]"},
		"a restart after RKE2":  {post: cut, boots: 1},
		"a restart in each run": {pre: cut, state: "starting", boots: 5, failure: "restarts interrupted the bootstrap 4 times"},
	} {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				t.Parallel()
				in, programs := worker(), stubs()
				in.Config.PreRKE2Commands, in.Config.PostRKE2Commands = []string{c.pre}, []string{c.post}
				programs["systemctl"] = `[ "$1" != is-system-running ] || echo ` + c.state
				m := machineOf(t, shell, &in, programs)
				m.write(t, filepath.Dir(hookPath)+"/other", nil, 0o700)
				got, _ := m.boot(t)
				m.write(t, filepath.Join(unitDir, unitName), []byte("ConditionPathExists=!/never\nExecStart="+hookPath+"\n"), 0o644)
				boots := 1
				for ; boots < 9 && m.read(t, hookPath) != ""; boots++ {
					got, _ = m.boot(t)
				}
				if boots != c.boots || (got.sentinel == "") != (c.failure != "") || !strings.Contains(got.failure, c.failure) {
					t.Errorf("%d boots, want %d: %+v", boots, c.boots, got)
				}
			})
		}
	}
}
