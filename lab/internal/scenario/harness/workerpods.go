package harness

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// workerLabels mark pods that run on workers and must not notice what happens to servers.
var workerLabels = client.MatchingLabels{"app": "worker"}

// RunWorkerPods runs two pods on workers and returns their containers.
func (c *Cluster) RunWorkerPods(ctx context.Context) map[string]string {
	const replicas = 2
	Create(ctx, c.Workload, Deployment("worker", replicas, "while :; do sleep 1; done", corev1.PodSpec{
		Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
				MatchExpressions: []corev1.NodeSelectorRequirement{{
					Key: "node-role.kubernetes.io/control-plane", Operator: corev1.NodeSelectorOpDoesNotExist,
				}},
			}}},
		}},
	}))
	Require(c.WaitWorkerPods(ctx, replicas))
	return Must(c.workerPods(ctx))
}

// WaitWorkerPods waits until exactly this number of the workers' pods run.
func (c *Cluster) WaitWorkerPods(ctx context.Context, replicas int) error {
	return c.Run.WaitFor(ctx, fmt.Sprintf("%d pods on workers", replicas), func(ctx context.Context) (bool, string, error) {
		pods, err := c.workerPods(ctx)
		return len(pods) == replicas, fmt.Sprintf("%d run", len(pods)), err
	})
}

// workerPods returns the running containers of the pods on workers, by the names of the pods.
func (c *Cluster) workerPods(ctx context.Context) (map[string]string, error) {
	return c.Containers(ctx, workerLabels)
}

// Containers returns the running containers of some pods, by the names of the pods.
func (c *Cluster) Containers(ctx context.Context, labels client.MatchingLabels) (map[string]string, error) {
	list := &corev1.PodList{}
	err := c.Workload.List(ctx, list, client.InNamespace(Namespace), labels)
	out := map[string]string{}
	for _, p := range list.Items {
		for _, s := range p.Status.ContainerStatuses {
			if s.State.Running != nil {
				out[p.Name] = fmt.Sprintf("%s restarted %d times", s.ContainerID, s.RestartCount)
			}
		}
	}
	return out, err
}

// CheckWorkerPods records that the pods run in the same containers as before, and that a new pod starts on the worker: a
// kubelet that misses events would not start one.
func (c *Cluster) CheckWorkerPods(ctx context.Context, before map[string]string) {
	after := Must(c.workerPods(ctx))
	c.Run.CheckNone("workers", "no pod was restarted", Diff(before, after), "%d pods", len(after))
	more := len(before) + 1
	Patch(ctx, c.Workload, Deployment("worker", more, "", corev1.PodSpec{}), Fields{"spec": Fields{"replicas": more}})
	err := c.WaitWorkerPods(ctx, more)
	c.Run.Check("workers", "start new pods", err == nil, "%v", err)
}
