package render

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

const someProxy = "http://proxy.example.org:3128"

func TestProxyInEveryNotation(t *testing.T) {
	inFile := func(path, format string) func(*Input, string) {
		return func(in *Input, excluded string) { addFile(in, path, fmt.Sprintf(format, someProxy, excluded)) }
	}
	notations := map[string]func(in *Input, excluded string){
		"field": func(in *Input, excluded string) {
			in.Config.AgentConfig.Proxy = &bootstrapv1.Proxy{HTTPSProxy: someProxy, NoProxy: strings.Fields(strings.ReplaceAll(excluded, ",", " "))}
		},
		"kubelet": func(in *Input, excluded string) {
			in.Config.AgentConfig.Kubelet = &bootstrapv1.ComponentConfig{ExtraEnv: map[string]string{"HTTPS_PROXY": someProxy, "NO_PROXY": excluded}}
		},
		"default":   inFile("/etc/default/rke2-server", "# NO_PROXY=*\nHTTPS_PROXY=%s\nNO_PROXY=%s\n"),
		"sysconfig": inFile("/etc/sysconfig/rke2-server", "https_proxy=%q\nno_proxy=%q\n"),
		"unit":      inFile("/etc/systemd/system/rke2-server.service.d/proxy.conf", "[Service]\nEnvironment=\"HTTPS_PROXY=%s\" \"NO_PROXY=%s\"\n"),
	}
	const lacksHosts = "warning: between etcd members"
	for _, c := range []struct {
		keys, excluded string
		want           []string
	}{
		{"", "", []string{lacksHosts}},
		{"", "localhost,127.0.0.1,0.0.0.0,.example.org,169.254.169.254", []string{lacksHosts}},
		{"service-cidr=10.46.0.0/16", "10.42.0.0/16,10.46.0.0/16,10.46.0.1", []string{lacksHosts}},
		{"", "192.168.*", []string{lacksHosts, "warning: ignores the entry 192.168.*"}},
		{"", "192.168.0.0/24", nil},
		{"", ".example.org,10.0.0.0/8", nil},
		{"", "192.0.2.1,192.0.2.2,192.0.2.3", nil},
		{"", "*", nil},
		{"node-ip=192.0.2.1", "192.168.0.0/24", []string{"warning: lacks the node's address 192.0.2.1"}},
		{"node-ip=192.0.2.1", "192.0.2.0/24", nil},
	} {
		for name, write := range notations {
			t.Run(c.excluded+"/"+name, func(t *testing.T) {
				in := withKeys(t, inField, c.keys, "")
				write(&in, c.excluded)
				expectConflicts(t, in, c.want...)
			})
		}
	}
}

func TestFilesWithoutEffect(t *testing.T) {
	const (
		server   = "/etc/default/rke2-server"
		agent    = "/etc/default/rke2-agent"
		complete = "HTTPS_PROXY=" + someProxy + "\nNO_PROXY=10.0.0.0/8\n"
		proxy    = "Config: {agentConfig: {proxy: {httpsProxy: 'http://p', noProxy: [%s]}}}"
		mirror   = "Config: {privateRegistriesConfig: {mirrors: {docker.io: {endpoint: [m.example.org]}}}}"
	)
	for name, c := range map[string]struct {
		spec  string
		files map[string]string
		want  string
	}{
		"only HTTP":                 {"Config: {agentConfig: {proxy: {httpProxy: 'http://p'}}}", nil, "warning: noProxy: plain HTTP connections"},
		"only containerd":           {"", map[string]string{server: "CONTAINERD_HTTPS_PROXY=" + someProxy}, ""},
		"export":                    {"", map[string]string{server: "export HTTPS_PROXY=" + someProxy}, "warning: begin with export"},
		"the other service":         {"", map[string]string{agent: complete}, "warning: the node runs rke2-server"},
		"both services":             {"", map[string]string{agent: complete, server: complete}, ""},
		"a worker":                  {"Role: 3", map[string]string{agent: "HTTPS_PROXY=" + someProxy}, "warning: connections between nodes"},
		"a file adds the list":      {fmt.Sprintf(proxy, ""), map[string]string{server: "NO_PROXY=10.0.0.0/8"}, ""},
		"a file replaces the list":  {fmt.Sprintf(proxy, "192.0.2.0/24"), map[string]string{server: "NO_PROXY=10.0.0.0/8"}, "warning: noProxy: has no effect"},
		"a command adds the list":   {"Config: {preRKE2Commands: ['echo NO_PROXY=$NET >> " + server + "']}", map[string]string{server: "HTTPS_PROXY=http://p"}, ""},
		"registries in both":        {mirror, map[string]string{registriesPath: "configs: {}"}, "warning: instead of privateRegistriesConfig"},
		"another extension":         {"", map[string]string{configDir + "/registries.yml": "mirrors: {}"}, "warning: reads only registries.yaml"},
		"no list of endpoints":      {"", map[string]string{registriesPath: "mirrors: {a.io: {endpoint: secret.example.org}}"}, "fatal: can't read"},
		"a misspelt key":            {"", map[string]string{registriesPath: "configs: {a.io: {tls: {caFile: /a}}}"}, "warning: unknown or repeated key"},
		"cloud-init fills the file": {"", map[string]string{registriesPath: "mirrors: {{ ds.meta_data.mirrors }}"}, ""},
		"a command fills the file": {
			"Config: {preRKE2Commands: ['sed -i s/MIRRORS/$M/ " + registriesPath + "']}", map[string]string{registriesPath: "mirrors: MIRRORS"}, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			in := withKeys(t, inField, "", c.spec)
			for path, content := range c.files {
				addFile(&in, path, content)
			}
			expectConflicts(t, in, c.want)
			NewWithT(t).Expect(fmt.Sprint(conflictsOf(in))).NotTo(Or(ContainSubstring("secret.example"), ContainSubstring("http://p")))
		})
	}
}

func TestRegistriesInEveryNotation(t *testing.T) {
	for _, c := range []struct{ keys, registries, want string }{
		{"", "mirrors: {'*': {endpoint: [m.io]}}", ""},
		{"", "mirrors: {docker.io: {}}", "warning: without an endpoint"},
		{"embedded-registry=true", "mirrors: {'*': {}}", ""},
		{"embedded-registry=true", "mirrors: {docker.io: {rewrite: {a: b}}}", "warning: rewrite: has no effect"},
		{"", "{mirrors: {docker.io: {endpoint: ['https://m.io:5000']}}, configs: {m.io: {}}}", `warning: use "m.io:5000"`},
		{"", "{mirrors: {docker.io: {endpoint: ['m.io:5000']}}, configs: {m.io: {}, 'm.io:5000': {}}}", ""},
		{"disable-default-registry-endpoint=true", "{mirrors: {docker.io: {endpoint: [m.io]}}, configs: {docker.io: {}}}", "warning: has no effect on docker.io"},
	} {
		t.Run(c.registries, func(t *testing.T) {
			field, file, other := withKeys(t, inField, c.keys, ""), withKeys(t, inFile, c.keys, ""), withKeys(t, inExtraConfig, c.keys+" private-registry=/r", "")
			NewWithT(t).Expect(yaml.Unmarshal([]byte(c.registries), &field.Config.PrivateRegistriesConfig)).To(Succeed())
			addFile(&file, registriesPath, c.registries)
			addFile(&other, "/r", c.registries)
			for _, in := range []Input{field, file, other} {
				expectConflicts(t, in, c.want)
			}
		})
	}
}

func TestAFileThatDropsTheEndpointFromTheCertificate(t *testing.T) {
	const known, unknown = "Cluster: {EndpointHost: api.example}", ""
	for _, c := range []struct{ cluster, content, want string }{
		{known, "tls-san: [a.example]", "warning: files[0]: replaces the names"},
		{unknown, "tls-san: [a.example]", "warning: write tls-san+"},
		{known, "tls-san: [a.example, api.example]", ""},
		{unknown, "tls-san+: [a.example]", ""},
	} {
		in := withKeys(t, inField, "", c.cluster)
		in.ClusterUnknown = c.cluster == unknown
		addFile(&in, configPath+".d/a.yaml", c.content)
		expectConflicts(t, in, c.want)
	}
}

func TestTheCISProfileNeedsTheKernelDefaults(t *testing.T) {
	in := withKeys(t, inField, "profile=cis", "")
	addFile(&in, configPath+".d/a.yaml", "protect-kernel-defaults: false")
	expectConflicts(t, in, "fatal: requires protect-kernel-defaults")
}
