package nodetask

import (
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/version"
)

// demandsOf returns the demands of the upgrade of a server to a minor version.
func demandsOf(minor int) []release.Demand {
	before := release.Node{Server: true, Version: version.Version{Major: 1, Minor: minor - 1, Patch: 99}}
	return release.Demands(before, before.With(version.Version{Major: 1, Minor: minor, Patch: 99}))
}

func TestAHostTestsTheDemandsOnItsFilesAfterTheChange(t *testing.T) {
	const (
		cgroupV2, cgroupV1 = "/sys/fs/cgroup/cgroup.controllers", "cgroup v1"
		first, later       = configFile + ".d/10.yaml", configFile + ".d/20.YML"
		kubelet            = dataDir + "/agent/etc/kubelet.conf.d/"
		allow, removed     = "kubelet-arg:\n  - fail-cgroupv1=false\n", "kubelet-arg+: [--pod_infra_container_image=s3cret]"
		gate               = "featureGates:\n  SidecarContainers: true\n"
	)
	type files = map[string]string
	allowInSpec := []hostchange.Setting{{Key: "kubelet-arg", List: true, New: []string{"fail-cgroupv1=false"}}}
	for name, c := range map[string]struct {
		minor    int
		host     files
		settings []hostchange.Setting
		changed  files // an empty content removes the file
		blocked  string
	}{
		"cgroup v1":           {minor: 35, blocked: "would not start on this host: the kubelet of Kubernetes 1.35 and later does not start with cgroup v1"},
		"hybrid":              {minor: 35, host: files{"/sys/fs/cgroup/unified/cgroup.controllers": ""}, blocked: cgroupV1},
		"cgroup v2":           {minor: 35, host: files{cgroupV2: ""}},
		"another release":     {minor: 36},
		"allowed by the spec": {minor: 35, settings: allowInSpec},
		"allowed on the host": {minor: 35, host: files{first: allow}},
		"allowed in JSON":     {minor: 35, host: files{first: "{\n  \"debug\": true,\n  \"kubelet-arg\": [\n    \"v=2\",\n    \"fail-cgroupv1=false\"\n  ],\n  \"v\": 1\n}"}},
		"allowed by a change": {minor: 35, changed: files{later: allow}},
		"no longer allowed":   {minor: 35, host: files{first: allow}, changed: files{first: ""}, blocked: cgroupV1},
		"the host replaces":   {minor: 35, settings: allowInSpec, host: files{later: "kubelet-arg: v=2"}, blocked: cgroupV1},
		"in a comment":        {minor: 35, host: files{first: "kubelet-arg:\n# - fail-cgroupv1=false\n- v=2\n"}, blocked: cgroupV1},
		"no file of RKE2":     {minor: 35, host: files{first + ".bak": allow}, blocked: cgroupV1},
		"the kubelet's file":  {minor: 35, host: files{kubelet + "20-cli-config-dir/a.conf": "kind: KubeletConfiguration\nfailCgroupV1: false\n"}},
		"an argument wins":    {minor: 35, host: files{kubelet + "a.conf": "failCgroupV1: false", first: "kubelet-arg: fail-cgroupv1=true"}, blocked: cgroupV1},
		"RKE2's own file":     {minor: 35, host: files{kubelet + "00-rke2-defaults.conf": "failCgroupV1: false"}, blocked: cgroupV1},
		"a removed flag": {
			minor: 35, host: files{cgroupV2: "", first: removed},
			blocked: "for the key kubelet-arg in " + first + ", Kubernetes 1.35 has removed the flag --pod-infra-container-image",
		},
		"a repeated key":       {minor: 35, host: files{cgroupV2: "", first: "kubelet-arg+: [v=2]\n" + removed}, blocked: "has removed the flag"},
		"a key after its plus": {minor: 35, host: files{cgroupV2: "", first: removed + "\nkubelet-arg: v=2\n"}},
		"an unsupported form":  {minor: 35, host: files{cgroupV2: "", first: "  " + removed}, blocked: "the form of the YAML in " + first},
		"with other keys only": {minor: 35, host: files{cgroupV2: "", first: "  debug: true"}},
		"a source of the kubelet": {
			minor: 37, host: files{first: "kubelet-arg: [config=ROOT/kubelet.yaml]", "/kubelet.yaml": gate}, blocked: "in /kubelet.yaml, Kubernetes 1.37 has removed",
		},
		"a corrected source": {
			minor: 37, host: files{first: "kubelet-arg: [config=ROOT/kubelet.yaml]", "/kubelet.yaml": gate, kubelet + "10-cli-config.conf": gate},
			changed: files{"/kubelet.yaml": "maxPods: 200"},
		},
		"a corrected folder": {
			minor: 37, host: files{first: "kubelet-arg: [--config-dir=ROOT/k/]", "/k/a.conf": gate, kubelet + "20-cli-config-dir/a.conf": gate},
			changed: files{"/k/a.conf": "maxPods: 200"},
		},
		"a copy that stays": {minor: 37, host: files{kubelet + "10-cli-config.conf": gate}, blocked: "10-cli-config.conf, Kubernetes 1.37"},
		"a replaced flag":   {minor: 35, host: files{cgroupV2: "", first: removed, later: "kubelet-arg: []"}},
		"a removed gate":    {minor: 37, host: files{kubelet + "a.conf": `{"featureGates": {"A": true, "SidecarContainers": true}}`}, blocked: "SidecarContainers"},
		"ingress-nginx":     {minor: 37, host: files{first: "ingress-controller: ingress-nginx"}, blocked: "only in combination with traefik"},
		"with Traefik":      {minor: 37, host: files{first: "ingress-controller: ingress-nginx", later: "ingress-controller+: traefik"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newFakeHost(t, "server")
			for path, content := range c.host {
				h.write(path, strings.ReplaceAll(content, "ROOT", h.root))
			}
			change := h.change(hostchange.Rotation{})
			change.Demands, change.Settings = demandsOf(c.minor), c.settings
			for path, content := range c.changed {
				change.Files = append(change.Files, hostchange.File{
					Path: h.root + path, Remove: content == "", Content: []byte(content), Owner: h.run("id -u"),
				})
			}
			if c.blocked == "" {
				h.prepare("one", change, Succeeded)
				return
			}
			h.prepare("one", change, Blocked, c.blocked)
			h.want("find . -name '.drover-*'", "")
		})
	}
}
