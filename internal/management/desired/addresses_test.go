package desired_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
)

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
			g.Expect(desired.Outdated(cp, s.Machine, s.Config, s.Infrastructure, now)).To(BeEmpty())
		}
		write(cp, strings.Replace(rewritten, "10", "11", 1))
		g.Expect(desired.Outdated(cp, s.Machine, s.Config, s.Infrastructure, now)).To(HaveLen(3))
	}
}
