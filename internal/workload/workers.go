package workload

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// JoinedAt returns the host in the key "server" of a running node, empty if unknown. The arguments in the annotation
// include config.yaml, and have each value as an item of its own (k3s-io/k3s: pkg/nodeconfig).
func JoinedAt(node *corev1.Node) string {
	var args []string
	if json.Unmarshal([]byte(node.Annotations["rke2.io/node-args"]), &args) != nil {
		return ""
	}
	for i := len(args) - 2; i >= 0; i-- {
		if args[i] != "--server" && args[i] != "-s" {
			continue
		}
		if server, err := url.Parse(args[i+1]); err == nil {
			return server.Hostname()
		}
	}
	return ""
}

// IsAgent reports whether RKE2 has last started as an agent on the host of a Node.
func IsAgent(node *corev1.Node) bool {
	var args []string
	return json.Unmarshal([]byte(node.Annotations["rke2.io/node-args"]), &args) == nil && len(args) > 0 && args[0] == "agent"
}

// Workers returns the Nodes that are no servers, without their largest parts: the images and the managed fields.
func (c *Cluster) Workers(ctx context.Context) ([]corev1.Node, error) {
	nodes, err := List(ctx, c.client, &corev1.NodeList{}, func(node *corev1.Node) bool {
		node.ManagedFields = nil
		node.Status.Images = nil
		return !IsServer(node)
	})
	if err != nil {
		return nil, fmt.Errorf("failed to list Nodes: %w", err)
	}
	return nodes, nil
}

// HostNetworkPods returns the running pods in the network of a Node's host, those of the system first. A port-forward to
// such a pod reaches the ports of the host.
func (c *Cluster) HostNetworkPods(ctx context.Context, node string) ([]client.ObjectKey, error) {
	// One upkeep asks for many Nodes, so only the names stay in its account.
	pods, err := List(ctx, c.client, &corev1.PodList{}, func(pod *corev1.Pod) bool {
		reachesHost := pod.Spec.HostNetwork && pod.Status.Phase == corev1.PodRunning && pod.DeletionTimestamp.IsZero()
		*pod = corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name}}
		return reachesHost
	}, client.MatchingFields{"spec.nodeName": node})
	if err != nil {
		return nil, fmt.Errorf("failed to list the pods on Node %s: %w", node, err)
	}
	var system, others []client.ObjectKey
	for i := range pods {
		if key := client.ObjectKeyFromObject(&pods[i]); key.Namespace == SystemNamespace {
			system = append(system, key)
		} else {
			others = append(others, key)
		}
	}
	return append(system, others...), nil
}
