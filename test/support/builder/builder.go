// Package builder builds the objects of a cluster for tests, with the labels, owners and references that belong together.
//
// Each function returns a new object, and the test sets the other fields that matter to it. An owner reference copies the
// owner's UID, so store an owner before you build its dependents.
//
// The package imports only API types, so that the tests of every package can use it.
package builder

import (
	"reflect"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

const (
	// Version is the release of control planes and Machines.
	Version = "v1.36.3+rke2r1"
	// InfraGroup is the group of the infrastructure kinds.
	InfraGroup = "infrastructure.cluster.x-k8s.io"
)

// Cluster returns a Cluster that references an RKE2ControlPlane.
func Cluster(namespace, name, controlPlane string) *clusterv1.Cluster {
	return &clusterv1.Cluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
		Spec:       clusterv1.ClusterSpec{ControlPlaneRef: Ref("RKE2ControlPlane", controlPlane)},
	}
}

// UnownedControlPlane returns the control plane of a Cluster as a user writes it: without a label or an owner.
func UnownedControlPlane(cluster *clusterv1.Cluster, templateKind, template string) *controlplanev1.RKE2ControlPlane {
	cp := &controlplanev1.RKE2ControlPlane{ObjectMeta: metav1.ObjectMeta{Namespace: cluster.Namespace, Name: cluster.Spec.ControlPlaneRef.Name}}
	cp.Spec.Version = Version
	cp.Spec.MachineTemplate.Spec.InfrastructureRef = Ref(templateKind, template)
	return cp
}

// ControlPlane returns the control plane of a Cluster with the label and the controller that Cluster API adds.
func ControlPlane(cluster *clusterv1.Cluster, templateKind, template string) *controlplanev1.RKE2ControlPlane {
	cp := UnownedControlPlane(cluster, templateKind, template)
	cp.ObjectMeta = Meta(cluster, cp.Name)
	cp.OwnerReferences = ControlledBy(cluster)
	return cp
}

// Worker returns a Machine without an owner. Its RKE2Config and its TestMachine have the Machine's name.
func Worker(cluster *clusterv1.Cluster, name string) *clusterv1.Machine {
	return &clusterv1.Machine{ObjectMeta: Meta(cluster, name), Spec: MachineSpec(cluster.Name, "RKE2Config", name, Version)}
}

// Server returns a Machine like that of Worker, with the label and the controller of a server.
func Server(cluster *clusterv1.Cluster, cp *controlplanev1.RKE2ControlPlane, name string) *clusterv1.Machine {
	m := Worker(cluster, name)
	m.Labels[clusterv1.MachineControlPlaneLabel] = ""
	m.OwnerReferences = ControlledBy(cp)
	return m
}

// MachineSpec returns the spec of a Machine or of a template for Machines. It references a config and a TestMachine that
// both have the given name.
func MachineSpec(cluster, configKind, name, version string) clusterv1.MachineSpec {
	return clusterv1.MachineSpec{
		ClusterName: cluster, Version: version,
		Bootstrap: clusterv1.Bootstrap{ConfigRef: Ref(configKind, name)}, InfrastructureRef: Ref("TestMachine", name),
	}
}

// Config returns the RKE2Config of a Machine, with the label and the controller that Cluster API adds.
func Config(m *clusterv1.Machine) *bootstrapv1.RKE2Config {
	return &bootstrapv1.RKE2Config{ObjectMeta: metav1.ObjectMeta{
		Namespace: m.Namespace, Name: m.Spec.Bootstrap.ConfigRef.Name,
		Labels: map[string]string{clusterv1.ClusterNameLabel: m.Spec.ClusterName}, OwnerReferences: ControlledBy(m),
	}}
}

// Node returns a Ready Node without a role.
func Node(name string) *corev1.Node {
	return &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Status:     corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}},
	}
}

// Meta returns the metadata of an object that belongs to a Cluster: it has the Cluster's namespace and label.
func Meta(cluster *clusterv1.Cluster, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: cluster.Namespace, Name: name, Labels: map[string]string{clusterv1.ClusterNameLabel: cluster.Name}}
}

// Ref returns a reference to one of Drover's kinds, or else to an infrastructure kind.
func Ref(kind, name string) clusterv1.ContractVersionedObjectReference {
	group := InfraGroup
	if own, found := droverKinds[kind]; found {
		group = own.Group
	}
	return clusterv1.ContractVersionedObjectReference{APIGroup: group, Kind: kind, Name: name}
}

// ControlledBy returns the owner references of an object whose only owner is its controller. The owner is a typed object
// of Drover or of Cluster API.
func ControlledBy(owner metav1.Object) []metav1.OwnerReference {
	kind := reflect.TypeOf(owner).Elem().Name()
	version, found := droverKinds[kind]
	if !found {
		version = clusterv1.GroupVersion
	}
	return []metav1.OwnerReference{*metav1.NewControllerRef(owner, version.WithKind(kind))}
}

// OwnedBy is ControlledBy for an owner that is not the controller.
func OwnedBy(owner metav1.Object) []metav1.OwnerReference {
	owners := ControlledBy(owner)
	owners[0].Controller = nil
	owners[0].BlockOwnerDeletion = nil
	return owners
}

var droverKinds = map[string]schema.GroupVersion{
	"RKE2ControlPlane":   controlplanev1.GroupVersion,
	"RKE2Config":         bootstrapv1.GroupVersion,
	"RKE2ConfigTemplate": bootstrapv1.GroupVersion,
}
