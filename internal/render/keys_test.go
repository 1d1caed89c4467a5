package render

import (
	"strings"
	"testing"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/version"
)

func TestKeysAreChecked(t *testing.T) {
	for name, c := range map[string]struct {
		version string
		role    Role
		key     string
		value   any
		want    string
	}{
		"text":              {key: "node-name", value: "a"},
		"list":              {key: "tls-san", value: []string{"a"}},
		"list between ,":    {key: "cluster-cidr", value: "10.0.0.0/8,fd00::/8"},
		"number":            {key: "lb-server-port", value: 7},
		"number as text":    {key: "etcd-snapshot-retention", value: "7"},
		"duration":          {key: "etcd-s3-timeout", value: "5m"},
		"since, reached":    {key: "etcd-s3-retention", value: 3, version: "v1.32.8+rke2r1"},
		"since, next minor": {key: "etcd-s3-retention", value: 3, version: "v1.36.0+rke2r1"},
		"since, not yet": {
			key: "etcd-s3-retention", value: 3, version: "v1.32.7+rke2r1",
			want: "RKE2 v1.32.7+rke2r1 does not support the key etcd-s3-retention of config.yaml yet: remove the field, or use v1.32.8+rke2r1 or later",
		},
		"since, minor before": {
			key: "helm-controller-arg", value: []string{"a"}, version: "v1.31.14+rke2r1", want: "or use v1.33.13+rke2r2 or later",
		},
		"unknown":    {key: "cluster-init", value: true, want: "RKE2 v1.36.3+rke2r1 does not support the key cluster-init of config.yaml: remove"},
		"of servers": {key: "tls-san", value: []string{"a"}, role: Worker, want: "the key tls-san of config.yaml is valid for servers only"},
		"no number":  {key: "etcd-snapshot-retention", value: "many", want: `requires a whole number, not "many": correct the field`},
		"no duration": {
			key: "etcd-s3-timeout", value: "5 minutes", want: `requires a duration such as 10m, not "5 minutes": correct the field`,
		},
		"no flag": {key: "selinux", value: "hunter2", want: "the key selinux of config.yaml requires true or false, not a value of type string"},
		"no text": {key: "token", value: []string{"hunter2"}, want: "the key token of config.yaml requires a string, not a value of type []string"},
		"no list": {key: "tls-san", value: true, want: "requires a list of strings"},
	} {
		t.Run(name, func(t *testing.T) {
			v := testVersion
			if c.version != "" {
				var err error
				if v, err = version.Parse(c.version); err != nil {
					t.Fatal(err)
				}
			}
			if c.role == 0 {
				c.role = FirstServer
			}
			got := checkKey(c.role, v, c.key, c.value)
			if !strings.Contains(got, c.want) || (c.want == "" && got != "") {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
			if strings.Contains(got, "hunter2") {
				t.Errorf("the text holds a secret: %s", got)
			}
		})
	}
}

// TestKeyErrorsNameTheField renders a config from the API to the error.
func TestKeyErrorsNameTheField(t *testing.T) {
	in := firstServer()
	in.Server.Etcd.BackupConfig = controlplanev1.EtcdBackupConfig{Retention: "a few"}
	_, err := Bootstrap(in)
	want := `serverConfig.etcd.backupConfig.retention: the key etcd-snapshot-retention of config.yaml requires a whole number, ` +
		`not "a few": correct the field`
	if err == nil || err.Error() != want {
		t.Errorf("got  %v\nwant %s", err, want)
	}
	for _, other := range []version.Version{{Major: 1, Minor: 30, Patch: 1, Release: 1}, {Major: 1, Minor: 38, Release: 1}} {
		in.Version = other
		if _, err := Bootstrap(in); err != nil {
			t.Errorf("%s, which the table says nothing about: %v", other, err)
		}
	}
}

func TestDataDirIsAbsolute(t *testing.T) {
	in := worker()
	in.Config.AgentConfig.DataDir = "rke2"
	if _, err := Bootstrap(in); err == nil || !strings.HasPrefix(err.Error(), `agentConfig.dataDir: "rke2" is not absolute`) {
		t.Error(err)
	}
}

// TestKeysOfAllReleases renders everything for every release of the table.
func TestKeysOfAllReleases(t *testing.T) {
	for minor := release.FirstMinor; minor <= release.LastMinor; minor++ {
		for _, in := range []Input{everything(), joiningServer(), worker(), airGapped()} {
			in.Version.Minor, in.Version.Patch = minor, 0
			if _, err := Bootstrap(in); err != nil {
				t.Errorf("%s %s: %v", in.Version, in.Role, err)
			}
		}
	}
}

func TestProfile(t *testing.T) {
	for _, c := range []struct {
		minor      int
		asked, got string
		want       string
	}{
		{36, "cis", "cis", ""}, {36, "cis-1.23", "cis", ""}, {30, "cis-1.23", "cis-1.23", ""}, {24, "cis-1.6", "cis-1.6", ""},
		{36, "cis-1.6", "", `agentConfig.cisProfile: RKE2 1.25 and later do not support the profiles cis-1.5 and cis-1.6: use "cis"`},
		{36, "etcd", "etcd", ""}, {31, "etcd", "", `does not support the profile etcd: use 1.31.10, 1.32.6, 1.33.2 or later`},
		{37, "cis-1.5", "", `do not support the profiles cis-1.5`}, {38, "cis-1.23", "cis", ""},
	} {
		in := worker()
		in.Version.Minor = c.minor
		setField(t, &in, "agentConfig.cisProfile", c.asked)
		if c.want != "" {
			if _, err := Bootstrap(in); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: got %v, want %s", c.asked, err, c.want)
			}
			continue
		}
		if got := nodeConfig(t, in)["profile"]; got != c.got {
			t.Errorf("1.%d, %s: profile %v, want %s", c.minor, c.asked, got, c.got)
		}
	}
}
