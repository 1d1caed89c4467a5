package workload

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Evict asks for the eviction of a pod. The result is the answer of the API server if a PodDisruptionBudget or a policy
// refuses the eviction, and empty if the pod is terminating or gone.
func (c *Cluster) Evict(ctx context.Context, pod *corev1.Pod) (refusal string, err error) {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	// A pod of a StatefulSet may already run elsewhere under the same name.
	eviction := &policyv1.Eviction{DeleteOptions: &metav1.DeleteOptions{Preconditions: metav1.NewUIDPreconditions(string(pod.UID))}}
	err = c.client.SubResource("eviction").Create(ctx, pod, eviction)
	var answer apierrors.APIStatus
	switch {
	case err == nil, apierrors.IsNotFound(err), apierrors.IsConflict(err):
		return "", nil
	case !errors.As(err, &answer):
		return "", fmt.Errorf("failed to evict pod %s/%s: %w", pod.Namespace, pod.Name, err)
	}
	if cause, found := apierrors.StatusCause(err, policyv1.DisruptionBudgetCause); found {
		return cause.Message, nil
	}
	return answer.Status().Message, nil
}

// HasOneNode reports whether the cluster has at most one Node.
func (c *Cluster) HasOneNode(ctx context.Context) (bool, error) {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	list := &corev1.NodeList{}
	if err := c.client.List(ctx, list, client.Limit(2)); err != nil {
		return false, fmt.Errorf("failed to list Nodes: %w", err)
	}
	return len(list.Items) < 2, nil
}
