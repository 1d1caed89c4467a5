package render

import (
	"cmp"
	"fmt"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// script returns the POSIX shell script that turns the machine into a node.
func script(in *Input) string {
	var b strings.Builder
	b.WriteString(scriptHead)
	removeOwnDropIns(&b, in)
	checkFiles(&b, in)
	if isMarked(in.Config.AgentConfig.NodeName) {
		b.WriteString(scriptNodeName)
	}
	exportProxy(&b, in)
	commands(&b, "preRKE2Commands", in.Config.PreRKE2Commands)
	install(&b, in)
	b.WriteString(scriptLabels)
	if in.Config.AgentConfig.CISProfile != "" {
		b.WriteString(scriptCIS)
	}
	makeSnapshotDir(&b, in)
	if in.Restore != "" || in.s3FromSecret() {
		b.WriteString(scriptEnvironment)
	}
	if in.Restore != "" {
		restoreData(&b, in)
	}
	if in.s3FromSecret() {
		b.WriteString(scriptKeepS3Secret)
	}
	startService(&b, in)
	annotate(&b, in)
	commands(&b, "postRKE2Commands", in.Config.PostRKE2Commands)
	reportFaults(&b)
	b.WriteString("bootstrap_step 'done'\n")
	return b.String()
}

// scriptHead supervises the steps. The steps run in a separate shell, so that a syntax error or an "exit 0" in a user's
// command does not count as success. The shell reads the lines of scriptHead before any command of a user.
const scriptHead = `#!/bin/sh
# Turns this machine into an RKE2 node. It can be run again after a failure:
# ` + FailurePath + ` tells what failed, ` + LogPath + ` has all output.
set -eu

bootstrap_dir=` + StateDir + `
bootstrap_sentinel=` + SentinelPath + `
bootstrap_failure=` + FailurePath + `
bootstrap_faults=` + FaultsPath + `
bootstrap_log=` + LogPath + `
bootstrap_current=` + stepPath + `

# bootstrap_step NAME: notes what runs now.
bootstrap_step() {
    printf '%s\n' "$1" >"$bootstrap_current"
    printf 'bootstrap: %s\n' "$1" >&3
    printf '== %s\n' "$1"
}

# bootstrap_fault WHAT: notes something of the user's that went wrong. The bootstrap goes on.
bootstrap_fault() {
    printf '%s\n' "$1" >>"$bootstrap_faults"
    printf 'bootstrap: %s, going on\n' "$1" >&3
    printf '%s\n' "$1"
}

# bootstrap_result CODE: notes that the command of this step failed, if it did.
bootstrap_result() {
    [ "$1" -eq 0 ] || bootstrap_fault "$(cat "$bootstrap_current") failed (exit code $1)"
}

# bootstrap_retry TIMES PAUSE COMMAND...: runs the command until it succeeds, pausing PAUSE seconds in between.
bootstrap_retry() {
    bootstrap_left=$1
    bootstrap_pause=$2
    shift 2
    until "$@"; do
        bootstrap_code=$?
        bootstrap_left=$((bootstrap_left - 1))
        if [ "$bootstrap_left" -le 0 ]; then
            return "$bootstrap_code"
        fi
        sleep "$bootstrap_pause"
    done
}

# bootstrap_release: prints the release of RKE2 that is installed, nothing when none is.
bootstrap_release() {
    PATH="$PATH:/usr/local/bin:/opt/rke2/bin" rke2 --version 2>/dev/null | sed -n 's/^rke2 version \([^ ]*\).*/\1/p'
}

if [ "${1-}" != steps ]; then
    mkdir -p "$bootstrap_dir"
    rm -f "$bootstrap_sentinel" "$bootstrap_failure" "$bootstrap_faults"
    (umask 077 && : >"$bootstrap_log" && : >"$bootstrap_current")
    bootstrap_code=0
    "${BASH:-/bin/sh}" "$0" steps 3>&1 </dev/null >>"$bootstrap_log" 2>&1 || bootstrap_code=$?
    cat "$bootstrap_log"
    bootstrap_last=$(cat "$bootstrap_current")
    if [ "$bootstrap_code" -eq 0 ] && [ "$bootstrap_last" = 'done' ]; then
        exit 0
    fi
    (
        umask 077
        {
            printf 'step: %s\n' "$bootstrap_last"
            printf 'exit code: %s\n' "$bootstrap_code"
            if [ "$bootstrap_code" -eq 0 ]; then
                printf 'the step ended the script before all steps were done\n'
            fi
            if [ -e "$bootstrap_faults" ]; then
                printf 'went wrong before:\n'
                cat "$bootstrap_faults"
            fi
            printf 'last lines of output:\n'
            tail -n 20 "$bootstrap_log"
        } >"$bootstrap_failure"
    )
    printf 'bootstrap: failed in step: %s (exit code %s)\n' "$bootstrap_last" "$bootstrap_code"
    if [ "$bootstrap_code" -eq 0 ]; then
        bootstrap_code=1
    fi
    exit "$bootstrap_code"
fi

`

// scriptNodeName removes a node name with an expression that was not replaced. cloud-init writes a placeholder for a
// missing variable, and some infrastructure providers do not replace expressions. The node then has the name of its
// host.
const scriptNodeName = `sed -i -e '/^node-name:.*{[{]/d' -e '/^node-name:.*CI_MISSING_JINJA_VAR/d' ` + configPath + "\n"

// checkFiles sets the owners of the user's files, because cloud-init may create the owners after the files, and reports
// files that were not written. Ignition does both, or the machine does not boot.
func checkFiles(b *strings.Builder, in *Input) {
	files := userFiles(in)
	if in.Config.AgentConfig.Format == bootstrapv1.Ignition || len(files) == 0 {
		return
	}
	step(b, "files")
	b.WriteString("for bootstrap_file in")
	for i := range files {
		b.WriteString(" " + quote(files[i].path))
	}
	b.WriteString(`; do
    [ -e "$bootstrap_file" ] || bootstrap_fault "cloud-init did not write $bootstrap_file"
done
`)
	for i := range files {
		if f := &files[i]; !belongsToRoot(f.owner) {
			path := quote(f.path)
			// A change of the owner clears setuid bits.
			fmt.Fprintf(b, "{ chown %s %s && chmod %s %s; } || bootstrap_fault %s\n", quote(f.owner), path,
				cmp.Or(f.mode, modePublic), path, quote("the owner of "+f.path+" could not be set to "+f.owner))
		}
	}
}

// scriptLabels restores the SELinux contexts of the installed files, because the archive of a release contains no
// contexts. SELinux stays enforced.
const scriptLabels = `if command -v restorecon >/dev/null 2>&1; then
    for bootstrap_file in /etc/rancher /opt/rke2 /usr/local/bin/rke2* /usr/local/lib/systemd/system/rke2-* /etc/systemd/system/rke2-*; do
        [ ! -e "$bootstrap_file" ] || restorecon -R "$bootstrap_file" || true
    done
fi
`

// scriptCIS prepares the machine for a CIS profile. RKE2 does not start with a CIS profile if the etcd user or these
// kernel settings are missing (https://docs.rke2.io/security/hardening_guide). If the image is already prepared, the
// file of the release is not necessary.
const scriptCIS = `bootstrap_step 'prepare the machine for the CIS profile'
if ! id etcd >/dev/null 2>&1; then
    useradd --system --user-group --no-create-home --shell /sbin/nologin --comment 'etcd user' etcd
fi
bootstrap_found=
for bootstrap_file in /usr/local/share/rke2 /usr/share/rke2 /opt/rke2/share/rke2; do
    bootstrap_file=$bootstrap_file/rke2-cis-sysctl.conf
    if [ -z "$bootstrap_found" ] && [ -f "$bootstrap_file" ]; then
        bootstrap_found=$bootstrap_file
        cp "$bootstrap_file" /etc/sysctl.d/60-rke2-cis.conf
        sysctl -p /etc/sysctl.d/60-rke2-cis.conf || bootstrap_fault 'a kernel setting of the CIS profile could not be set'
    fi
done
[ -n "$bootstrap_found" ] || bootstrap_fault 'the RKE2 release has no rke2-cis-sysctl.conf'
`

// startService masks the service of the other role (an image may contain both), starts the service and waits until the
// service is ready. RKE2 exits after some temporary errors, such as a load balancer that does not know a server yet,
// and systemd restarts RKE2. Therefore a failed start is repeated for five minutes. The next step writes the sentinel.
func startService(b *strings.Builder, in *Input) {
	unit := "rke2-" + in.Role.service() + ".service"
	other := "rke2-agent.service"
	if in.Role == Worker {
		other = "rke2-server.service"
	}
	step(b, "enable "+unit)
	fmt.Fprintf(b, `systemctl mask %[1]s || true
systemctl daemon-reload
systemctl enable %[2]s
`, other, unit)
	step(b, "start "+unit)
	start := "systemctl start " + unit
	if in.keepsEtcd() && in.Restore == "" { // a restore names the member
		nameMember(b, in)
		if in.Role == JoiningServer {
			joinCluster(b, in, unit)
			start = "bootstrap_join"
		} else {
			b.WriteString("bootstrap_name_member\n")
		}
	}
	fmt.Fprintf(b, `bootstrap_retry 60 5 %[1]s || {
    bootstrap_code=$?
    journalctl --unit %[2]s --lines 20 --no-pager || true
    exit "$bootstrap_code"
}
`, start, unit)
	rememberSuccess(b, &in.Config.AgentConfig)
	b.WriteString("echo success >\"$bootstrap_sentinel\"\n")
	fmt.Fprintf(b, `bootstrap_kubectl() {
    %s --kubeconfig=%s --request-timeout=30s "$@"
}
`, quote(in.dataPath("bin", "kubectl")), quote(in.dataPath("agent", "kubelet.kubeconfig")))
	b.WriteString(scriptAnnotate)
}

func step(b *strings.Builder, name string) {
	fmt.Fprintf(b, "bootstrap_step %s\n", quote(name))
}

// quote returns s as one word for a POSIX shell.
func quote(s string) string {
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
