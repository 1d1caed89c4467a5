package release

import (
	"context"
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/test/support/builder"
)

// fillsVersions shows that the role of the manager is enough for both kinds of groups.
func (c cluster) fillsVersions(t *testing.T) {
	g, kube := NewWithT(t), c.plane.kube
	meta := metav1.ObjectMeta{
		Namespace: c.namespace, Name: "workers", Labels: map[string]string{clusterv1.ClusterNameLabel: c.name},
		Annotations: map[string]string{controlplanev1.FollowServersAnnotation: controlplanev1.FollowAlways},
	}
	template := clusterv1.MachineTemplateSpec{Spec: builder.MachineSpec(c.name, "OtherConfig", "workers", "")}
	selector := metav1.LabelSelector{MatchLabels: meta.Labels}
	for _, group := range []client.Object{
		&clusterv1.MachineDeployment{ObjectMeta: *meta.DeepCopy(), Spec: clusterv1.MachineDeploymentSpec{ClusterName: c.name, Selector: selector, Template: template}},
		&clusterv1.MachinePool{ObjectMeta: *meta.DeepCopy(), Spec: clusterv1.MachinePoolSpec{ClusterName: c.name, Template: template}},
	} {
		g.Expect(kube.Create(t.Context(), group)).To(Succeed())
		g.Eventually(t.Context(), func(ctx context.Context) (string, error) {
			err := kube.Get(ctx, client.ObjectKeyFromObject(group), group)
			return workers.GroupOf(group).Template.Version, err
		}, "5m", "100ms").Should(Equal(c.controlPlane(t).Spec.Version))
		g.Expect(kube.Delete(t.Context(), group)).To(Succeed())
	}
}
