package clusterctl

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	clusterctlv1 "sigs.k8s.io/cluster-api/cmd/clusterctl/api/v1alpha3"
	"sigs.k8s.io/cluster-api/cmd/clusterctl/client/cluster"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// installed are the providers of each management cluster. clusterctl compares the versions in different management
// clusters. The versions of the lab's own providers are fixed, because they are equal in all management clusters.
var installed = []struct {
	kind                     clusterctlv1.ProviderType
	name, version, namespace string
	// groups are the API groups whose kinds belong to the provider.
	groups []string
}{
	{clusterctlv1.CoreProviderType, "cluster-api", "v1.14.2", "capi-system", []string{
		"cluster.x-k8s.io", "addons.cluster.x-k8s.io", "ipam.cluster.x-k8s.io", "runtime.cluster.x-k8s.io",
	}},
	{clusterctlv1.BootstrapProviderType, "rke2", "v1.0.0", "rke2-bootstrap-system", []string{"bootstrap.cluster.x-k8s.io"}},
	{clusterctlv1.ControlPlaneProviderType, "rke2", "v1.0.0", "rke2-control-plane-system", []string{"controlplane.cluster.x-k8s.io"}},
	{clusterctlv1.InfrastructureProviderType, "lab", "v1.0.0", "lab-system", []string{"infrastructure.cluster.x-k8s.io"}},
}

// Register creates in a management cluster what `clusterctl init` creates beside the providers themselves, which run
// already: the labels of their kinds, and the inventory. kubeconfig is the path of a file.
func Register(ctx context.Context, kubeconfig string) error {
	management := cluster.New(cluster.Kubeconfig{Path: kubeconfig}, nil)
	c, err := management.Proxy().NewClient(ctx)
	if err != nil {
		return fmt.Errorf("clusterctl inventory: %w", err)
	}
	inventory := management.ProviderInventory()
	if err := inventory.EnsureCustomResourceDefinitions(ctx); err != nil {
		return fmt.Errorf("create the kind of clusterctl's inventory: %w", err)
	}
	for _, p := range installed {
		label := clusterctlv1.ManifestLabel(p.name, p.kind)
		if err := labelKinds(ctx, c, label, p.groups); err != nil {
			return err
		}
		if err := c.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: p.namespace}}); err != nil {
			return fmt.Errorf("create namespace %s: %w", p.namespace, err)
		}
		if err := inventory.Create(ctx, clusterctlv1.Provider{
			ObjectMeta: metav1.ObjectMeta{Namespace: p.namespace, Name: label, Labels: map[string]string{
				clusterctlv1.ClusterctlLabel:     "",
				clusterv1.ProviderNameLabel:      label,
				clusterctlv1.ClusterctlCoreLabel: clusterctlv1.ClusterctlCoreLabelInventoryValue,
			}},
			ProviderName: p.name, Type: string(p.kind), Version: p.version,
		}); err != nil {
			return fmt.Errorf("enter provider %s into clusterctl's inventory: %w", label, err)
		}
	}
	return nil
}

// labelKinds sets the labels by which clusterctl knows the kinds of a provider.
func labelKinds(ctx context.Context, c client.Client, provider string, groups []string) error {
	kinds := &apiextensionsv1.CustomResourceDefinitionList{}
	if err := c.List(ctx, kinds); err != nil {
		return fmt.Errorf("list kinds: %w", err)
	}
	for i := range kinds.Items {
		kind := &kinds.Items[i]
		if !slices.Contains(groups, kind.Spec.Group) {
			continue
		}
		before := kind.DeepCopy()
		metav1.SetMetaDataLabel(&kind.ObjectMeta, clusterctlv1.ClusterctlLabel, "")
		metav1.SetMetaDataLabel(&kind.ObjectMeta, clusterv1.ProviderNameLabel, provider)
		if err := c.Patch(ctx, kind, client.MergeFrom(before)); err != nil {
			return fmt.Errorf("label kind %s: %w", kind.Name, err)
		}
	}
	return nil
}
