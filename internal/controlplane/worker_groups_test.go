package controlplane

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/test/support/builder"
)

const previousVersion = "v1.34.1+rke2r1"

// group creates a MachineDeployment, and for a version also its only worker.
func (w *world) group(name, version, consent string) (*clusterv1.MachineDeployment, *clusterv1.Machine) {
	w.Helper()
	d, m := &clusterv1.MachineDeployment{ObjectMeta: builder.Meta(w.cluster, name)}, builder.Worker(w.cluster, name)
	if version != "" {
		m.Labels[clusterv1.MachineDeploymentNameLabel], m.Spec.Version = name, version
		w.create(m)
	}
	if consent != "" {
		d.Annotations = map[string]string{controlplanev1.FollowServersAnnotation: consent}
	}
	d.Spec.ClusterName, d.Spec.Selector.MatchLabels = w.cluster.Name, map[string]string{"group": name}
	d.Spec.Template.Spec = builder.MachineSpec(w.cluster.Name, "RKE2ConfigTemplate", name, version)
	w.create(d)
	return d, m
}

func (w *world) versionOf(d *clusterv1.MachineDeployment) func() string {
	return func() string {
		w.g.Expect(api.Get(w.ctx, client.ObjectKeyFromObject(d), d)).To(Succeed())
		return d.Spec.Template.Spec.Version
	}
}

func (w *world) patch(o client.Object, change func()) {
	w.Helper()
	before := o.DeepCopyObject().(client.Object)
	change()
	w.g.Expect(api.Patch(w.ctx, o, client.MergeFrom(before))).To(Succeed())
}

func TestGroupsFollowOneAfterTheOtherWithAConsent(t *testing.T) {
	w := newWorld(t)
	without, _ := w.group("a", previousVersion, "")
	once, worker := w.group("b", previousVersion, builder.Version)
	always, _ := w.group("c", previousVersion, controlplanev1.FollowAlways)
	last, _ := w.group("d", previousVersion, controlplanev1.FollowAlways)
	w.create(w.template())
	seen.show(w.namespace, joined)
	w.controlPlane(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Replicas = new(int32(1)) })

	w.g.Eventually(w.versionOf(once)).WithTimeout(patience).Should(Equal(builder.Version))
	w.g.Expect(once.Annotations).To(Equal(map[string]string{controlplanev1.FollowedVersionAnnotation: builder.Version}))
	w.g.Expect(w.awaitWait(plan.UpgradeWorkersAfterServers).Blockers).To(ConsistOf(HaveField("Name", "b")))
	w.awaitCondition(controlplanev1.RollingOutCondition, metav1.ConditionFalse)
	w.g.Expect(w.versionOf(always)()).To(Equal(previousVersion))

	w.patch(worker, func() { worker.Spec.Version = builder.Version })
	w.g.Eventually(w.versionOf(always)).WithTimeout(patience).Should(Equal(builder.Version))

	// The release breaks these workers.
	w.patch(always, func() { always.Spec.Template.Spec.Version = previousVersion })
	w.g.Eventually(w.get).WithTimeout(patience).Should(HaveField("Status.Workers.Lagging", HaveExactElements(
		HaveField("Message", ContainSubstring("was set back")), HaveField("Name", "a"), HaveField("Name", "d"))))
	for _, d := range []*clusterv1.MachineDeployment{without, always, last} {
		w.g.Expect(w.versionOf(d)()).To(Equal(previousVersion), d.Name)
	}
}

func TestANewGroupGetsItsVersionAndCountsInTheVerdict(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	d, _ := w.group("workers", "", controlplanev1.FollowAlways)
	w.g.Eventually(w.versionOf(d)).WithTimeout(patience).Should(Equal(builder.Version))

	count := func(available int32) {
		d.Status.AvailableReplicas = &available
		w.g.Expect(api.Status().Update(w.ctx, d)).To(Succeed())
	}
	count(0)
	w.g.Expect(w.awaitWait(plan.RequireAvailableWorkers).Message).To(Equal("MachineDeployment workers has 0 of 1 workers available"))
	count(1)
	w.g.Eventually(w.get).WithTimeout(patience).Should(And(
		HaveField("Status.Waits", BeEmpty()), HaveField("Status.Workers.Available", BeEquivalentTo(1))))
}
