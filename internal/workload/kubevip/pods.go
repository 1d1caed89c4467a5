// Package kubevip finds kube-vip on the servers of a workload cluster, and moves its address to another server.
//
// kube-vip elects the server with the address through a Lease, with the leader election of client-go. The holder may
// reach the API through another server, and then keeps the address although its own API server is gone. Labels and
// taints of the Node have no effect on the election.
package kubevip

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
)

// defaultLease is the name of the Lease for the address of the control plane in all releases of kube-vip.
const defaultLease = "plndr-cp-lock"

// Pod is a kube-vip that takes part in the election.
type Pod struct {
	// Running is true if the container runs.
	Running bool
	// Unmanaged is true if the pod has no controller. The controller of a static pod is its Node.
	Unmanaged bool
	// namedByHost is true if the identity in the Lease is the host name.
	namedByHost bool
	// leases are the Leases that the pod may use. The namespace depends on the release of kube-vip.
	leases []client.ObjectKey
}

// OnNode returns the kube-vip of a Node, nil for none. The pod may be static, or belong to any controller.
func OnNode(ctx context.Context, c client.Reader, node string) (*Pod, error) {
	ctx, cancel := workload.ForCalls(ctx, 1)
	defer cancel()
	list := &corev1.PodList{}
	// Before Kubernetes 1.28, an API server refuses a selector for spec.hostNetwork.
	if err := c.List(ctx, list, client.MatchingFields{"spec.nodeName": node}); err != nil {
		return nil, fmt.Errorf("failed to list the pods of Node %s: %w", node, err)
	}
	var found *Pod
	for i := range list.Items {
		pod := &list.Items[i]
		for j := range pod.Spec.Containers {
			container := &pod.Spec.Containers[j]
			hasRunningOne := found != nil && found.Running
			if pod.Spec.HostNetwork && servesControlPlane(container) && !hasRunningOne {
				found = &Pod{
					Running: runs(pod, container.Name), Unmanaged: metav1.GetControllerOf(pod) == nil,
					namedByHost: !setsIdentity(container), leases: leasesOf(pod.Namespace, container),
				}
			}
		}
	}
	return found, nil
}

// servesControlPlane reports whether a container is a kube-vip for the control plane, and not only for Services.
// Settings in a ConfigMap or a file are not read: the Lease shows whether there is an election.
func servesControlPlane(c *corev1.Container) bool {
	if enabled, err := strconv.ParseBool(setting(c, "cp_enable", "--controlplane")); err == nil {
		return enabled
	}
	if slices.Contains(slices.Concat(c.Command, c.Args), "--controlplane") {
		return true
	}
	hasOtherSettings := len(c.EnvFrom) > 0 || setting(c, "config_file", "--config-file") != ""
	return hasOtherSettings && strings.Contains(c.Image, "kube-vip")
}

func setsIdentity(c *corev1.Container) bool {
	isIdentity := func(env corev1.EnvVar) bool { return env.Name == "vip_nodename" } // the value usually is a reference
	return slices.ContainsFunc(c.Env, isIdentity) || setting(c, "vip_nodename", "--nodeName") != ""
}

func leasesOf(podNamespace string, c *corev1.Container) []client.ObjectKey {
	name := cmp.Or(setting(c, "vip_leasename", "--leaseName"), defaultLease)
	if namespace, name, qualified := strings.Cut(name, "/"); qualified {
		return []client.ObjectKey{{Namespace: namespace, Name: name}}
	}
	namespace := cmp.Or(setting(c, "cp_namespace", "--namespace"), workload.SystemNamespace)
	return slices.Compact([]client.ObjectKey{{Namespace: namespace, Name: name}, {Namespace: podNamespace, Name: name}})
}

// setting returns the value of a variable or else of a flag, as kube-vip does.
func setting(c *corev1.Container, variable, flag string) string {
	for _, env := range slices.Backward(c.Env) {
		if env.Name == variable && env.Value != "" {
			return env.Value
		}
	}
	args := slices.Concat(c.Command, c.Args)
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, flag+"="); ok {
			return value
		}
		if arg == flag && i+1 < len(args) && !strings.HasPrefix(args[i+1], "-") {
			return args[i+1]
		}
	}
	return ""
}

func runs(pod *corev1.Pod, container string) bool {
	return pod.DeletionTimestamp.IsZero() && slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.Name == container && s.State.Running != nil
	})
}
