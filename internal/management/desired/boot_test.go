package desired_test

import (
	"testing"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
)

// beforeJoin returns the differences of a server that has not joined.
func beforeJoin(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, s desired.Server) []desired.Difference {
	return append(desired.Differences(cp, m, s.Config, s.Infrastructure, now), desired.BootDifferences(cp, m, s.Config)...)
}

func TestMethodOfInstallationOutdatesARunningServer(t *testing.T) {
	cp, s := serverInPlace(t)
	edit(t, &cp.Spec, "agentConfig: {install: {method: tar, artifactURL: 'https://mirror.example'}}")
	NewWithT(t).Expect(replacementReasonsOf(cp, s)).To(Equal("config(spec.agentConfig.install.method!)"))
}

// A change in place that an earlier release has begun stays desired.
func TestOnlyANewEndpointChangesTheDigest(t *testing.T) {
	g := NewWithT(t)
	cp, s := server(t)
	_, cluster := controlPlane()
	cluster.Spec.ControlPlaneEndpoint.Host = "new.example"
	_, plain := desired.ServerStates(cp, s.Machine, s.Config)
	for recorded, adds := range map[string]bool{"": false, "new.example,old.example": false, "old.example": true} {
		s.Machine.Annotations[desired.EndpointHostsAnnotation] = recorded
		_, to := desired.ChangeStates(cp, cluster, s.Machine, s.Config)
		g.Expect(to.Digest() != plain.Digest()).To(Equal(adds), recorded)
	}
}
