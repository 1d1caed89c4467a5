package desired_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
)

func TestOmittedValuesOutdateNoMachine(t *testing.T) {
	for settings, reasons := range map[string]int{
		`agentConfig: {extraConfig: {node-ip: "", disable+: [""], tls-san+: [null], debug: " ", v: null}}`:                  0,
		`agentConfig: {extraConfig: {node-external-ip: [null, "[fd00::1]"]}}`:                                               0,
		`{agentConfig: {nodeTaints: [""], kubeProxy: {extraArgs: [""]}}, serverConfig: {kubeScheduler: {extraArgs: [""]}}}`: 0,
		`agentConfig: {extraConfig: {node-external-ip: ""}}`:                                                                1,
		`agentConfig: {extraConfig: {disable+: ["", a]}}`:                                                                   1,
		`agentConfig: {extraConfig: {tls-san-security: false}}`:                                                             1,
		`agentConfig: {nodeTaints: ["", "a:NoSchedule"]}`:                                                                   1,
	} {
		g := NewWithT(t)
		cp, s := server(t)
		g.Expect(yaml.Unmarshal([]byte(`agentConfig: {extraConfig: {node-external-ip: "fd00::1"}}`), &cp.Spec)).To(Succeed())
		s.Config.Spec = *cp.Spec.RKE2ConfigSpec.DeepCopy()
		g.Expect(yaml.Unmarshal([]byte(settings), &cp.Spec)).To(Succeed())
		g.Expect(desired.Texts(desired.Differences(cp, s.Machine, s.Config, s.Infrastructure, now))).To(HaveLen(reasons), settings)
	}
}

func TestBracketsOutdateNoMachine(t *testing.T) {
	write := func(cp *controlplanev1.RKE2ControlPlane, host string) {
		cp.Spec.RegistrationMethod, cp.Spec.RegistrationAddress = controlplanev1.RegistrationAddress, host
		cp.Spec.AgentConfig.Proxy = &bootstrapv1.Proxy{NoProxy: []string{host}}
		cp.Spec.ServerConfig = controlplanev1.RKE2ServerConfig{
			TLSSan: []string{host}, BindAddress: host, AdvertiseAddress: host, ClusterDNS: "10.43.0.10," + host,
		}
		cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Endpoint: host}
	}
	for was, rewritten := range map[string]string{"[fd00::10]": "fd00::10", "fd00::10": "[fd00::10]"} {
		g := NewWithT(t)
		cp, s := server(t)
		write(cp, was)
		record, err := desired.ServerConfiguration(cp)
		g.Expect(err).NotTo(HaveOccurred())
		s.Machine.Annotations[controlplanev1.ServerConfigurationAnnotation] = record
		s.Machine.Annotations[controlplanev1.RegistrationAnnotation] = "address=" + was
		s.Config.Spec = *cp.Spec.RKE2ConfigSpec.DeepCopy()
		for _, host := range []string{was, rewritten} {
			write(cp, host)
			g.Expect(beforeJoin(cp, s.Machine, s)).To(BeEmpty())
		}
		write(cp, strings.Replace(rewritten, "10", "11", 1))
		g.Expect(beforeJoin(cp, s.Machine, s)).To(HaveLen(3))
	}
}
