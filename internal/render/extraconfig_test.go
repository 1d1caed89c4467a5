package render

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/version"
)

type extraConfig = map[string]apiextensionsv1.JSON

// withExtra sets extraConfig from YAML, which is read as kubectl reads a manifest.
func withExtra(t *testing.T, in Input, text string) Input {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &in.Config.AgentConfig.ExtraConfig); err != nil {
		t.Fatal(err)
	}
	return in
}

func TestExtraConfig(t *testing.T) {
	in := withExtra(t, firstServer(), `
node-ip: "{{ ds.meta_data.local_ipv4 }}"
node-external-ip: [192.0.2.1, "2001:db8::1"]
node-external-ip+: 192.0.2.2
kubelet-arg+: [b=2, null]
disable+: own-chart
tls-san-security: false
debug: "true"
v: 4
write-kubeconfig-mode: 644
write-kubeconfig-group: 1000000
helm-job-image: "a\ntoken: b"
default-runtime: "\uFEFFcrun\r\n"
servicelb-namespace: ""
airgap-extra-registry: []
token: null
of-tomorrow: 1.5
`)
	in.Config.AgentConfig.Kubelet = &bootstrapv1.ComponentConfig{ExtraArgs: []string{"a=1"}}
	got := nodeConfig(t, in)
	for key, want := range map[string]any{
		"node-ip": "{{ ds.meta_data.local_ipv4 }}", "node-external-ip": []any{"192.0.2.1", "2001:db8::1", "192.0.2.2"},
		"kubelet-arg": []any{"a=1", "b=2"}, "disable": []any{"own-chart"}, "tls-san-security": false, "debug": "true", "v": 4.0,
		"write-kubeconfig-mode": 644.0, "write-kubeconfig-group": 1e6, "helm-job-image": "a\ntoken: b", "default-runtime": "crun",
		"servicelb-namespace": nil, "airgap-extra-registry": nil, "token": in.Token, "of-tomorrow": 1.5, "kubelet-arg+": nil,
	} {
		if diff := cmp.Diff(want, got[key]); diff != "" {
			t.Errorf("%s:\n%s", key, diff)
		}
	}
	if data := string(mustBootstrap(t, in)); !strings.HasPrefix(data, templateHeader) || !strings.Contains(data, "node-ip: '{{ ds.meta_data.local_ipv4 }}'") {
		t.Errorf("cloud-init does not replace the expression:\n%s", data)
	}
}

func TestEmptyItemsAndBracketsAreOmitted(t *testing.T) {
	in := withExtra(t, firstServer(), `{tls-san+: ["[fd00::2]", null, 1], node-ip: "192.0.2.1,[fd00::3]", node-external-ip: ["[fd00::4]"]}`)
	in.Cluster.EndpointHost, in.Cluster.RegistrationHost = "", ""
	agent := &in.Config.AgentConfig
	agent.NodeLabels, agent.NodeTaints, agent.Kubelet = []string{"", "a=b"}, []string{""}, &bootstrapv1.ComponentConfig{ExtraArgs: []string{" ", "v=2"}}
	in.Server.TLSSan, in.Server.KubeAPIServer = []string{" ", "a.example,[fd00::1]"}, &bootstrapv1.ComponentConfig{ExtraArgs: []string{""}}
	got := nodeConfig(t, in)
	for key, want := range map[string]any{
		"node-label": []any{"a=b"}, "node-taint": nil, "kubelet-arg": []any{"v=2"}, "kube-apiserver-arg": nil,
		"tls-san": []any{"a.example,fd00::1", "fd00::2", "1"}, "node-ip": "192.0.2.1,fd00::3", "node-external-ip": []any{"fd00::4"},
	} {
		if diff := cmp.Diff(want, got[key]); diff != "" {
			t.Errorf("%s:\n%s", key, diff)
		}
	}
}

func TestExtraConfigFindings(t *testing.T) {
	old, cloud, mirrored := firstServer(), worker(), worker()
	old.Version = version.Version{Major: 1, Minor: 31, Patch: 2, Release: 1}
	cloud.Server.CloudProviderName = "external"
	mirrored.Config.PrivateRegistriesConfig.Mirrors = map[string]bootstrapv1.Mirror{"a": {}}
	server, template, config := firstServer(), Input{Role: Worker, Shared: true}, Input{Role: Worker}
	for _, c := range []struct {
		in                    Input
		text, refused, warned string
	}{
		{server, "token: hunter2", "[token]: Drover manages token: use the Secret <cluster>-token", ""},
		{server, "t: hunter2", "Drover manages token", ""},
		{server, "token+: hunter2", "Drover manages token", ""},
		{server, "token=hunter2: a", "a key is not the name of an option", ""},
		{server, "--token: hunter2", "a key is not the name of an option", ""},
		{server, "d: /a", "use agentConfig.dataDir", ""},
		{server, "i: 192.0.2.1", "use the full name node-ip", ""},
		{server, "cluster-reset-restore-path: /a", "use an RKE2Restore", ""},
		{server, "datastore-endpoint: hunter2", "use serverConfig.externalDatastoreSecret", ""},
		{server, "etcd-s3-secret-key: hunter2", "use serverConfig.etcd.backupConfig.s3", ""},
		{server, "disable-apiserver: true", "Drover manages disable-apiserver", ""},
		{server, "cni: flannel", "has a field of its own: use serverConfig.cni", ""},
		{server, "node-label+: [a=b]", "use agentConfig.nodeLabels", ""},
		{server, "cluster-cidr+: 10.0.0.0/8", "use Cluster spec.clusterNetwork.pods.cidrBlocks", ""},
		{server, "debug+: true", "is no list", ""},
		{server, "debug: hunter2", "requires true or false", ""},
		{server, "debug: [true]", "requires true or false", ""},
		{server, "v: hunter2", "requires a whole number", ""},
		{server, "v: 1.5", "requires a whole number", ""},
		{server, "etcd-snapshot-reconcile-interval: 10", "requires a duration", ""},
		{server, "default-runtime: [hunter2]", "requires a string", ""},
		{server, "node-ip: {a: hunter2}", "use a string, a boolean, a number or a list", ""},
		{server, "kubelet-arg+: [{a: hunter2}]", "in quotes", ""},
		{server, "log: " + strings.Repeat("a", maxExtraValue), "more than 16384 bytes", ""},
		{server, "egress-selector-mode: hunter2", "requires agent, cluster, pod or disabled", ""},
		{server, "write-kubeconfig-mode: 0644", "put the mode in quotes", ""},
		{server, "write-kubeconfig-mode: '0440'", "", ""},
		{server, "bind-address: 192.0.2.1", "use serverConfig.bindAddress", ""},
		{worker(), "bind-address: 192.0.2.1", "", ""},
		{worker(), "enable-servicelb: true", "is valid for servers only", ""},
		{template, "enable-servicelb: true", "is valid for servers only", ""},
		{config, "{enable-servicelb: true, tls-san+: a, nonroot-devices: true}", "", ""},
		{cloud, "node-external-ip: 192.0.2.1", "a cloud provider", ""},
		{server, "nodeIP: hunter2", "", "[nodeIP]: is no known key of RKE2 v1.36.3+rke2r1, and RKE2 ignores unknown keys: the nearest key is node-ip"},
		{template, "kubelet-args: [hunter2]", "", "is no key of RKE2 1.31 to 1.37, and RKE2 ignores unknown keys: the nearest key is kubelet-arg"},
		{server, "flannel-backend: none", "", "ignores unknown keys]"},
		{old, "nonroot-devices: true", "", "ignores this key: use v1.31.3+rke2r1 or later"},
		{ignited(worker()), "node-ip: '{{ v1.a }}'", "", "the expression is not evaluated"},
		{server, "secrets-encryption: false", "", "has no effect"},
		{mirrored, "private-registry: /a", "", "instead of privateRegistriesConfig"},
	} {
		problems, warnings := Check(withExtra(t, c.in, c.text))
		for _, kind := range []struct {
			found []Finding
			want  string
		}{{problems, c.refused}, {warnings, c.warned}} {
			got := "[" + Problems(kind.found).Error() + "]"
			if !strings.Contains(got, kind.want) || (kind.want == "") != (len(kind.found) == 0) || strings.Contains(got, "hunter2") {
				t.Errorf("%.60s: got %s, want %q", c.text, got, kind.want)
			}
		}
	}
}

// TestExtraConfigOverridesNothing tries every key that Drover writes.
func TestExtraConfigOverridesNothing(t *testing.T) {
	for _, in := range []Input{everything(), joiningServer(), worker()} {
		for name := range nodeSettings(&in) {
			if refusedKey(&in, name, false) == "" {
				t.Errorf("%s: extraConfig can replace %s", in.Role, name)
			}
		}
	}
}
