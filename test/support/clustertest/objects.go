package clustertest

import (
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/builder"
)

const (
	// Namespace is the namespace of all management objects.
	Namespace = "demo"
	// InfraGroup is the group of the infrastructure kinds.
	InfraGroup = builder.InfraGroup
	// InfraAPIVersion is the served API version of the infrastructure kinds.
	InfraAPIVersion = InfraGroup + "/v1beta2"
	// Version is the release of the servers.
	Version = builder.Version
)

// definition returns the part of an infrastructure kind's CRD with which references are resolved.
func definition(kind string) client.Object {
	d := &apiextensionsv1.CustomResourceDefinition{}
	d.Name = map[string]string{"LabMachine": "labmachines.", "LabMachineTemplate": "labmachinetemplates."}[kind] + InfraGroup
	d.Labels = map[string]string{clusterv1.GroupVersion.Group + "/v1beta2": "v1beta2"}
	return d
}

// Template is an infrastructure template.
func Template(name string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"template": map[string]any{"spec": map[string]any{"size": "small"}}}}}
	u.SetAPIVersion(InfraAPIVersion)
	u.SetKind("LabMachineTemplate")
	u.SetNamespace(Namespace)
	u.SetName(name)
	return u
}

// Node returns the Ready Node of a server, with the labels and annotations of RKE2.
func Node(name string) *corev1.Node {
	node := builder.Node(name)
	node.Labels = map[string]string{"node-role.kubernetes.io/control-plane": "true", "node-role.kubernetes.io/etcd": "true"}
	node.Annotations = map[string]string{controlplanev1.EtcdNodeNameAnnotation: name + "-0000000" + name[1:], controlplanev1.EtcdNodeAddressAnnotation: "10.0.0.1"}
	return node
}

// Pod is a Ready static pod of a server.
func Pod(component, node string) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: workload.SystemNamespace, Name: component + "-" + node,
			Labels: map[string]string{"component": component, "tier": "control-plane"},
		},
		Spec:   corev1.PodSpec{NodeName: node},
		Status: corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}},
	}
}

// List is an empty list of LabMachines or RKE2Configs.
func List(kind string) *unstructured.UnstructuredList {
	l := &unstructured.UnstructuredList{}
	l.SetAPIVersion(map[string]string{"LabMachine": InfraAPIVersion, "RKE2Config": bootstrapv1.GroupVersion.String()}[kind])
	l.SetKind(kind + "List")
	return l
}
