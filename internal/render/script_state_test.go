package render

import (
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/test/support/need"
)

// TestShellState changes the user's shell in every way at once. Drover's steps neither notice nor undo the changes.
func TestShellState(t *testing.T) {
	const state = `{ set +o; umask; trap; export -p; echo "$IFS $* $PWD ${kept-}"; } 2>/dev/null`
	common := []string{
		"set -euxfCa -- one two", "kept=yes", "umask 077", "IFS=:p-01", "trap 'exit 0' EXIT", "trap '' HUP", "LC_ALL=C.UTF-8 TMPDIR=/missing",
		"exec >/run/own.log 2>&1 3>/run/own.3 7>/run/own.7 </dev/zero", "readonly _b_code=5 _b_file=x", "unset HOME",
		"mkdir /run/gone; cd /run/gone; rmdir /run/gone", "rm " + ScriptPath,
		`mkdir /run/bin; printf '#!/bin/sh\necho "own curl $kept" >>"$CALLS"; exec /stubs/curl "$@"' >/run/bin/curl; chmod +x /run/bin/curl`,
		"systemctl() { return 9; }; printf() { return 9; }; sed() { return 9; }; cat() { return 9; }; alias mkdir=false return=false",
		"PATH=/run/bin",
	}
	bash := []string{"set -E -o pipefail", "shopt -s failglob expand_aliases", "trap 'echo ERR >>/calls' ERR", "export SHELLOPTS BASHOPTS BASH_ENV=/run/own.3"}
	for name, shell := range shells(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in := joiningServer()
			in.Config.AgentConfig.CISProfile = "cis"
			in.Config.PreRKE2Commands = slices.Concat(common, map[string][]string{"bash": bash}[name], []string{state + " >/run/before"})
			in.Config.PostRKE2Commands = []string{state + " >/run/after"}
			programs := stubs()
			// The replaced programs are scripts, and would inherit exported functions.
			for name, text := range programs {
				programs[name] = "unset -f cat sed\n" + strings.ReplaceAll(text, "env | sed", "unset -f sed; env | sed")
			}
			m := machineOf(t, shell, &in, programs)
			got, _ := m.boot(t)
			if got.code != 0 || got.failure != "" || m.read(t, FaultsPath) != "" || !slices.Contains(got.calls, goodInstall) ||
				got.calls[0] != "own curl yes" || got.calls[len(got.calls)-1] != "systemctl is-active rke2-server.service" {
				t.Fatalf("%+v\n%s", got, m.read(t, "/run/own.log"))
			}
			m.checkMember(t, in.Role)
			if before, after := m.read(t, "/run/before"), m.read(t, "/run/after"); before != after || !strings.Contains(after, "yes") {
				t.Errorf("before:\n%s\nafter:\n%s", before, after)
			}
			if own := m.read(t, "/run/own.3") + m.read(t, "/run/own.7"); own != "" || strings.Contains(m.read(t, "/run/own.log")+got.output, "+ systemctl") {
				t.Errorf("Drover's steps are traced, or write to the user's files: %s", own)
			}
		})
	}
}

func commandsCase(stop bool, pre, post []string, c scriptCase) scriptCase {
	c.change = func(in *Input) {
		in.Config.StopOnCommandFailure, in.Config.PreRKE2Commands, in.Config.PostRKE2Commands = stop, pre, post
	}
	return c
}

var stateCases = map[string]scriptCase{
	"stop before RKE2": commandsCase(true, []string{"echo $NOT_SET", "(exit 4)\ntrue"}, nil,
		scriptCase{code: 4, calls: []string{}, failure: []string{"step: preRKE2Commands[1]\nexit code: 4\n"}}),
	"stop after RKE2": commandsCase(true, []string{"set +e"}, []string{"false", "true"},
		scriptCase{code: 1, sentinel: true, failure: []string{"step: postRKE2Commands[0]\nexit code: 1\n"}}),
	"a post-command exits":                   commandsCase(false, nil, []string{"exit 0", "false"}, scriptCase{sentinel: true}),
	"valid commands that the parser refuses": commandsCase(false, []string{"false && echo $((1 $op 2))"}, nil, scriptCase{sentinel: true}),
	"such commands end with a failure":       commandsCase(false, nil, []string{"false && echo $((1 $op 2))"}, scriptCase{sentinel: true}),
	"the commands change the shell": commandsCase(true, []string{`[ -n "$AGAIN" ] || AGAIN=1 exec bash "$0" "$@"`, "[[ $# == 0 ]]"}, nil,
		scriptCase{sentinel: true, calls: append([]string{"curl https://get.rke2.io", goodInstall}, startServer...)}),
	"a job inherits no descriptor": commandsCase(true, []string{"[ ! -e /proc/self/fd/7 ]"}, nil, scriptCase{sentinel: true}),
	"the commands skip RKE2": commandsCase(false, []string{"if false; then"}, []string{"fi"},
		scriptCase{code: 1, calls: []string{}, failure: []string{"the step ended the script before all steps were done"}}),
	"a trap hides a failed step": commandsCase(false, []string{"trap 'exit 0' EXIT"}, []string{"true"},
		scriptCase{stub: map[string]string{"curl": "exit 22"}, code: 1, failure: []string{"step: download the RKE2 install script\n"}}),
}

// TestProgress checks that the console shows the steps while they run.
func TestProgress(t *testing.T) {
	for name, shell := range shells(t) {
		in := worker()
		in.Config.PreRKE2Commands = []string{"exec 3>&-"}
		got := runScript(t, shell, script(&in), stubs(), false)
		const claim = "bootstrap: look for data of another Machine\n"
		if !strings.HasPrefix(got.output, claim+"bootstrap: preRKE2Commands[0]\n"+claim+"bootstrap: look for RKE2") {
			t.Errorf("%s:\n%s", name, got.output)
		}
	}
}

// imageCase is a machine image with differences.
type imageCase struct {
	pre         []string
	files, stub map[string]string
	code        int
	// calls are some of the calls, and settings is the file with the kernel settings.
	calls    []string
	settings string
}

func imageCases() map[string]imageCase {
	release := func(version string) map[string]string {
		return map[string]string{
			"/data/rke2/bin/rke2": "#!/bin/sh\necho rke2 version " + version, "/data/rke2/share/rke2/rke2-cis-sysctl.conf": "of the prefix",
			"/opt/install.sh": `echo "prefix $INSTALL_RKE2_TAR_PREFIX" >>"$CALLS"`,
		}
	}
	prefix, labelled := []string{"export INSTALL_RKE2_TAR_PREFIX=/data/rke2"}, []string{"prefix /data/rke2", "restorecon -R /data/rke2/bin/rke2"}
	unit := map[string]string{"systemctl": `[ "$1" != cat ] ||
printf '%s\n' ExecStart=/stubs/rke2 ExecStart= 'ExecStart=-"/data/rke2/bin/rke2" server -d /var/lib/rancher/rke2' ExecStartPre=/stubs/rke2`}
	group, user := map[string]string{"/etc/group": "etcd:x:900:\n"}, map[string]string{"id": "true"}
	return map[string]imageCase{
		"an exported prefix":     {pre: prefix, files: release("v1.36.3+rke2r1"), calls: labelled, settings: "of the prefix"},
		"the prefix of the unit": {stub: unit, files: release("v1.36.3+rke2r1"), calls: labelled, settings: "of the prefix"},
		"another minor release":  {pre: prefix, files: release("v1.35.3+rke2r1"), code: 1},
		"the group exists":       {files: group, calls: []string{"useradd --system --gid=etcd"}},
		"the user exists":        {stub: user, calls: []string{"groupadd --system etcd"}},
		"both exist":             {files: group, stub: map[string]string{"id": "true", "useradd": "exit 9", "groupadd": "exit 9"}},
		"no /etc/sysctl.d":       {pre: []string{"rmdir /etc/sysctl.d"}, calls: []string{"sysctl -p"}},
		"linked kernel settings": {pre: []string{"ln -s /usr/local/share/rke2/rke2-cis-sysctl.conf /etc/sysctl.d/60-rke2-cis.conf"}, calls: []string{"sysctl -p"}},
	}
}

func TestImages(t *testing.T) {
	for title, c := range imageCases() {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				t.Parallel()
				in := firstServer()
				in.Config.AgentConfig.AirGapped, in.Config.AgentConfig.CISProfile, in.Config.PreRKE2Commands = true, "cis", c.pre
				programs := stubs()
				programs["groupadd"], programs["restorecon"] = `echo "groupadd $*" >>"$CALLS"`, `echo "restorecon $*" >>"$CALLS"`
				maps.Copy(programs, c.stub)
				m := machineOf(t, shell, &in, programs)
				for path, content := range c.files {
					m.write(t, path, []byte(content), 0o755)
				}
				got, _ := m.boot(t)
				if got.code != c.code || (m.read(t, FaultsPath) != "") != (c.code != 0) || m.read(t, "/etc/sysctl.d/60-rke2-cis.conf") != c.settings {
					t.Errorf("%+v", got)
				}
				for _, want := range c.calls {
					if !slices.ContainsFunc(got.calls, func(call string) bool { return strings.HasPrefix(call, want) }) {
						t.Errorf("no call %q in %q", want, got.calls)
					}
				}
			})
		}
	}
}

// TestVariablesOfTheScript finds variables that no part sets, which a check of single parts can't.
func TestVariablesOfTheScript(t *testing.T) {
	shellcheck := need.Program(t, "shellcheck", "shellcheck")
	restored, joining := restoredServer(), joiningServer()
	restored.Config.AgentConfig.AirGapped, restored.Config.AgentConfig.CISProfile, joining.DirectAddresses = true, "cis", []string{"a"}
	for _, in := range []Input{restored, joining} {
		cmd := exec.CommandContext(t.Context(), shellcheck, "--include=SC2154", "-")
		cmd.Stdin = strings.NewReader(script(&in))
		if output, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", in.Role, err, output)
		}
	}
}
