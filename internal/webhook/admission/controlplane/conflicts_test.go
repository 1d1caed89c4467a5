package controlplane

import (
	"testing"

	"github.com/onsi/gomega"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

func withOwnFile(path, content string) func(*controlPlane) {
	return func(cp *controlPlane) { cp.Spec.Files = []bootstrapv1.File{{Path: path, Content: content}} }
}

func TestProxyWithoutTheHostsGetsAWarning(t *testing.T) {
	proxy := func(excluded ...string) *controlPlane {
		return valid(replicas(3), func(cp *controlPlane) {
			cp.Spec.AgentConfig.Proxy = &bootstrapv1.Proxy{HTTPProxy: "http://proxy:3128", HTTPSProxy: "http://proxy:3128", NoProxy: excluded}
		})
	}
	g, found := gomega.NewWithT(t), Validate(nil, proxy(), nil)
	g.Expect(found.Errors).To(gomega.BeEmpty())
	g.Expect(found.Warnings).To(gomega.ConsistOf(gomega.And(gomega.HavePrefix("spec.agentConfig.proxy.noProxy: "), gomega.ContainSubstring("etcd members"))))
	g.Expect(Validate(nil, proxy("192.168.0.0/24"), nil).Warnings).To(gomega.BeEmpty())
}

func TestConflictIsRefusedOnlyWhenItIsNew(t *testing.T) {
	g := gomega.NewWithT(t)
	cp := valid(withOwnFile("/etc/rancher/rke2/config.yaml.d/a.yaml", "cluster-cidr: 10.45.0.0/16,fd00:45::/56\nservice-cidr: 10.46.0.0/16"))
	g.Expect(Validate(nil, cp, nil).Errors).To(gomega.ConsistOf(gomega.HaveField("Field", "spec.files[0].content[service-cidr]")))
	stored := Validate(cp, cp, nil)
	g.Expect(stored.Errors).To(gomega.BeEmpty())
	g.Expect(stored.Warnings).To(gomega.ContainElement(gomega.ContainSubstring("IP families")))
	g.Expect(FatalValues(cp)).To(gomega.BeEmpty(), "a conflict stops no rollout")
}

func TestInputThatFailsOnTheHostIsRefusedOnlyWhenItIsNew(t *testing.T) {
	for field, change := range map[string]func(*controlPlane){
		"spec.files[0].path":    withOwnFile("/etc/rancher/rke2", "a"),
		"spec.files[0].content": withOwnFile("/a", "{% if v1.region %}"),
		"spec.serverConfig.kubeAPIServer.extraArgs[1]": func(cp *controlPlane) {
			cp.Spec.ServerConfig.KubeAPIServer = &bootstrapv1.ComponentConfig{ExtraArgs: []string{"authentication-config=/a", "oidc-client-id=k"}}
		},
	} {
		g, cp := gomega.NewWithT(t), valid(change)
		g.Expect(Validate(nil, cp, nil).Errors).To(gomega.ConsistOf(gomega.HaveField("Field", field)))
		g.Expect(Validate(valid(), cp, nil).Errors).To(gomega.HaveLen(1))
		g.Expect(Validate(cp, valid(change, replicas(5)), nil).Errors).To(gomega.BeEmpty())
		g.Expect(FatalValues(cp)).To(gomega.BeEmpty())
	}
}

func TestRegistriesInAFileFollowTheRulesOfTheField(t *testing.T) {
	cp := valid(withOwnFile("/etc/rancher/rke2/registries.yaml", "mirrors: {'*.example.org': {endpoint: ['ftp://m.example.org']}}"))
	gomega.NewWithT(t).Expect(Validate(nil, cp, nil).Warnings).To(gomega.ConsistOf(
		gomega.HavePrefix("spec.files[0].content.mirrors[*.example.org]: has no effect"),
		gomega.HavePrefix("spec.files[0].content.mirrors[*.example.org].endpoint[0]: has no effect")))
}
