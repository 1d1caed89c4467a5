package render

import (
	"encoding/base64"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/version"
)

func TestS3IsVerifiedByDefault(t *testing.T) {
	for _, c := range []struct {
		enforce *bool
		want    any
	}{{nil, nil}, {ptr.To(true), nil}, {ptr.To(false), true}} {
		in := firstServer()
		in.Server.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Endpoint: "s3.example", EnforceSSLVerify: c.enforce}
		if got := nodeConfig(t, in)["etcd-s3-skip-ssl-verify"]; got != c.want {
			t.Errorf("enforceSslVerify %v: %v", ptr.Deref(c.enforce, true), got)
		}
	}
}

// With credentials, the settings are in a Secret of the workload cluster, and the machine gets none of them. RKE2
// ignores the Secret if another S3 key is set.
func TestS3FromASecret(t *testing.T) {
	in := everything()
	out, err := Bootstrap(in)
	if err != nil {
		t.Fatal(err)
	}
	config := nodeConfig(t, in)
	for key := range config {
		if strings.HasPrefix(key, "etcd-s3") && key != "etcd-s3" && key != "etcd-s3-config-secret" && key != "etcd-s3-retention" {
			t.Errorf("%s is set", key)
		}
	}
	if config["etcd-s3-config-secret"] != "rke2-etcd-snapshot-s3-config" || config["etcd-s3"] != true {
		t.Errorf("%v", config)
	}
	if strings.Contains(string(out.Data), "etcd-s3-ca.crt") {
		t.Error("the CA of S3 is on the machine")
	}
	in.Version = version.Version{Major: 1, Minor: 30, Patch: 9, Release: 1}
	config = nodeConfig(t, in)
	if config["etcd-s3-access-key"] != "access" || config["etcd-s3-config-secret"] != nil || config["etcd-s3-bucket"] != "bucket" {
		t.Errorf("before the Secret was known: %v", config)
	}
}

// withBucket makes the machine a new first server with a bucket and credentials.
func withBucket(in *Input) {
	*in = restoredServer()
	in.Restore, in.Contents.S3.SessionToken = "", "session"
}

// With a key of the user, RKE2 would ignore the Secret, so config.yaml has all settings.
func TestUsersS3Keys(t *testing.T) {
	const dropIn, key = configPath + ".d/s3.yaml", "etcd-s3-timeout: 9m\n"
	packed, err := compress([]byte(key))
	if err != nil {
		t.Fatal(err)
	}
	files := func(f bootstrapv1.File) bootstrapv1.RKE2ConfigSpec {
		return bootstrapv1.RKE2ConfigSpec{Files: []bootstrapv1.File{f}}
	}
	for name, c := range map[string]struct {
		config bootstrapv1.RKE2ConfigSpec
		field  string
	}{
		"inline":     {files(bootstrapv1.File{Path: dropIn, Content: key}), "files[0]"},
		"JSON":       {files(bootstrapv1.File{Path: dropIn, Content: `{"etcd-s3-timeout":"9m"}`}), "files[0]"},
		"encoded":    {files(bootstrapv1.File{Path: dropIn, Encoding: bootstrapv1.GzipBase64, Content: base64.StdEncoding.EncodeToString(packed)}), "files[0]"},
		"referenced": {files(bootstrapv1.File{Path: dropIn, ContentFrom: &bootstrapv1.FileSource{Secret: &bootstrapv1.FileSourceRef{Name: "a", Key: "b"}}}), "files[0]"},
		"command":    {bootstrapv1.RKE2ConfigSpec{PreRKE2Commands: []string{`printf 'debug: true\netcd-s3-timeout: 9m' >` + dropIn}}, "preRKE2Commands"},
		"comment":    {files(bootstrapv1.File{Path: dropIn, Content: "# " + key}), ""},
		"own Secret": {files(bootstrapv1.File{Path: dropIn, Content: "etcd-s3-config-secret: own"}), ""},
		"manifest":   {files(bootstrapv1.File{Path: defaultDataDir + "/server/manifests/a.yaml", Content: key}), ""},
		"flag":       {bootstrapv1.RKE2ConfigSpec{PostRKE2Commands: []string{"rke2 etcd-snapshot save --etcd-s3-endpoint a:1"}}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			var in Input
			withBucket(&in)
			in.Config, in.Contents.Files = c.config, map[int][]byte{0: []byte(key)}
			config := nodeConfig(t, in)
			out, err := Bootstrap(in)
			if err != nil {
				t.Fatal(err)
			}
			if c.field == "" {
				if config["etcd-s3-config-secret"] == nil || config["etcd-s3-bucket"] != nil || strings.Contains(string(out.Data), "s secret") || len(out.Warnings) > 0 {
					t.Errorf("the Secret is not used: %v, %v", config, out.Warnings)
				}
				return
			}
			for key, want := range map[string]any{
				"etcd-s3-config-secret": nil, "etcd-s3-endpoint": "s3.example:9000", "etcd-s3-bucket": "snapshots", "etcd-s3-endpoint-ca": s3CAPath,
				"etcd-s3-access-key": "access", "etcd-s3-secret-key": "it's secret", "etcd-s3-session-token": "session",
			} {
				if config[key] != want {
					t.Errorf("%s: %v", key, config[key])
				}
			}
			if contentsOf(t, in)[s3CAPath] == "" || strings.Contains(script(&in), "look for S3 settings") {
				t.Error("the CA is missing, or the script resets the key")
			}
			if len(out.Warnings) != 1 || !strings.HasPrefix(out.Warnings[0].String(), c.field+": sets etcd-s3-timeout only for RKE2") {
				t.Errorf("%v", out.Warnings)
			}
		})
	}
}

func TestRetentionInTheBucket(t *testing.T) {
	secret := &corev1.ObjectReference{Name: "s3"}
	for _, c := range []struct {
		retention string
		patch     int
		secret    *corev1.ObjectReference
		want      any
	}{
		{"30", 8, nil, "30"}, {"0", 8, nil, "0"}, {"3", 8, nil, "5"}, {"", 8, nil, nil}, {"30", 7, nil, nil},
		// RKE2 uses the Secret only with the default. The image can also set etcd-snapshot-retention.
		{"30", 8, secret, "5"}, {"", 8, secret, "5"}, {"30", 7, secret, nil},
	} {
		in := firstServer()
		in.Version = version.Version{Major: 1, Minor: 32, Patch: c.patch, Release: 1}
		in.Server.Etcd.BackupConfig = controlplanev1.EtcdBackupConfig{Retention: c.retention, S3: &controlplanev1.EtcdS3{Endpoint: "s3.example", S3CredentialSecret: c.secret}}
		if got := nodeConfig(t, in)["etcd-s3-retention"]; got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

// imageWith is a run on a machine whose image has a file. calls are the lines of the script's drop-in and of its faults.
func imageWith(path, content string, calls ...string) scriptCase {
	return scriptCase{
		change: func(in *Input) {
			withBucket(in)
			in.Config.AgentConfig.DataDir = "/opt/data"
		},
		stub: map[string]string{
			"rke2": writing(path, content) + `; echo "rke2 version v1.36.3+rke2r1 (0123abc)"`, "kubectl": "echo system:node:a",
			"systemctl": `[ "$1" != start ] || { echo start; cat '` + s3ResetPath + `' ` + FaultsPath + ` || true; } >>"$CALLS"`,
		},
		sentinel: true, calls: slices.Concat([]string{"start"}, calls),
	}
}

// withUnit lets systemctl show the unit after a reload, and the user's commands export credentials of their own.
func withUnit(unit string, c scriptCase) scriptCase {
	change := c.change
	c.change = func(in *Input) {
		change(in)
		in.Config.PreRKE2Commands = []string{"export AWS_ACCESS_KEY_ID=script"}
	}
	c.stub["systemctl"] = `[ "$1" != daemon-reload ] || : >/run/loaded; [ "$1" != cat ] || [ ! -e /run/loaded ] || echo ` + quote(unit) + "\n" + c.stub["systemctl"]
	return c
}

var credentialsAreReset = []string{
	`etcd-s3-access-key: ""`, `etcd-s3-secret-key: ""`, `etcd-s3-session-token: ""`,
	"the machine sets etcd-s3-access-key etcd-s3-secret-key etcd-s3-session-token without effect: use the fields of serverConfig.etcd.backupConfig",
}

var s3Cases = map[string]scriptCase{
	"S3 variables of a drop-in":     withUnit(`Environment="A=b" "AWS_SECRET_ACCESS_KEY=a"`, imageWith("/opt/env", "", credentialsAreReset...)),
	"S3 variables of a unit's file": withUnit("EnvironmentFile=-/opt/env", imageWith("/opt/env", "AWS_SESSION_TOKEN=a", credentialsAreReset...)),
	"empty S3 variables":            withUnit("Environment=AWS_ACCESS_KEY_ID=a\nEnvironmentFile=/opt/env", imageWith("/opt/env", `AWS_ACCESS_KEY_ID=""`)),
	"S3 variables of the script":    withUnit("", imageWith("/opt/env", "")),
	"the retention of config.yaml":  imageWith(configPath, "etcd-s3-retention: \"5\"\n"),
	"S3 keys of the image": imageWith(configPath+".d/zz.YML",
		"# etcd-s3-folder: a\n\"etcd-s3-insecure\": true\netcd-s3-region: x\netcd-s3-endpoint: x\netcd-s3-retention: 9\netcd-s3-timeout: 1h\netcd-s3-proxy: http://u:hunter2@p",
		`etcd-s3-endpoint: "s3.amazonaws.com"`, `etcd-s3-insecure: "false"`, `etcd-s3-proxy: ""`, `etcd-s3-region: "us-east-1"`, `etcd-s3-retention: "5"`, `etcd-s3-timeout: "5m"`,
		"the machine sets etcd-s3-endpoint etcd-s3-insecure etcd-s3-proxy etcd-s3-region etcd-s3-retention etcd-s3-timeout without effect: use the fields of serverConfig.etcd.backupConfig"),
	"S3 variables of the image":         imageWith("/etc/default/rke2-server", "AWS_ACCESS_KEY_ID=a\n", credentialsAreReset...),
	"the image has a bucket of its own": imageWith(configPath+".d/s3.yaml", "etcd-s3-bucket: b\netcd-s3-access-key: a\netcd-s3-secret-key: s\n"),
	"the image has no S3 key":           imageWith(configPath+".d/s3.yaml", "etcd-s3: true\netcd-snapshot-name: etcd-s3-daily\netcd-s3-config-secret: own\n"),
}

func TestDropInsOfAnEarlierMachine(t *testing.T) {
	for name, shell := range shells(t) {
		for want, in := range map[string]Input{"10-image.yaml": joiningServer(), "10-image.yaml ~restore.yaml": restoredServer()} {
			in.Config.PreRKE2Commands = []string{`echo $(LC_ALL=C ls ` + configPath + `.d) >>"$CALLS"; exit 1`}
			host := writing(s3ResetPath, "") + "\n" + writing(restoreConfigPath, "") + "\n" + writing(configPath+".d/10-image.yaml", "") + "\n"
			if got := runScript(t, shell, "if [ \"$0\" = \"$SCRIPT\" ]; then\n"+host+"fi\n"+script(&in), stubs(), false); !slices.Equal(got.calls, []string{want}) {
				t.Errorf("%s, %s: %q, want %q", name, in.Role, got.calls, want)
			}
		}
	}
}

func TestS3SettingsOfLaterReleases(t *testing.T) {
	const lookup, credentials = "bucketLookupType: RKE2 v1.32.4+rke2r1 ", "s3CredentialSecret: RKE2 v1.32.1+rke2r1 "
	for _, c := range []struct {
		patch                           int
		lookup, token, restore, command string
		warning, problem                string
	}{
		{patch: 5, lookup: "dns", token: "t", restore: "r"},
		{patch: 2, lookup: "auto", token: "t", restore: "r"},
		{patch: 1, restore: "r"},
		{patch: 4, lookup: "dns", warning: lookup + "ignores etcd-s3-bucket-lookup-type"},
		{patch: 4, lookup: "path", restore: "r", warning: lookup + "ignores"},
		{patch: 4, lookup: "dns", restore: "r", problem: lookup + "does not support etcd-s3-bucket-lookup-type, and can't download the snapshot: remove the field, or use v1.32.5+rke2r1"},
		{patch: 1, token: "t", warning: credentials + "ignores etcd-s3-session-token"},
		{patch: 1, token: "t", command: "echo etcd-s3-timeout: 9m", warning: credentials + "ignores"},
		{patch: 1, token: "t", restore: "r", problem: credentials + "does not support etcd-s3-session-token"},
	} {
		in := restoredServer()
		in.Version = version.Version{Major: 1, Minor: 32, Patch: c.patch, Release: 1}
		in.Server.Etcd.BackupConfig.S3.BucketLookupType, in.Contents.S3.SessionToken, in.Restore = c.lookup, c.token, c.restore
		in.Config.PreRKE2Commands = []string{c.command}
		out, err := Bootstrap(in)
		if (err != nil) != (c.problem != "") || (err != nil && !strings.Contains(err.Error(), c.problem)) {
			t.Errorf("%+v: %v", c, err)
		}
		if got := Problems(out.Warnings).Error(); (got != "") != (c.warning != "") || !strings.Contains(got, c.warning) {
			t.Errorf("%+v: warnings %q", c, got)
		}
	}
}
