package controlplane

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// dualStackPods gives the pods both IP families.
func (w *world) dualStackPods(services ...string) {
	w.Helper()
	before := w.cluster.DeepCopy()
	w.cluster.Spec.ClusterNetwork.Pods.CIDRBlocks = []string{"10.45.0.0/16", "fd00:45::/56"}
	w.cluster.Spec.ClusterNetwork.Services.CIDRBlocks = services
	w.g.Expect(api.Patch(w.ctx, w.cluster, client.MergeFrom(before))).To(Succeed())
}

// The file in a Secret could set other ranges, so the controller has to read the file.
func TestNoHostIsUsedForNetworksThatCannotWork(t *testing.T) {
	w := newWorld(t)
	w.dualStackPods("10.46.0.0/16")
	w.create(w.template())
	w.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: "more"}, StringData: map[string]string{"config": "debug: true"}})
	w.controlPlane(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.Files = []bootstrapv1.File{{
			Path:        "/etc/rancher/rke2/config.yaml.d/more.yaml",
			ContentFrom: &bootstrapv1.FileSource{Secret: &bootstrapv1.FileSourceRef{Name: "more", Key: "config"}},
		}}
	})
	w.awaitCondition(controlplanev1.ScalingUpCondition, metav1.ConditionTrue,
		"Cluster spec.clusterNetwork.services.cidrBlocks", "Cluster spec.clusterNetwork.pods.cidrBlocks")
	w.g.Expect(w.machines()).To(BeEmpty())
	w.g.Expect(w.infra()).To(BeEmpty())

	w.dualStackPods("10.46.0.0/16", "fd00:46::/112")
	w.awaitMachines(1)
}
