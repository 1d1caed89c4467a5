package bench

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/secret"
	"sigs.k8s.io/controller-runtime/pkg/client"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
)

const (
	namespace = "default"
	// Servers is the number of servers of each cluster.
	Servers = 3
	// Workers is the usual number of workers of each cluster.
	Workers = 3

	controlPlaneGroup = "controlplane.cluster.x-k8s.io"
	bootstrapGroup    = "bootstrap.cluster.x-k8s.io"
)

// Program is a pair of a bootstrap and a control-plane provider.
type Program struct {
	// Name is the name in tables.
	Name string
	// providers are folders in bin/providers.
	providers []string
	// controlPlane and config are kinds, from and to versions of Kubernetes.
	controlPlane, config string
	from, to             string
	// clientCA names the Secret of the CA that signs the certificates of clients.
	clientCA secret.Purpose
}

// The ports at which both providers of a program serve metrics and profiles.
var metricsPorts, profilerPorts = []int{9451, 9461}, []int{9452, 9462}

// coreMetricsPort is the port at which Cluster API's core manager serves metrics.
const coreMetricsPort = 9441

// Programs contains all programs by the name in flags.
var Programs = map[string]Program{
	"drover": {
		Name: "Drover", providers: []string{"rke2-bootstrap", "rke2-control-plane"},
		controlPlane: "RKE2ControlPlane", config: "RKE2ConfigTemplate", from: "v1.36.3+rke2r1", to: "v1.36.3+rke2r2", clientCA: "cca",
	},
	"kcp": {
		Name: "KubeadmControlPlane", providers: []string{"kubeadm-bootstrap", "kubeadm-control-plane"},
		controlPlane: "KubeadmControlPlane", config: "KubeadmConfigTemplate", from: "v1.36.2", to: "v1.36.3", clientCA: secret.ClusterCA,
	},
}

func (p Program) kind() schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: controlPlaneGroup, Version: "v1beta2", Kind: p.controlPlane}
}

// object returns an object of one of the program's kinds.
func (Program) object(group, kind, name string, spec map[string]any) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	o.SetGroupVersionKind(schema.GroupVersionKind{Group: group, Version: "v1beta2", Kind: kind})
	o.SetNamespace(namespace)
	o.SetName(name)
	return o
}

// objects returns the manifests of a cluster.
func (p Program) objects(name string, workers int) []client.Object {
	meta := metav1.ObjectMeta{Namespace: namespace, Name: name}
	machines := clusterv1.ContractVersionedObjectReference{APIGroup: labv1.GroupVersion.Group, Kind: "LabMachineTemplate", Name: name}
	controlPlane := p.object(controlPlaneGroup, p.controlPlane, name, map[string]any{
		"replicas": int64(Servers), "version": p.from,
		"machineTemplate": map[string]any{"spec": map[string]any{
			"infrastructureRef": map[string]any{"apiGroup": machines.APIGroup, "kind": machines.Kind, "name": name},
		}},
	})
	objects := []client.Object{
		&clusterv1.Cluster{ObjectMeta: meta, Spec: clusterv1.ClusterSpec{
			ControlPlaneRef:   clusterv1.ContractVersionedObjectReference{APIGroup: controlPlaneGroup, Kind: p.controlPlane, Name: name},
			InfrastructureRef: clusterv1.ContractVersionedObjectReference{APIGroup: labv1.GroupVersion.Group, Kind: "LabCluster", Name: name},
		}},
		&labv1.LabCluster{ObjectMeta: meta}, &labv1.LabMachineTemplate{ObjectMeta: meta}, controlPlane,
	}
	if workers == 0 {
		return objects
	}
	// Both providers have this field, and kubeadm accepts no empty spec.
	spec := map[string]any{"files": []any{map[string]any{"path": "/etc/motd", "content": "worker"}}}
	config := p.object(bootstrapGroup, p.config, name, map[string]any{"template": map[string]any{"spec": spec}})
	return append(objects, config, &clusterv1.MachineDeployment{ObjectMeta: meta, Spec: clusterv1.MachineDeploymentSpec{
		ClusterName: name, Replicas: ptr.To(int32(workers)), //nolint:gosec // a small number
		Selector: metav1.LabelSelector{MatchLabels: map[string]string{clusterv1.ClusterNameLabel: name}},
		Template: clusterv1.MachineTemplateSpec{Spec: clusterv1.MachineSpec{
			ClusterName: name, Version: p.from, InfrastructureRef: machines,
			Bootstrap: clusterv1.Bootstrap{ConfigRef: clusterv1.ContractVersionedObjectReference{APIGroup: bootstrapGroup, Kind: p.config, Name: name}},
		}},
	}})
}

func clusterName(i int) string { return fmt.Sprintf("c%04d", i) }
