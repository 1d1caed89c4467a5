package check

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/version"
)

// upgraded returns a server that goes to a minor version.
func upgraded(name string, minor int, facts map[string][]string) Host {
	after := release.Node{Server: true, Version: version.Version{Major: 1, Minor: minor, Patch: 99}, Facts: facts}
	return Host{Name: name, After: after, Before: after.With(version.Version{Major: 1, Minor: minor - 1, Patch: 99})}
}

func TestHostsWithCgroupV1BlockTheUpgradeTogether(t *testing.T) {
	u := ready()
	on := func(cgroup string) map[string][]string { return map[string][]string{release.Cgroup: {cgroup}} }
	u.Hosts = known([]Host{upgraded("a", 35, on("1")), upgraded("b", 35, on("2")), upgraded("c", 35, on("1"))})
	NewWithT(t).Expect(u.hosts()).To(HaveExactElements(And(
		HaveField("Result", Blocked), HaveField("Advice", ContainSubstring("fail-cgroupv1=false")),
		HaveField("Message", "Node a, c: the kubelet of Kubernetes 1.35 and later does not start with cgroup v1"),
	)))
}

func TestChangedDefaultsBlockTheUpgrade(t *testing.T) {
	g := NewWithT(t)
	u := ready()
	u.Servers = upgraded("", 36, map[string][]string{release.HelmCharts: {}})
	u.Servers.After.Config.Set("disable", effective.Item{Text: "rke2-ingress-nginx"})
	u.Servers.After.Config.Set("cloud-provider-name", effective.Item{Text: "external"})
	g.Expect(u.charts()).To(HaveExactElements(And(HaveField("Result", Blocked), HaveField("Advice", ContainSubstring("ingressController: [none]")))))
	g.Expect(u.version()).To(HaveExactElements(And(HaveField("Result", Blocked), HaveField("Message", ContainSubstring("two cloud controllers")))))
}

func TestAPendingChartIsAWarning(t *testing.T) {
	g, u := NewWithT(t), ready()
	u.to("v1.36.4+rke2r1")
	g.Expect(u.charts()).To(HaveExactElements(HaveField("Result", Passed)))
	u.PendingChart = &model.PendingChart{Name: "rke2-coredns", Problem: "no image"}
	g.Expect(u.charts()).To(HaveExactElements(And(HaveField("Result", Warning), HaveField("Message", MatchRegexp("rke2-coredns.*no image")))))
	u.PendingChart = &model.PendingChart{Problem: "timeout"}
	g.Expect(u.charts()).To(HaveExactElements(And(HaveField("Result", Warning), HaveField("Message", ContainSubstring("unknown: timeout")))))
}
