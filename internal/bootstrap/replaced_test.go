package bootstrap

import (
	"testing"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
)

// kubectl replace, and Argo CD with Replace=true, write the control plane without Drover's record about the first
// server. The data of new machines must not change, even before the record is restored.
func TestReplacedControlPlaneChangesNoBootstrapData(t *testing.T) {
	w := newWorld(t)
	w.updateControlPlane(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Annotations = map[string]string{controlplanev1.FirstServerByAnnotation: controlplanev1.FirstServerByDrover}
	})
	w.provision()
	w.secrets()
	w.initialize()
	agent, err := secrets.LookupAgentToken(w.ctx, api, w.key("demo"))
	w.Expect(err).NotTo(HaveOccurred())

	replaced := w.controlPlane()
	replaced.Annotations = nil
	w.Expect(api.Update(w.ctx, replaced)).To(Succeed())

	w.server("cp-2", nil)
	w.Expect(nodeConfig(w, w.hasData("cp-2"))).To(And(
		HaveKeyWithValue("agent-token", agent), HaveKeyWithValue("cluster-domain", "example.internal")))
	w.worker("md-1", nil)
	w.Expect(nodeConfig(w, w.hasData("md-1"))).To(HaveKeyWithValue("token", w.pinned("node", agent)))
}
