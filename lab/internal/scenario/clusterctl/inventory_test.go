package clusterctl

import (
	"os"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	clusterctlv1 "sigs.k8s.io/cluster-api/cmd/clusterctl/api/v1alpha3"
	"sigs.k8s.io/cluster-api/cmd/clusterctl/client/cluster"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/drover-project/drover/test/support/need"
)

func TestRegisterLeavesWhatInitLeaves(t *testing.T) {
	g := NewWithT(t)
	environment := &envtest.Environment{BinaryAssetsDirectory: need.Envtest(t), CRDDirectoryPaths: []string{"../../../api/crds"}, ErrorIfCRDPathMissing: true}
	_, err := environment.Start()
	g.Expect(err).NotTo(HaveOccurred(), "start an API server")
	t.Cleanup(func() { _ = environment.Stop() })
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	g.Expect(os.WriteFile(kubeconfig, environment.KubeConfig, 0o600)).To(Succeed())
	g.Expect(Register(t.Context(), kubeconfig)).To(Succeed())
	c, err := cluster.NewProxy(cluster.Kubeconfig{Path: kubeconfig}).NewClient(t.Context())
	g.Expect(err).NotTo(HaveOccurred())

	entries := &clusterctlv1.ProviderList{}
	g.Expect(c.List(t.Context(), entries)).To(Succeed())
	versions := map[string]string{}
	for _, p := range entries.Items {
		versions[p.InstanceName()] = p.Version
		g.Expect(p.Name).To(Equal(p.ManifestLabel()))
		g.Expect(p.Labels).To(HaveKeyWithValue(clusterctlv1.ClusterctlCoreLabel, clusterctlv1.ClusterctlCoreLabelInventoryValue), p.Name)
	}
	g.Expect(versions).To(Equal(map[string]string{
		"capi-system/cluster-api": "v1.14.2", "rke2-bootstrap-system/bootstrap-rke2": "v1.0.0",
		"rke2-control-plane-system/control-plane-rke2": "v1.0.0", "lab-system/infrastructure-lab": "v1.0.0",
	}))

	kinds := &apiextensionsv1.CustomResourceDefinitionList{}
	g.Expect(c.List(t.Context(), kinds, client.HasLabels{clusterctlv1.ClusterctlLabel})).To(Succeed())
	g.Expect(kinds.Items).To(HaveLen(4))
	for _, kind := range kinds.Items {
		g.Expect(kind.Spec.Names.Kind).To(HavePrefix("Lab"))
		g.Expect(kind.Labels).To(HaveKeyWithValue(clusterv1.ProviderNameLabel, "infrastructure-lab"), kind.Name)
	}
}
