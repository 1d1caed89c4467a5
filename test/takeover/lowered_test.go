package takeover_test

import (
	"os"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// TestServersThatRancherHasLowered follows the manual after a restore of another tool, which has installed an earlier
// release on the hosts while the Cluster was paused. Admission accepts the version in status.version.
func TestServersThatRancherHasLowered(t *testing.T) {
	const lower = "v1.33.5+rke2r1"
	in := newAdopted(newWorld(t), releases()[3], "v1beta2")
	page, err := os.ReadFile("../../docs/support.md")
	in.Expect(err).NotTo(HaveOccurred())
	_, section, _ := strings.Cut(string(page), "\n## Rancher\n")
	in.Expect(section).To(ContainSubstring("(operate/pause.md#hold-a-rollout)"), "the manual names the hold")

	for _, m := range in.machines() {
		in.setStatus(&m, func() { m.Status.NodeInfo = &corev1.NodeSystemInfo{KubeletVersion: lower} })
	}
	in.change(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Rollout.Hold = ptr.To(true) })
	in.adopt()
	in.resync()
	in.Expect(in.readControlPlane().Status.Version).To(Equal(lower))
	in.Expect(in.machines()).To(HaveLen(3), "the upgrade does not begin again")

	in.change(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Version, cp.Spec.Rollout.Hold = lower, nil })
	in.Eventually(in.machines).WithTimeout(patience).Should(And(HaveLen(4), ContainElement(HaveField("Spec.Version", lower))),
		"no rule takes the version for a downgrade")
}
