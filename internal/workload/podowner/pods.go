package podowner

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Pods lists the pods of a selector. The caller sets the deadline.
func Pods(ctx context.Context, c client.Reader, namespace string, labels *metav1.LabelSelector) ([]corev1.Pod, error) {
	selector, err := metav1.LabelSelectorAsSelector(labels)
	if err != nil {
		return nil, err
	}
	list := &corev1.PodList{}
	err = c.List(ctx, list, client.InNamespace(namespace), client.MatchingLabelsSelector{Selector: selector})
	return list.Items, err
}

// Condition returns a condition of a pod, the zero value for none.
func Condition(pod *corev1.Pod, kind corev1.PodConditionType) corev1.PodCondition {
	for _, c := range pod.Status.Conditions {
		if c.Type == kind {
			return c
		}
	}
	return corev1.PodCondition{}
}

// IsReady reports whether the kubelet has last reported a pod as ready. That report outlives the host.
func IsReady(pod *corev1.Pod) bool {
	return Condition(pod, corev1.PodReady).Status == corev1.ConditionTrue
}

// IsStarting reports whether a pod is about to become ready for the first time. All times are those of its kubelet.
func IsStarting(pod *corev1.Pod) bool {
	unreadySince := Condition(pod, corev1.PodReady).LastTransitionTime
	hasFailed := func(c corev1.ContainerStatus) bool { return c.RestartCount > 0 }
	startedLater := func(c corev1.ContainerStatus) bool {
		return c.State.Running != nil && !c.State.Running.StartedAt.Before(&unreadySince)
	}
	if pod.DeletionTimestamp != nil || slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), hasFailed) {
		return false
	}
	return pod.Status.Phase == corev1.PodPending || slices.ContainsFunc(pod.Status.ContainerStatuses, startedLater)
}

// NodeReady returns the status of the condition Ready of a Node, empty for none.
func NodeReady(node *corev1.Node) corev1.ConditionStatus {
	for _, c := range node.Status.Conditions {
		if c.Type == corev1.NodeReady {
			return c.Status
		}
	}
	return ""
}
