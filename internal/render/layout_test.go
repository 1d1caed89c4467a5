package render

import (
	"encoding/base64"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// TestConfigLayout pins what commands match: indentation, quotes, and tls-san at the end.
func TestConfigLayout(t *testing.T) {
	in := Input{Role: JoiningServer, Version: testVersion, Token: "0a1b", MemberSuffix: "0a1b2c3d", JoinAddress: "10.0.0.9"}
	in.Cluster = Cluster{EndpointHost: "10.0.0.1", PodCIDRs: []string{"10.45.0.0/16"}}
	in.Server.CNI, in.Server.TLSSan = "flannel", []string{"2001:db8::1", "*.example.org", "yes"}
	in.Server.Etcd.BackupConfig.Retention, in.Server.Etcd.BackupConfig.ScheduleCron = "7", "0 */5 * * *"
	in.Config.AgentConfig.NodeName = "{{ v1.local_hostname }}"
	in.Config.AgentConfig.Kubelet = &bootstrapv1.ComponentConfig{ExtraArgs: []string{"--v=2", "provider-id=a://{{ v1.instance_id }}"}}
	const want = `cluster-cidr: 10.45.0.0/16
cni:
  - flannel
etcd-snapshot-retention: "7"
etcd-snapshot-schedule-cron: 0 */5 * * *
kubelet-arg:
  - --v=2
  - provider-id=a://{{ v1.instance_id }}
node-name: '{{ v1.local_hostname }}'
server: https://10.0.0.9:9345
token: 0a1b
tls-san:
  - 2001:db8::1
  - '*.example.org'
  - "yes"
  - 10.0.0.1
`
	if diff := cmp.Diff(want, filesOf(t, in)[configPath].Content); diff != "" {
		t.Error(diff)
	}
}

// TestConfigKeepsTexts reads config.yaml with the YAML library of RKE2.
func TestConfigKeepsTexts(t *testing.T) {
	for _, text := range []string{
		"0123", "1e3", "0x1F", "0b1", "0o7", "12_3", "1:30", ".inf", "~", "null", "n", "Off", "=", "<<", "2026-01-02", "a: b", "a #b", "#a", "a:", "- a",
		" a", "a ", "\ta", "'", `"`, "*a", "&a", "!a", "|", ">", "%a", "@a", "[a]", "{a}", "---", "a\nb: c", "\n a", "a\r", "ü🐑", strings.Repeat("a b", 90),
	} {
		in := ignited(worker())
		in.Token = text
		var config map[string]any
		if err := yaml.UnmarshalStrict([]byte(contentsOf(t, in)[configPath]), &config); err != nil || config["token"] != text {
			t.Errorf("%q became %#v (%v)", text, config["token"], err)
		}
	}
}

func TestRegistriesLayout(t *testing.T) {
	in := worker()
	registries := &in.Config.PrivateRegistriesConfig
	*registries = bootstrapv1.Registry{Mirrors: map[string]bootstrapv1.Mirror{"10.0.0.1:5000": {Endpoint: []string{"https://a"}}}}
	const mirrors = "mirrors:\n  10.0.0.1:5000:\n    endpoint:\n    - https://a\n"
	if diff := cmp.Diff("configs: null\n"+mirrors, filesOf(t, in)[registriesPath].Content); diff != "" {
		t.Error(diff)
	}
	registries.Configs = map[string]bootstrapv1.RegistryConfig{"a": {}}
	in.Contents.Registries = map[string]RegistrySecrets{"a": {Username: "u", Password: "1p", CA: []byte("a")}}
	const configs = "configs:\n  a:\n    auth:\n      password: 1p\n      username: u\n    tls:\n      ca_file: /etc/rancher/rke2/tls/ca.crt\n"
	if diff := cmp.Diff(configs+mirrors, filesOf(t, in)[registriesPath].Content); diff != "" {
		t.Error(diff)
	}
}

func TestRegistryTLSPaths(t *testing.T) {
	all := RegistrySecrets{CA: []byte("ca"), Cert: []byte("cert"), Key: []byte("key")}
	below := func(dirs ...string) map[string]string {
		files := map[string]string{}
		for _, dir := range dirs {
			files[dir+"ca.crt"], files[dir+"tls.crt"], files[dir+"tls.key"] = "ca\n", "cert\n", "key\n"
		}
		return files
	}
	for name, c := range map[string]struct {
		other RegistrySecrets
		want  map[string]string
	}{
		"one with files": {RegistrySecrets{Username: "u"}, below("", "a/")},
		"the same files": {all, below("", "a/", "b:5000/")},
		"two CAs": {
			RegistrySecrets{CA: []byte("other")},
			map[string]string{"a/ca.crt": "ca\n", "b:5000/ca.crt": "other\n", "a/tls.crt": "cert\n", "a/tls.key": "key\n"},
		},
	} {
		in := ignited(worker())
		in.Config.PrivateRegistriesConfig.Configs = map[string]bootstrapv1.RegistryConfig{"a": {}, "b:5000": {}}
		in.Contents.Registries = map[string]RegistrySecrets{"a": all, "b:5000": c.other}
		files, got := contentsOf(t, in), map[string]string{}
		for path, content := range files {
			if rest, ok := strings.CutPrefix(path, registriesTLSDir+"/"); ok {
				got[rest] = content
			}
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s:\n%s", name, diff)
		}
		var document registriesFile
		if err := yaml.UnmarshalStrict([]byte(files[registriesPath]), &document); err != nil {
			t.Fatal(err)
		}
		for registry, secrets := range in.Contents.Registries {
			if len(secrets.CA) > 0 && files[document.Configs[registry].TLS.CAFile] != string(secrets.CA)+"\n" {
				t.Errorf("%s: %s has the CA of another registry", name, registry)
			}
		}
	}
}

// TestTextFiles sends each content through files, a manifest and a referenced file, in both formats.
func TestTextFiles(t *testing.T) {
	for given, want := range map[string]string{
		"a: b": "a: b\n", "a: b\n\n\n": "a: b\n", "": "", "\n": "", " a \n\n b ": " a \n\n b \n", "a\r\nb\r": "a\nb\n",
		"\ufeff#!/bin/sh\r\nls": "#!/bin/sh\nls\n", "\ufeffa: b\r\n---\r\n\ufeffc: d\r\n": "a: b\n---\nc: d\n",
		"\x1b[1mbold": "\x1b[1mbold\n", "#!/bin/sh\r\n# \xfc\r\n": "#!/bin/sh\n# \xfc\n",
		"#!/bin/sh\n\x00\r\n": "#!/bin/sh\n\x00\r\n", "\xff\xfea\x00\r\x00\n\x00": "\xff\xfea\x00\r\x00\n\x00", "\x01\r\n\x02": "\x01\r\n\x02", "\x80\r\n": "\x80\r\n",
	} {
		in := firstServer()
		in.Config.Files = []bootstrapv1.File{
			{Path: "/text", ContentFrom: &noSource},
			{Path: "/exact", Encoding: bootstrapv1.Base64, Content: byteOrderMark + base64.StdEncoding.EncodeToString([]byte(given)) + "\r\n"},
		}
		in.Config.AgentConfig.ResolvConf = &corev1.ObjectReference{Name: "a"}
		in.Contents = Contents{Files: map[int][]byte{0: []byte(given)}, ResolvConf: []byte(given), Manifests: map[string][]byte{"m": []byte(given)}}
		written, err := writtenFiles(parse(t, mustBootstrap(t, in)))
		if err != nil {
			t.Fatal(err)
		}
		inIgnition := contentsOf(t, ignited(in))
		for path, want := range map[string]string{"/text": want, "/exact": given, resolvConfPath: want, in.dataPath("server", "manifests", "m"): want} {
			delivered := (&file{path: path}).delivered(&in).path
			if string(written[delivered]) != want || inIgnition[path] != want {
				t.Errorf("%s: %q became %q, and %q with Ignition; want %q", path, given, written[delivered], inIgnition[path], want)
			}
		}
	}
}

func TestUserDataFromWindows(t *testing.T) {
	for name, c := range map[string]struct {
		format bootstrapv1.Format
		config string
	}{
		"cloud-config": {bootstrapv1.CloudConfig, "#cloud-config\nbootcmd:\n- |\n  a\n  b\n"},
		"Butane":       {bootstrapv1.Ignition, "variant: fcos\nversion: 1.4.0\nstorage:\n  files:\n  - path: /a\n    contents:\n      inline: |\n        a\n"},
		"Ignition":     {bootstrapv1.Ignition, "{\"ignition\":\n{\"version\": \"3.3.0\"}}\n"},
	} {
		in := worker()
		in.Config.AgentConfig.Format, in.Config.AgentConfig.AdditionalUserData.Config = c.format, c.config
		want := mustBootstrap(t, in)
		in.Config.AgentConfig.AdditionalUserData.Config = byteOrderMark + strings.ReplaceAll(c.config, "\n", "\r\n")
		if !slices.Equal(mustBootstrap(t, in), want) {
			t.Errorf("%s: the data differ", name)
		}
	}
}

func TestPreviousCISScriptGetsAWarning(t *testing.T) {
	in := worker()
	in.Config.AgentConfig.CISProfile, in.Config.Files = bootstrapv1.CIS, []bootstrapv1.File{{Path: "/opt/rke2-cis-script.sh"}}
	if _, warnings := Check(in); len(warnings) != 1 || !strings.Contains(warnings[0].String(), "files[0]: Drover prepares the machine") {
		t.Error(warnings)
	}
}
