// Package caprke2 describes the objects of a cluster that rancher/cluster-api-provider-rke2 (CAPRKE2) 0.25 created:
// names, labels, owners, hooks, field managers, Secrets and conditions. Tests of adoption build clusters from this
// description, with and without running hosts.
package caprke2

import (
	"context"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/labels/format"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// Manager is the field manager of ordinary requests of CAPRKE2 and Cluster API.
const Manager = client.FieldOwner("manager")

var (
	controlPlaneKind = controlplanev1.GroupVersion.WithKind("RKE2ControlPlane")
	configKind       = bootstrapv1.GroupVersion.WithKind("RKE2Config")
)

// Cluster is a cluster that CAPRKE2 created.
type Cluster struct {
	Cluster      *clusterv1.Cluster
	ControlPlane *controlplanev1.RKE2ControlPlane
	// OwnerVersion is the API version in references to an RKE2ControlPlane or RKE2Config: v1beta1 or v1beta2. A cluster
	// that was managed by several releases contains both.
	OwnerVersion string
}

// ControlledByControlPlane returns the owner reference of Machines, CAs and the kubeconfig.
func (c Cluster) ControlledByControlPlane() metav1.OwnerReference {
	return c.controlledBy(c.ControlPlane, controlPlaneKind)
}

// ControlledByConfig returns the owner reference of bootstrap data.
func (c Cluster) ControlledByConfig(config *bootstrapv1.RKE2Config) metav1.OwnerReference {
	return c.controlledBy(config, configKind)
}

func (c Cluster) controlledBy(owner metav1.Object, kind schema.GroupVersionKind) metav1.OwnerReference {
	kind.Version = c.OwnerVersion
	return *metav1.NewControllerRef(owner, kind)
}

func (c Cluster) controlledByCluster() metav1.OwnerReference {
	return *metav1.NewControllerRef(c.Cluster, clusterv1.GroupVersion.WithKind("Cluster"))
}

// withoutControl turns a reference to a controller into a reference to an owner.
func withoutControl(ref metav1.OwnerReference) metav1.OwnerReference {
	ref.Controller, ref.BlockOwnerDeletion = nil, nil
	return ref
}

// labels returns the labels of the objects of a server.
func (c Cluster) labels() map[string]string {
	labels := map[string]string{
		clusterv1.ClusterNameLabel:             c.Cluster.Name,
		clusterv1.MachineControlPlaneLabel:     "",
		clusterv1.MachineControlPlaneNameLabel: format.MustFormatValue(c.ControlPlane.Name),
	}
	maps.Copy(labels, c.ControlPlane.Spec.MachineTemplate.ObjectMeta.Labels)
	return labels
}

// Lock returns the ConfigMap that names the Machine of the first server. CAPRKE2 deletes the ConfigMap before the second
// server is created.
func (c Cluster) Lock(machine string) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		ObjectMeta: c.meta(c.Cluster.Name+"-lock", withoutControl(c.controlledByCluster())),
		Data:       map[string]string{"lock-information": fmt.Sprintf("{%q:%q}", "machineName", machine)},
	}
}

func (c Cluster) meta(name string, owner metav1.OwnerReference) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: c.Cluster.Namespace, Name: name, OwnerReferences: []metav1.OwnerReference{owner},
		Labels: map[string]string{clusterv1.ClusterNameLabel: c.Cluster.Name},
	}
}

// Create creates objects with ordinary requests.
func Create[T client.Object](ctx context.Context, c client.Client, objects ...T) error {
	for _, o := range objects {
		if err := c.Create(ctx, o, Manager); err != nil {
			return fmt.Errorf("failed to create %T %s: %w", o, o.GetName(), err)
		}
	}
	return nil
}
