package release

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/version"
)

type facts = map[string][]string

func server(t *testing.T, release, config string, known facts) Node {
	t.Helper()
	v, valid := version.OfKubernetes(release)
	if !valid {
		t.Fatal(release)
	}
	n := Node{Version: v, Server: true, Facts: facts{
		Cgroup: {"2"}, Kernel: {"6.1.0"}, Runtime: {"containerd://2.1.4"}, AirGapped: {"false"},
		HelmCharts: {"rke2-traefik", "rke2-security-responder"}, ForeignCRDs: {},
	}}
	for name, values := range known {
		n.Facts[name] = values
	}
	var keys map[string]any
	NewWithT(t).Expect(yaml.Unmarshal([]byte(config), &keys)).To(Succeed())
	for key, value := range keys {
		n.Config.Read(effective.File{Field: "files[0]", Path: "a.yaml"}, effective.Entry{Key: key, Value: value})
	}
	return n
}

// upgrades has a case for each row that is written by hand. want is a part of the only finding, and empty for none.
var upgrades = []struct {
	from, to, config string
	facts            facts
	want             string
}{
	{"1.34.9", "1.35.0-rc1", "", facts{Cgroup: {"1"}}, "does not start with cgroup v1"},
	{"1.34.9", "1.35.7", "kubelet-arg: [--fail_cgroupv1=False]", facts{Cgroup: {"1"}}, ""},
	{"1.34.9", "1.35.7", "kubelet-arg: [fail-cgroupv1=false, fail-cgroupv1]", facts{Cgroup: {"1"}}, "cgroup v1"},
	{"1.35.7", "1.36.3", "", facts{Cgroup: {"1"}}, ""},
	{"1.33.3", "1.33.4", "cni: multus,cilium", facts{Kernel: {"5.4.0-216-generic"}}, "Cilium 1.18"},
	{"1.33.3", "1.33.4", "cni: cilium", facts{Kernel: {"4.18.0-553.el8_10.x86_64"}}, ""},
	{"1.33.3", "1.33.4", "cni: cilium", facts{Kernel: {"5.10.0"}}, ""},
	{"1.34.2", "1.34.3", "cni: calico", nil, "x86-64-v2"},
	{"1.37.1", "1.38.0", "container-runtime-endpoint: /run/c.sock", facts{Runtime: {"containerd://1.7.27"}}, "containerd 1"},

	{"1.32.1", "1.32.2", "ingress-controller: traefik", nil, "Traefik 3"},
	{"1.35.7", "1.36.3", "disable: [rke2-coredns, rke2-ingress-nginx]", facts{HelmCharts: {}}, "with rke2-ingress-nginx disabled"},
	{"1.35.7", "1.36.3", "{disable: rke2-ingress-nginx, ingress-controller: none}", facts{HelmCharts: {}}, ""},
	{"1.35.7", "1.36.3", "disable: rke2-ingress-nginx,rke2-traefik", facts{HelmCharts: {}}, ""},
	{"1.35.7", "1.36.3", "", facts{HelmCharts: {"rke2-coredns"}}, "in a cluster without an ingress controller"},
	{"1.35.7", "1.36.3", "", facts{HelmCharts: {"rke2-ingress-nginx"}}, ""},
	{"1.35.7", "1.36.3", "", facts{HelmCharts: {"rke2-ingress-nginx"}, AirGapped: {"true"}}, "lack the images of ingress-nginx"},
	{"1.35.7", "1.36.3", "ingress-controller: traefik,ingress-nginx", nil, "does not split"},
	{"1.36.3", "1.37.0", "", facts{HelmCharts: {"rke2-ingress-nginx", "rke2-security-responder"}}, "only beside Traefik"},
	{"1.36.3", "1.37.0", "", nil, ""},
	{"1.37.1", "1.38.0", "", facts{HelmCharts: {"rke2-ingress-nginx"}}, "is to remove ingress-nginx"},
	{"1.36.3", "1.37.0", "", facts{ForeignCRDs: {"a.example.com", "gateways.gateway.networking.k8s.io"}}, "takes over"},
	{"1.36.3", "1.37.0", "disable: rke2-gateway-api-crd", facts{ForeignCRDs: {"gateways.gateway.networking.k8s.io"}}, ""},
	{"1.36.3", "1.37.0", "", facts{HelmCharts: {}}, "sends data"},

	{"1.31.8", "1.32.3", "secrets-encryption-provider: secretbox", nil, "does not choose secretbox"},
	{"1.31.8", "1.32.4", "secrets-encryption-provider: secretbox", nil, ""},
	{"1.33.10", "1.34.5", "system-default-registry: r.example:5000/team", nil, "a path in system-default-registry"},
	{"1.33.10", "1.34.5", "system-default-registry: r.example:5000", nil, ""},
	{"1.36.3", "1.35.7", "cloud-provider-name: ovirt", nil, "ovirt"},
	{"1.31.14", "1.32.11", `node-taint: ["a:NoSchedule,b:NoSchedule"]`, nil, "several taints"},
	{"1.35.7", "1.36.3", "cloud-provider-name: external", nil, "two cloud controllers"},
	{"1.35.7", "1.36.3", "{cloud-provider-name: aws, disable-cloud-controller: true}", nil, ""},
	{"1.35.7", "1.36.3", "cloud-provider-name: rancher-vsphere", nil, ""},
	{"1.36.3", "1.37.0", "ingress-controller: ingress-nginx", nil, "only in combination with traefik"},
	{"1.36.3", "1.37.0", "ingress-controller: [ingress-nginx, traefik]", nil, ""},
	{"1.37.1", "1.38.0", "ingress-controller: [ingress-nginx, traefik]", nil, "does not support ingress-nginx"},
	{"1.24.1", "1.25.0", "profile: cis-1.6", nil, "cis-1.6"},
	{"1.30.9", "1.31.0", "profile: cis-1.23", nil, "cis-1.23"},
	{"1.31.10", "1.32.5", "profile: etcd", nil, "profile etcd"},
	{"1.34.1", "1.34.2", "profile: cis", nil, "extends the tokens"},
	{"1.34.5", "1.34.6", "profile: cis", nil, "cis-operator-system"},
	{"1.36.3", "1.37.0", "kube-apiserver-arg: disable-admission-plugins=A,JobValidation", nil, "admission plugins"},
	{"1.34.9", "1.35.7", "kube-scheduler-arg: emulated-version=1.31", nil, "emulated version 1.31"},
	{"1.35.7", "1.36.3", "kube-apiserver-arg: emulated-version=kube=1.32", nil, "emulated version 1.32"},
	{"1.36.3", "1.37.0", "kube-apiserver-arg: emulated-version=1.33", nil, "emulated version 1.33"},
	{"1.36.3", "1.37.0", "kube-apiserver-arg: emulated-version=1.36", nil, ""},

	{"1.35.7", "1.36.3", "kube-apiserver-arg: runtime-config=api/all=true,autoscaling/v2beta2=false", nil, "the API autoscaling/v2beta2"},
	{"1.35.7", "1.36.3", "kube-apiserver-arg: runtime-config=scheduling.k8s.io/v1alpha12", nil, ""},
	{"1.36.3", "1.37.0", "kubelet-arg: [--containerd_namespace+=a]", nil, "--containerd-namespace"},
	{"1.36.3", "1.37.0", "kubelet-arg: [containerd-other=a, v=containerd]", nil, ""},
	{"1.33.9", "1.34.5", `kube-apiserver-arg: "feature-gates=A=true, kube:NodeSwap = false"`, nil, "NodeSwap is locked to true"},
	{"1.33.9", "1.34.5", "kube-apiserver-arg: feature-gates=NodeSwap=true,OtherNodeSwap=false", nil, ""},
}

func TestUpgrades(t *testing.T) {
	g := NewWithT(t)
	met := map[*Change]bool{}
	for _, c := range upgrades {
		found := Between(server(t, c.from, c.config, c.facts), server(t, c.to, c.config, c.facts))
		if c.want == "" {
			g.Expect(found).To(BeEmpty(), "%v", c)
			continue
		}
		g.Expect(found).To(HaveExactElements(HaveField("Text()", ContainSubstring(c.want))), "%v", c)
		met[found[0].Change] = true
	}
	for i := range Changes() {
		if c := &Changes()[i]; c.Name == "" && !met[c] {
			t.Errorf("no case for: %s", c.Problem)
		}
	}
}

func TestEachRowIsComplete(t *testing.T) {
	g := NewWithT(t)
	for _, c := range Changes() {
		g.Expect([]string{c.Problem, c.Advice, c.Source}).NotTo(ContainElement(""), c.Problem)
		g.Expect(slices.Concat(c.Since, c.Until)).NotTo(BeEmpty(), c.Problem)
		for _, condition := range slices.Concat(c.When, c.Unless) {
			for _, pattern := range []string{condition.Pattern, condition.LastOf} {
				_, err := regexp.CompilePOSIX(pattern)
				g.Expect(err).NotTo(HaveOccurred())
				g.Expect(pattern).NotTo(MatchRegexp(`\{[0-9]|\t`), "old versions of awk have no intervals")
			}
			if c.Effect == NoStart {
				unknownToHost := []string{AirGapped, Kernel, Runtime, HelmCharts, ForeignCRDs}
				g.Expect(condition.Keys).NotTo(ContainElement(BeElementOf(unknownToHost)), "demands.sh must print the fact")
			}
		}
	}
}

func TestAMissingFactIsNoPass(t *testing.T) {
	g := NewWithT(t)
	before, after := server(t, "1.34.9", "", nil), server(t, "1.35.7", "", nil)
	delete(after.Facts, Cgroup)
	g.Expect(Between(before, after)).To(HaveExactElements(HaveField("Unknown", []string{Cgroup})))
}

func TestAHostGetsOnlyTheDemandsThatAreNewForIt(t *testing.T) {
	g := NewWithT(t)
	problems := func(before, after Node) string {
		delete(before.Facts, Cgroup)
		delete(after.Facts, Cgroup)
		var all []string
		for _, d := range Demands(before, after) {
			all = append(all, d.Problem)
		}
		return strings.Join(all, "\n")
	}
	const allowed = "kubelet-arg: [fail-cgroupv1=false]"
	// A file on the host may replace the arguments of the spec.
	g.Expect(problems(server(t, "1.34.9", allowed, nil), server(t, "1.35.7", allowed, nil))).To(
		And(ContainSubstring("cgroup v1"), ContainSubstring("--pod-infra-container-image"), Not(ContainSubstring("--register-schedulable"))))
	g.Expect(problems(server(t, "1.35.7", allowed, nil), server(t, "1.36.3", "", nil))).To(ContainSubstring("cgroup v1"))
	g.Expect(problems(server(t, "1.35.7", "", nil), server(t, "1.36.3", "", nil))).NotTo(ContainSubstring("cgroup v1"))
	g.Expect(problems(server(t, "1.35.6", "", nil), server(t, "1.35.7", "", nil))).To(BeEmpty())

	before, after := server(t, "1.36.3", "", nil), server(t, "1.37.0", "", nil)
	g.Expect(problems(before, after)).To(And(ContainSubstring("ingress-nginx"), ContainSubstring("--concurrent-service-syncs")))
	before.Server, after.Server = false, false
	g.Expect(problems(before, after)).NotTo(Or(ContainSubstring("ingress-nginx"), ContainSubstring("--concurrent-service-syncs")))
}
