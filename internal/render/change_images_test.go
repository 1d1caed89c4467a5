package render

import (
	"testing"
)

func TestChangedDataImageIsNotReversible(t *testing.T) {
	etcd := func(image string) string {
		return "serverConfig: {etcd: {customConfig: {overrideImage: " + image + "}}}"
	}
	dropIn := func(content string) string {
		return "files: [{path: " + configPath + ".d/a.yaml, content: '" + content + "'}]"
	}
	for _, c := range []struct {
		from, to   string
		reversible bool
	}{
		{from: etcd("etcd:v3.5.26"), to: etcd("etcd:v3.6.7")},
		{from: etcd("etcd:v3.5.26")},
		{to: etcd("etcd:v3.6.7")},
		{to: "serverConfig: {kubeAPIServer: {overrideImage: kubernetes:v1.37.0}}"},
		{from: dropIn("etcd-image: etcd:v3.5.26"), to: dropIn("etcd-image: etcd:v3.6.7")},
		{from: dropIn("kube-apiserver-image: kubernetes:v1.36.0")},
		{from: dropIn("etcd-image: a"), to: dropIn("{etcd-image: a, kube-scheduler-image: b}"), reversible: true},
		{from: etcd("a"), to: etcd("a") + ", agentConfig: {kubeletPath: /a}", reversible: true},
		{to: "serverConfig: {kubeScheduler: {overrideImage: kubernetes:v1.37.0}}", reversible: true},
	} {
		if got := mustChange(t, running(t, c.from), running(t, c.to)).Reversible; got != c.reversible {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

func TestAirGappedSourceIsOnlyAMirror(t *testing.T) {
	for address, want := range map[string]string{
		"": "", "https://github.com/rancher/rke2/releases/download/": "", "http://mirror.example/rke2/": "http://mirror.example/rke2",
	} {
		in := running(t, "agentConfig: {airGapped: true, airGappedChecksum: AB, proxy: {httpProxy: 'http://proxy'}, install: {artifactURL: '"+address+"'}}")
		got := mustChange(t, in, in).Source
		if !got.AirGapped || got.Checksum != "ab" || got.ArtifactURL != want || (len(got.Environment) > 0) != (want != "") {
			t.Errorf("%q: got %+v", address, got)
		}
	}
}
