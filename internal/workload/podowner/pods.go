package podowner

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
)

// Pods lists the pods of a selector, with only their owners, Nodes, networks and health. The caller sets the deadline.
func Pods(ctx context.Context, c client.Reader, namespace string, labels *metav1.LabelSelector) ([]corev1.Pod, error) {
	selector, err := metav1.LabelSelectorAsSelector(labels)
	if err != nil {
		return nil, err
	}
	// Many of these lists wait for the rate limit of one client, which would use up the time for a single request.
	timeouts := workload.TimeoutsOf(ctx)
	timeouts.Call = workload.LongestObservation
	return workload.List(workload.WithTimeouts(ctx, timeouts), c, &corev1.PodList{}, keepHealth, client.InNamespace(namespace), client.MatchingLabelsSelector{Selector: selector})
}

func keepHealth(pod *corev1.Pod) bool {
	states := func(all []corev1.ContainerStatus) (out []corev1.ContainerStatus) {
		for _, c := range all {
			out = append(out, corev1.ContainerStatus{Name: c.Name, Ready: c.Ready, RestartCount: c.RestartCount, State: c.State, LastTerminationState: c.LastTerminationState})
		}
		return out
	}
	pod.ManagedFields = nil
	pod.Annotations = nil
	pod.Spec = corev1.PodSpec{NodeName: pod.Spec.NodeName, HostNetwork: pod.Spec.HostNetwork}
	pod.Status = corev1.PodStatus{
		Phase: pod.Status.Phase, Conditions: []corev1.PodCondition{Condition(pod, corev1.PodReady), Condition(pod, corev1.PodScheduled)},
		InitContainerStatuses: states(pod.Status.InitContainerStatuses), ContainerStatuses: states(pod.Status.ContainerStatuses),
	}
	return true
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
