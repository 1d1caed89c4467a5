package bootstrap

import (
	"context"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// The spec of the control plane has the next minor version, and the servers wait for a window.
func TestNoWorkerGetsAheadOfTheServers(t *testing.T) {
	const next, why = "v1.37.0+rke2r1", "version v1.37.0+rke2r1 is newer than version v1.36.3+rke2r1 of server first"
	w := running(t)
	w.server("first", nil)
	w.pool(nil, nil)
	w.hasData("pool")
	w.updateControlPlane(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Version = next })
	w.updatePool(func(p *clusterv1.MachinePool) { p.Spec.Template.Spec.Version = next })
	w.worker("worker", func(m *clusterv1.Machine) { m.Spec.Version = next })
	w.waits("worker", bootstrapv1.DataSecretNotAvailableReason, why)
	w.eventually(func(g Gomega) {
		g.Expect(conditions.GetMessage(w.config("pool"), bootstrapv1.ReadyCondition)).To(ContainSubstring(why))
	})

	token := &corev1.Secret{}
	w.get("demo-token", token)
	w.patch(token, func() { token.Data["value"] = []byte("another-token") })
	w.renewed("another-token")
	w.Expect(string(w.data().Data["value"])).To(ContainSubstring("_b_wanted='v1.36.3+rke2r1'"))
	w.reconciledWithoutWrite()

	server, controlPlane := w.machine("first"), w.controlPlane()
	w.patch(server, func() { server.Spec.Version = next })
	w.patchStatus(controlPlane, func() { controlPlane.Status.Version = next })
	w.renewed("_b_wanted='" + next + "'")
	w.hasData("worker")
}

func TestAWorkerReadsTheServersOnce(t *testing.T) {
	w := running(t)
	w.server("first", nil)
	w.worker("worker", nil)
	w.hasData("worker")
	live := &countedLists{Reader: api}
	r, worker := &Reconciler{Client: api, APIReader: live}, w.target("worker")
	w.Expect(r.skew(w.ctx, worker)).To(BeNil())
	_, _, err := r.render(w.ctx, worker)
	w.Expect(err).NotTo(HaveOccurred())
	w.Expect(live.lists).To(Equal(1))
}

type countedLists struct {
	client.Reader
	lists int
}

func (c *countedLists) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	c.lists++
	return c.Reader.List(ctx, list, opts...)
}

// The image of an air-gapped pool has some release of the pool's version of Kubernetes.
func TestHeldPoolKeepsItsVersionOfKubernetes(t *testing.T) {
	w := running(t)
	w.server("first", nil)
	setVersion := func(version string) func(*clusterv1.MachinePool) {
		return func(p *clusterv1.MachinePool) { p.Spec.Template.Spec.Version = version }
	}
	w.pool(setVersion("v1.36.2"), func(c *bootstrapv1.RKE2Config) { c.Spec.AgentConfig.AirGapped = true })
	before := w.hasData("pool")

	w.updatePool(setVersion("v1.37.0"))
	w.eventually(func(g Gomega) {
		g.Expect(conditions.GetMessage(w.config("pool"), bootstrapv1.ReadyCondition)).To(ContainSubstring("version v1.37.0 is newer"))
	})
	w.Expect(w.data().ResourceVersion).To(Equal(before.ResourceVersion))

	w.updatePool(setVersion("v1.36.3"))
	w.renewed("_b_also='v1.36.3'")
	w.tells("BootstrapDataRenewed", "Renewed the bootstrap data of MachinePool pool: changed version (v1.36.3, previously v1.36.2)")
}
