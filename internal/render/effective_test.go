package render

import (
	"encoding/base64"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/effective"
)

func effectiveOfSpec(t *testing.T, text string) effective.Config {
	t.Helper()
	var spec controlplanev1.RKE2ControlPlaneSpec
	NewWithT(t).Expect(yaml.UnmarshalStrict([]byte(text), &spec)).To(Succeed())
	return Effective(Input{Role: FirstServer, Config: spec.RKE2ConfigSpec, Server: spec.ServerConfig, Cluster: Cluster{EndpointHost: "api.example.com"}})
}

func TestEffectiveKnowsWhereEachItemIsWritten(t *testing.T) {
	g := NewWithT(t)
	const late, early = configPath + ".d/b.YML", configPath + ".d/a.yaml"
	config := effectiveOfSpec(t, `
serverConfig: {tlsSan: [a.example.com, a.example.com, b.example.com], kubeAPIServer: {extraEnv: {B: "2", A: "1"}}}
agentConfig:
  kubelet: {extraArgs: ["", " v=1"]}
  extraConfig: {kubelet-arg+: ["", v=2], debug: true}
files:
- {path: `+late+`, encoding: base64, content: `+base64.StdEncoding.EncodeToString([]byte(`{"kubelet-arg+": "v=4", "debug": false}`))+`}
- {path: `+early+`, content: "kubelet-arg+: [v=3]\ni: {{ ds.meta_data.local_ipv4 }}"}
- {path: `+configPath+`.d/c.txt, content: "kubelet-arg: [v=5]"}
- {path: `+configPath+`.d/sub/d.yaml, content: "kubelet-arg: [v=6]"}`)

	g.Expect(config.Items("kubelet-arg")).To(Equal([]effective.Item{
		{Text: "v=1", Field: "agentConfig.kubelet.extraArgs[1]"},
		{Text: "v=2", Field: "agentConfig.extraConfig[kubelet-arg+][1]"},
		{Text: "v=3", Field: "files[1].content[kubelet-arg+][0]", File: early},
		{Text: "v=4", Field: "files[0].content[kubelet-arg+]", File: late},
	}))
	g.Expect(config.Items("tls-san")).To(Equal([]effective.Item{
		{Text: "a.example.com", Field: "serverConfig.tlsSan[0]"},
		{Text: "b.example.com", Field: "serverConfig.tlsSan[2]"},
		{Text: "api.example.com", Field: "Cluster spec.controlPlaneEndpoint.host", Added: true},
	}))
	g.Expect(config.Value("kube-apiserver-extra-env")).To(Equal(effective.Item{Text: "B=2", Field: "serverConfig.kubeAPIServer.extraEnv[B]"}))
	g.Expect(config.Value("node-ip")).To(Equal(
		effective.Item{Text: "{{ ds.meta_data.local_ipv4 }}", Field: "files[1].content[i]", File: early, Expression: true}))
	g.Expect(config.IsTrue("debug")).To(BeFalse())
	g.Expect(config.Replaced).To(Equal([]effective.Replaced{
		{Item: effective.Item{Text: "true", Field: "agentConfig.extraConfig[debug][0]"}, Key: "debug", By: late},
	}))
}

func TestAnUnknownFileMakesOnlyEarlierItemsDoubtful(t *testing.T) {
	g := NewWithT(t)
	config := effectiveOfSpec(t, `
serverConfig: {cni: calico}
files:
- {path: `+configPath+`.d/a.yaml, contentFrom: {secret: {name: a, key: a}}}
- {path: `+configPath+`.d/b.yaml, content: "cni: [unclosed"}
- {path: `+configPath+`.d/c.yaml, content: "disable: rke2-coredns,rke2-metrics-server"}`)

	g.Expect(config.Unread).To(Equal([]effective.Unread{
		{Field: "files[0]", File: configPath + ".d/a.yaml"}, {Field: "files[1]", File: configPath + ".d/b.yaml", Invalid: true},
	}))
	g.Expect(config.Value("cni").Doubtful).To(BeTrue())
	g.Expect(config.Value("disable").Doubtful).To(BeFalse())
	g.Expect(config.Contains("disable", "rke2-metrics-server")).To(BeTrue())
}

func TestEffectiveSettingOfTheKubelet(t *testing.T) {
	const own = "/var/lib/rancher/rke2/agent/etc/kubelet.conf.d/"
	for name, c := range map[string]struct{ spec, want string }{
		"a later file": {`files: [{path: ` + own + `50.conf, content: "maxPods: 2"}, {path: ` + own + `40.conf, content: "maxPods: 1"}]`, "2"},
		"the file of the argument is copied": {`{agentConfig: {kubelet: {extraArgs: [config=/z.yaml]}},
  files: [{path: /z.yaml, content: "maxPods: 1"}, {path: ` + own + `50.conf, content: "maxPods: 2"}]}`, "2"},
		"an argument":  {`{agentConfig: {kubelet: {extraArgs: [--max_pods=3]}}, files: [{path: ` + own + `50.conf, content: "maxPods: 2"}]}`, "3"},
		"another file": {`files: [{path: /etc/kubelet.conf, content: "maxPods: 2"}]`, ""},
	} {
		item, _ := effectiveOfSpec(t, c.spec).Kubelet("max-pods", "maxPods")
		NewWithT(t).Expect(item.Text).To(Equal(c.want), name)
	}
}
