package render

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

const (
	// resetBegins is RKE2 until etcd starts with the restored data.
	resetBegins = `[ -e "$CALLS.installed" ] || exit 127
[ "$1" = server ] || { echo "rke2 version v1.36.3+rke2r1 (0123abc)"; exit; }
db=/var/lib/rancher/rke2/server/db
echo "rke2 $* with" $(ls $db) >>"$CALLS"
mkdir -p $db/etcd/member
`
	resetFlag    = ": >$db/reset-flag\n"
	resetMessage = `echo 'level=error msg="Shutdown request received: \"Managed etcd cluster membership has been reset, restart without --cluster-reset flag now.' >&2` + "\n"
	resetFails   = `echo 'level=error msg="Shutdown request received: \"failed to save bootstrap data: etcdserver: mvcc: database space exceeded' >&2` + "\n"
	resetWorks   = resetBegins + resetFlag + resetMessage
	// firstTry ends the first reset after the commands in between.
	firstTry, endOfFirstTry = `if [ ! -e "$CALLS.2" ]; then : >"$CALLS.2"` + "\n", "fi\n"

	reload    = "systemctl daemon-reload"
	disable   = "systemctl disable --now rke2-server.service"
	resetCall = "rke2 server --cluster-reset --cluster-reset-restore-path=restore-prod-0123456789abcdef with before-restore-0a1b2c3d"
)

// restoring makes the machine a restored server that runs commands first.
func restoring(commands ...string) func(*Input) {
	return func(in *Input) {
		*in = restoredServer()
		in.Config.PreRKE2Commands = commands
	}
}

// writing returns a command that writes a file.
func writing(path, content string) string {
	return `mkdir -p "$(dirname ` + quote(path) + `)" && printf %s ` + quote(content) + " >" + quote(path)
}

func restoreCalls(calls ...string) []string {
	return slices.Concat([]string{"curl https://get.rke2.io", goodInstall, reload, disable}, calls, startServer)
}

// failedResets are the calls of a restore that never works. The service is not even enabled.
var failedResets = slices.Concat([]string{"curl https://get.rke2.io", goodInstall, reload, disable}, slices.Repeat([]string{resetCall, "sleep 30"}, 4), []string{resetCall})

var restoreCases = map[string]scriptCase{
	"restored server": {
		change:   restoring(writing(restoreConfigPath, "etcd-s3-bucket: b")),
		stub:     map[string]string{"rke2": resetWorks + `ls /etc/rancher/rke2/config.yaml.d >>"$CALLS"`, "systemctl": listingSystemctl},
		sentinel: true,
		calls:    slices.Insert(restoreCalls(resetCall, pinFile, "~restore.yaml"), len(restoreCalls())+1, pinFile),
	},
	"the restore fails at first": {
		change:   restoring(),
		stub:     map[string]string{"rke2": resetBegins + resetFlag + firstTry + "exit 1\n" + endOfFirstTry + resetMessage},
		sentinel: true,
		calls:    restoreCalls(resetCall, "sleep 30", resetCall),
	},
	"etcd refuses writes, and RKE2 ends with status 0": {
		change: restoring(), stub: map[string]string{"rke2": resetBegins + resetFlag + resetFails},
		code: 1, calls: failedResets,
		failure: []string{"step: restore the etcd data\n", "database space exceeded", "RKE2 ended before the reset of etcd was complete"},
	},
	"the flag of an earlier reset": {
		change: restoring(writing("/var/lib/rancher/rke2/server/db/reset-flag", "")), stub: map[string]string{"rke2": resetBegins + resetMessage},
		code: 1, calls: failedResets, failure: []string{"step: restore the etcd data\n"},
	},
	"the message of an earlier reset": {
		change: restoring(), stub: map[string]string{"rke2": resetBegins + resetFlag + firstTry + resetMessage + "exit 1\n" + endOfFirstTry},
		code: 1, calls: failedResets, failure: []string{"step: restore the etcd data\n"},
	},
	"the host has data of etcd": {
		change: restoring(writing("/var/lib/rancher/rke2/server/db/etcd/name", "previous\n"),
			writing("/var/lib/rancher/rke2/server/tls/server-ca.crt", "server cert\n")),
		stub: map[string]string{"rke2": resetBegins + firstTry + "exit 1\n" + endOfFirstTry + resetFlag + resetMessage +
			`cat $db/before-restore-0a1b2c3d/name >>"$CALLS"`},
		sentinel: true,
		calls:    restoreCalls(resetCall, "sleep 30", resetCall, "previous"),
	},
	"the data are restored already": {
		change:   restoring(writing("/var/lib/rancher/rke2/server/restored-0a1b2c3d", "")),
		stub:     map[string]string{"rke2": resetWorks},
		sentinel: true,
		calls:    append([]string{"curl https://get.rke2.io", goodInstall, reload}, startServer...),
	},
	"an earlier Machine on the host was restored": {
		change:   restoring(writing("/var/lib/rancher/rke2/server/restored", ""), writing("/var/lib/rancher/rke2/server/restored-ffffffff", "")),
		stub:     map[string]string{"rke2": resetWorks},
		sentinel: true,
		calls:    restoreCalls(resetCall),
	},
	"systemctl does not show the unit": {
		change: restoring(writing("/etc/sysconfig/rke2-server", "HTTPS_PROXY=http://proxy\n")),
		stub: map[string]string{
			"rke2": resetWorks + `echo "$HTTPS_PROXY" >>"$CALLS"`, "systemctl": `[ "$1" != cat ] && [ "$1" != show-environment ] && echo "systemctl $*" >>"$CALLS"`,
		},
		sentinel: true,
		calls:    restoreCalls(resetCall, "http://proxy"),
	},
	"the directory for snapshots does not exist": {
		change: func(in *Input) {
			*in = restoredServer()
			in.Server.Etcd.BackupConfig.Directory = "/opt/it's/snapshots"
		},
		stub:     map[string]string{"rke2": resetWorks + `stat -c %a "/opt/it's/snapshots" >>"$CALLS"`},
		sentinel: true,
		calls:    restoreCalls(resetCall, "700"),
	},
	"the restore has the environment of the service": {
		change: restoring(
			writing("/etc/default/rke2-server", "# T_A=comment\n; it's\n\nHTTPS_PROXY=http://u:p$w&d;`id`@proxy:3128\r\n T_B = two  words \nT_C=first\n"+
				"T_D='a \"\\b'\nT_E=\"it's \\\"\\$x\\y\"\nT_F=a,\\\nb\nexport T_G=shell\nUID=7\nT_H=it's"),
			writing("/etc/sysconfig/rke2-server", "T_C=second\nT_I=file\n"),
			writing("/opt/rke2-server.env", "T_J=\"two\nT_K=lines\"\n"), writing("/opt/dropped", "T_L=dropped\n")),
		stub: map[string]string{
			"rke2": resetWorks + `env | grep -E '^(T_|HTTPS_PROXY)' | LC_ALL=C sort >>"$CALLS"`,
			"systemctl": `[ "$1" != show-environment ] || exit 0; [ "$1" = cat ] || { echo "systemctl $*$T_B" >>"$CALLS"; exit; }
cat <<'X'
[Service]
EnvironmentFile=/opt/dropped
EnvironmentFile=
EnvironmentFile=-/etc/default/%N
EnvironmentFile=-/etc/sysconfig/%N
EnvironmentFile=-/missing
EnvironmentFile=/opt/%N.env
# Environment=T_M=comment
Environment="T_N=100%% \"sure\"" \
  T_I=unit T_O='$x y'
X`,
		},
		sentinel: true,
		calls: restoreCalls(resetCall, "HTTPS_PROXY=http://u:p$w&d;`id`@proxy:3128", "T_B=two  words", "T_C=second", `T_D=a "\b`, `T_E=it's "$x\y`,
			"T_F=a,b", "T_H=it's", "T_I=file", "T_J=two", "T_K=lines", `T_N=100% "sure"`, "T_O=$x y"),
	},
}

// listingSystemctl also notes the drop-ins with which the service starts.
const listingSystemctl = `[ "$1" != start ] || ls /etc/rancher/rke2/config.yaml.d >>"$CALLS"
[ "$1" = cat ] || [ "$1" = show-environment ] || echo "systemctl $*" >>"$CALLS"`

// pinFile is the drop-in with the name of the Node.
const pinFile = "00-node-name.yaml"

// The script, and so the arguments of RKE2, contain no secret.
func TestSettingsOfARestore(t *testing.T) {
	in := restoredServer()
	s3 := in.Server.Etcd.BackupConfig.S3
	s3.Folder, s3.BucketLookupType, s3.Insecure, s3.Proxy = "", "path", true, "http://u:hunter2@proxy"
	in.Contents.S3.SessionToken = "hunter2"
	files := contentsOf(t, in)
	var got map[string]any
	if err := yaml.UnmarshalStrict([]byte(files[restoreConfigPath]), &got); err != nil {
		t.Fatal(err)
	}
	want := map[string]any{
		"log": "", "etcd-s3-skip-ssl-verify": false,
		"etcd-s3": true, "etcd-s3-timeout": "1h", "etcd-snapshot-dir": "", "etcd-s3-endpoint": "s3.example:9000", "etcd-s3-bucket": "snapshots",
		"etcd-s3-region": "eu-1", "etcd-s3-folder": "", "etcd-s3-endpoint-ca": s3CAPath, "etcd-s3-bucket-lookup-type": "path", "etcd-s3-insecure": true,
		"etcd-s3-proxy": "http://u:hunter2@proxy", "etcd-s3-access-key": "access", "etcd-s3-secret-key": "it's secret", "etcd-s3-session-token": "hunter2",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if files[s3CAPath] != "CA of S3\n" || filesOf(t, in)[restoreConfigPath].Permissions != modeSecret {
		t.Error("the CA is missing, or others can read the credentials")
	}
	if text := script(&in); strings.Contains(text, "hunter2") || strings.Contains(text, "s secret") {
		t.Error("the script contains a secret")
	}
}

// The keys of the machine must not lead the download elsewhere.
func TestRestoreOverridesTheMachine(t *testing.T) {
	in := restoredServer()
	s3 := in.Server.Etcd.BackupConfig.S3
	s3.Region, s3.Folder, s3.EndpointCASecret = "", "", nil
	always := map[string]any{"log": "", "etcd-s3-region": "us-east-1", "etcd-s3-folder": "", "etcd-s3-insecure": false, "etcd-s3-bucket-lookup-type": ""}
	ofTheHost := map[string]any{"etcd-s3-proxy": "", "etcd-s3-endpoint-ca": "", "etcd-s3-skip-ssl-verify": false}
	expect := func(wanted ...map[string]any) {
		t.Helper()
		var got map[string]any
		if err := yaml.UnmarshalStrict([]byte(contentsOf(t, in)[restoreConfigPath]), &got); err != nil {
			t.Fatal(err)
		}
		for _, want := range wanted {
			for key, value := range want {
				if got[key] != value {
					t.Errorf("%s is %#v, want %#v", key, got[key], value)
				}
			}
		}
	}
	expect(always, ofTheHost)
	s3.S3CredentialSecret = nil
	expect(always, map[string]any{"etcd-s3-proxy": nil, "etcd-s3-endpoint-ca": nil, "etcd-s3-skip-ssl-verify": nil, "etcd-s3-access-key": nil})
}
