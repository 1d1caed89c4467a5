package render

import (
	"encoding/base64"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/version"
)

// running returns the input of a server with a spec in YAML.
func running(t *testing.T, text string) Input {
	t.Helper()
	var spec controlplanev1.RKE2ControlPlaneSpec
	if err := yaml.UnmarshalStrict([]byte("{"+text+"}"), &spec); err != nil {
		t.Fatal(err)
	}
	in := Input{Role: JoiningServer, Version: testVersion, Config: spec.RKE2ConfigSpec, Server: spec.ServerConfig}
	in.Contents, in.ExtraPaths = placeholders(&in.Config), spec.Rollout.InPlace.ExtraPaths
	if spec.Version != "" {
		var err error
		if in.Version, err = version.Parse(spec.Version); err != nil {
			t.Fatal(err)
		}
	}
	return in
}

func TestReplacementReasons(t *testing.T) {
	const (
		ip      = "{{ ds.meta_data.local_ipv4 }}"
		because = " needs a replacement, because "
		jinja   = because + hasExpression
		dropIn  = configPath + ".d/a.yaml"
	)
	file := func(path, content string) string { return "files: [{path: " + path + ", content: '" + content + "'}]" }
	command := func(text string) string { return ", preRKE2Commands: ['" + text + "']" }
	used := func(field string) string {
		return "files[" + registriesPath + "]:" + because + "spec." + field + " uses the file " + registriesPath + " at the first boot" + pathAdvice
	}
	registries := file(registriesPath, "a")
	mirror := func(more string) string {
		return "privateRegistriesConfig: {mirrors: {a: {endpoint: ['http://" + ip + "']}" + more + "}}"
	}
	for name, c := range map[string]struct{ from, to, both, want string }{
		"new expression":       {to: "serverConfig: {tlsSan: ['" + ip + "']}", want: "serverConfig.tlsSan:" + jinja},
		"beside an expression": {from: "serverConfig: {tlsSan: ['" + ip + "']}", to: "serverConfig: {tlsSan: [a, '" + ip + "']}"},
		"expression in a key":  {to: "agentConfig: {extraConfig: {log: '" + ip + "'}}", want: "agentConfig.extraConfig[log]:" + jinja},
		"file with expression": {from: file("/a", "x "+ip), to: file("/a", "y "+ip), want: "files[/a]:" + jinja},
		"Go template":          {from: file("/etc/motd", "{{ .A }}"), to: file("/etc/motd", "{{ .B }}")},
		"Ignition":             {to: file("/etc/motd", ip), both: ", agentConfig: {format: ignition}"},
		"mirrors":              {from: mirror(""), to: mirror(", b: {endpoint: [b]}"), want: "privateRegistriesConfig:" + jinja},
		"unchanged mirrors":    {from: mirror(""), to: mirror("") + "," + file("/etc/motd", "")},
		"environment": {
			from: "agentConfig: {kubelet: {extraEnv: {A: '" + ip + "'}}}", to: "agentConfig: {kubelet: {extraEnv: {A: '" + ip + "', B: b}}}",
			want: "agentConfig.kubelet.extraEnv:" + jinja,
		},
		"source": {
			from: "version: v1.36.2+rke2r1", to: "version: v1.36.3+rke2r1", both: ", agentConfig: {install: {artifactURL: 'http://" + ip + "'}}",
			want: "version:" + because + "only cloud-init evaluates the expression in the source of the release",
		},
		"address":     {to: "agentConfig: {extraConfig: {node-ip: 10.0.0.1}}", want: "agentConfig.extraConfig[node-ip]: needs a replacement"},
		"unknown key": {to: "agentConfig: {extraConfig: {debugg: true}}", want: "agentConfig.extraConfig[debugg]: needs a replacement"},
		"server key":  {to: "agentConfig: {extraConfig: {enable-servicelb: true}}", want: "agentConfig.extraConfig[enable-servicelb]: needs a replacement"},
		"argument": {
			to:   "agentConfig: {kubelet: {extraArgs: [--provider-id=a]}}",
			want: "agentConfig.kubelet.extraArgs:" + because + "a running node keeps its provider-id",
		},
		"other argument": {from: "agentConfig: {kubelet: {extraArgs: [provider-id=a]}}", to: "agentConfig: {kubelet: {extraArgs: [v=2, provider-id=a]}}"},
		"profile":        {from: "version: v1.30.9+rke2r1", to: "version: v1.31.5+rke2r1", both: ", agentConfig: {cisProfile: cis-1.23}"},
		"credentials": {
			to:   "serverConfig: {etcd: {backupConfig: {s3: {endpoint: a, s3CredentialSecret: {name: a}}}}}",
			want: "serverConfig.etcd.backupConfig.s3.s3CredentialSecret:" + because + "the first boot decides whether RKE2 reads the settings of S3 from a Secret",
		},
		"kernel":          {to: file("/etc/sysctl.d/a.conf", "a"), want: "files[/etc/sysctl.d/a.conf]:" + because + unknownPath},
		"drop-in of RKE2": {to: file("/etc/systemd/system/rke2-server.service.d/a.conf", "a")},
		"CA": {
			to: file("/data/server/tls/server-ca.key", "a"), both: ", agentConfig: {dataDir: /data}",
			want: "files[/data/server/tls/server-ca.key]:" + because + "the file belongs to the state of the node",
		},
		"path in a command":    {to: registries, both: command("sed -i s/a/b/ " + registriesPath), want: used("preRKE2Commands")},
		"pattern in a command": {to: registries, both: command("sed -i s/a/b/ /etc/rancher/rke2/*.yaml"), want: used("preRKE2Commands")},
		"path in two words":    {to: registries, both: command("cd /etc/rancher/rke2/; echo >>registries.yaml"), want: used("preRKE2Commands")},
		"another directory":    {to: registries, both: command("cat /etc/registries.yaml " + registriesPath + ".d/b")},
		"path in a script": {
			from: "files: [{path: /opt/run.sh, content: rm " + registriesPath + "}]",
			to:   "files: [{path: /opt/run.sh, content: rm " + registriesPath + "}, {path: " + registriesPath + "}]", want: used("files"),
		},
		"path in a unit": {
			to: registries, want: used("agentConfig.additionalUserData"),
			both: ", agentConfig: {format: ignition, additionalUserData: {config: '{systemd: {units: [{contents: ExecStart=rm " + registriesPath + "}]}}'}}",
		},
		"path in bootcmd": {
			to: registries, want: used("agentConfig.additionalUserData"),
			both: ", agentConfig: {additionalUserData: {data: {bootcmd: '[[rm, " + registriesPath + "]]'}}}",
		},
		"edited registries": {
			to: "privateRegistriesConfig: {mirrors: {a: {endpoint: [a]}}}", both: command("echo >>" + registriesPath),
			want: "privateRegistriesConfig:" + because + "spec.preRKE2Commands uses the file " + registriesPath + " at the first boot" + pathAdvice,
		},
		"placeholder": {
			to: "serverConfig: {tlsSan: [NODE_IP]}", both: command(`sed -i "s/NODE_IP/$ip/" ` + configPath),
			want: "serverConfig.tlsSan:" + because + "spec.preRKE2Commands replaces a placeholder in the value at the first boot",
		},
		"beside a placeholder": {
			from: "serverConfig: {tlsSan: [NODE_IP]}", to: "serverConfig: {tlsSan: [NODE_IP, a]}", both: command(`sed -i "s/NODE_IP/$ip/" ` + configPath),
		},
		"drop-in":          {from: file(dropIn, "{node-name: a}"), to: file(dropIn, "{node-name: a, kubelet-arg+: [v=2]}")},
		"key of a drop-in": {to: file(dropIn, "node-taint: [a]"), want: "files[" + dropIn + "]:" + because + "the key node-taint does not change in place"},
		"broken drop-in":   {to: file(dropIn, "[a"), want: "files[" + dropIn + "]:" + because + "the keys of the file can't be read"},
		"secret drop-in": {
			to:   "files: [{path: " + dropIn + ", contentFrom: {secret: {name: a, key: a}}}]",
			want: "files[" + dropIn + "]:" + because + "a referenced file may set any key of RKE2",
		},
	} {
		t.Run(name, func(t *testing.T) {
			from, to := running(t, strings.TrimPrefix(c.from+c.both, ",")), running(t, c.to+c.both)
			// The way back has the same reasons.
			for _, pair := range [][2]Input{{from, to}, {to, from}} {
				if name == "profile" && pair[1].Version.Minor == 30 {
					continue
				}
				if got := Problems(ReplacementReasons(pair[0], pair[1])).Error(); got != c.want {
					t.Errorf("got  %s\nwant %s", got, c.want)
				}
				if _, err := Change(pair[0], pair[1]); (err == nil) != (c.want == "") || (err != nil && err.Error() != c.want) {
					t.Errorf("Change: %v", err)
				}
			}
		})
	}
}

func TestFilesOfTheImageAreNotRemoved(t *testing.T) {
	with, without := running(t, "files: [{path: /etc/hosts, content: a}]"), running(t, "")
	if written, removed := ReplacementReasons(without, with), ReplacementReasons(with, without); len(written) != 0 || len(removed) != 1 {
		t.Errorf("to write: %v; to remove: %v", written, removed)
	}
}

func TestChange(t *testing.T) {
	packed, err := compress([]byte("\x00binary"))
	if err != nil {
		t.Fatal(err)
	}
	from := running(t, `version: v1.35.3+rke2r1, serverConfig: {tlsSan: [a, "{{ v1.local_hostname }}"], serviceNodePortRange: 1-2},
		agentConfig: {nodeName: "{{ ds.name }}", proxy: {httpsProxy: "http://p", noProxy: ["{{ ds.ip }}"]}},
		files: [{path: /gone}, {path: /same, content: a}, {path: /own, content: "{{ ds.a }}"}]`)
	to := running(t, `version: v1.36.3+rke2r1, serverConfig: {tlsSan: ["{{ v1.local_hostname }}", b]},
		agentConfig: {nodeName: "{{ ds.name }}", proxy: {httpsProxy: "http://p", noProxy: ["{{ ds.ip }}"]}, extraConfig: {v: 2}, install: {artifactURL: "http://m"}},
		files: [{path: /own, content: "{{ ds.a }}"}, {path: /same, content: YQo=, encoding: base64, permissions: "644", owner: root},
		{path: `+configPath+`, content: a}, {path: `+ScriptPath+`, content: a}, {path: /braces, content: "{{ '{{' }} a"}]`)
	to.Config.Files = append(to.Config.Files, bootstrapv1.File{
		Path: "new/../packed", Owner: ":adm", Permissions: "600", Encoding: bootstrapv1.GzipBase64, Content: base64.StdEncoding.EncodeToString(packed),
	})
	to.ExtraPaths = []string{"/*"}
	const direct = "localhost,127.0.0.0/8,::1,10.42.0.0/16,10.43.0.0/16,.svc,.cluster.local"
	want := hostchange.Change{
		Service: "server", DataDir: defaultDataDir, From: "v1.35.3+rke2r1", To: "v1.36.3+rke2r1",
		Source: hostchange.Source{
			ArtifactURL: "http://m", Environment: []string{"HTTPS_PROXY=http://p", "https_proxy=http://p", "NO_PROXY=" + direct, "no_proxy=" + direct},
		},
		Settings: []hostchange.Setting{
			{Key: "service-node-port-range", Old: []string{"1-2"}},
			{Key: "tls-san", List: true, Old: []string{"a"}, New: []string{"b"}},
			{Key: "v", Plain: true, New: []string{"2"}},
		},
		Files: []hostchange.File{
			{Path: "/braces", Owner: ownerRoot, Mode: "0644", Content: []byte("{{ a\n")}, {Path: "/gone", Remove: true},
			{Path: "/packed", Owner: "root:adm", Mode: "0600", Content: []byte("\x00binary")},
		},
	}
	want.Demands = release.Demands(Node(from), Node(to))
	if diff := cmp.Diff(want, mustChange(t, from, to)); diff != "" || len(want.Demands) == 0 {
		t.Error(diff)
	}
}

func TestChangeKeepsTheSecretOfTheBucketInUse(t *testing.T) {
	server := func(release, backup string) Input {
		return running(t, "version: "+release+", serverConfig: {etcd: {backupConfig: {s3: {endpoint: a, s3CredentialSecret: {name: a}}, "+backup+"}}}")
	}
	from := server("v1.36.2+rke2r1", "retention: '9'")
	guard := hostchange.Setting{Key: "etcd-s3-retention", Old: []string{"5"}, New: []string{"5"}}
	for name, c := range map[string]struct {
		to   Input
		want []hostchange.Setting
	}{
		"nothing": {to: from},
		"release": {server("v1.36.3+rke2r1", "retention: '9'"), []hostchange.Setting{guard}},
		"retention": {
			server("v1.36.2+rke2r1", "retention: '8'"),
			[]hostchange.Setting{guard, {Key: "etcd-snapshot-retention", Old: []string{"9"}, New: []string{"8"}}},
		},
	} {
		if diff := cmp.Diff(c.want, mustChange(t, from, c.to).Settings); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestReversible(t *testing.T) {
	const external = ", serverConfig: {externalDatastoreSecret: {name: a}}"
	for _, c := range []struct {
		from, to, both string
		role           Role
		want           bool
	}{
		{"v1.36.2+rke2r1", "v1.36.3+rke2r1", "", JoiningServer, true},
		{"v1.35.7+rke2r1", "v1.36.3+rke2r1", "", JoiningServer, false},
		{"v1.35.7+rke2r1", "v1.36.3+rke2r1", external, JoiningServer, false},
		{"v1.35.7+rke2r1", "v1.36.3+rke2r1", "", Worker, true},
		{"v1.33.10+rke2r1", "v1.33.11+rke2r1", "", JoiningServer, false},
		{"v1.33.10+rke2r1", "v1.33.11+rke2r1", external, JoiningServer, true},
		{"v1.99.1+rke2r1", "v1.99.2+rke2r1", "", JoiningServer, false},
		{"v1.99.1+rke2r1", "v1.99.1+rke2r1", "", JoiningServer, true},
	} {
		to := running(t, "version: "+c.to+c.both)
		to.Role = c.role
		if got := mustChange(t, running(t, "version: "+c.from+c.both), to).Reversible; got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
