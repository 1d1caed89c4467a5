package clustertest

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Admit does with a new pod what its kubelet does, and reports whether the pod may run. On a full Node, a critical pod
// ends another pod, and any other pod is rejected (kubernetes: pkg/kubelet/lifecycle, preemption, eviction, kuberuntime).
func Admit(t *testing.T, c client.Client, pod *corev1.Pod) bool {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	if pod.Status.Phase == corev1.PodRunning || pod.Status.Phase == corev1.PodSucceeded {
		return true
	}
	if pod.Status.Phase == corev1.PodFailed {
		return false
	}
	node, all := &corev1.Node{}, &corev1.PodList{}
	must(client.IgnoreNotFound(c.Get(t.Context(), client.ObjectKey{Name: pod.Spec.NodeName}, node)))
	must(c.List(t.Context(), all, client.MatchingFields{"spec.nodeName": pod.Spec.NodeName}))
	others := slices.DeleteFunc(all.Items, func(p corev1.Pod) bool {
		return p.Name == pod.Name || p.Status.Phase == corev1.PodSucceeded || p.Status.Phase == corev1.PodFailed
	})
	most, limited := node.Status.Allocatable[corev1.ResourcePods]
	isFull := limited && int64(len(others)) >= most.Value()
	hasPressure := slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Status == corev1.ConditionTrue && (c.Type == corev1.NodeDiskPressure || c.Type == corev1.NodePIDPressure)
	})
	victim := slices.IndexFunc(others, func(p corev1.Pod) bool { return !isCritical(&p) })
	switch {
	case isFull && isCritical(pod) && victim >= 0:
		others[victim].Status = corev1.PodStatus{Phase: corev1.PodFailed, Reason: "Preempting", Message: "Preempted in order to admit critical pod"}
		must(c.Status().Update(t.Context(), &others[victim]))
		return true
	case hasPressure && !isCritical(pod):
		pod.Status = corev1.PodStatus{Phase: corev1.PodFailed, Reason: "Evicted", Message: "Pod was rejected: The node had condition: [DiskPressure]."}
	case isFull:
		pod.Status = corev1.PodStatus{Phase: corev1.PodFailed, Reason: "OutOfpods", Message: "Pod was rejected: Node didn't have enough resource: pods"}
	case pod.Spec.SecurityContext != nil && ptr.Deref(pod.Spec.SecurityContext.RunAsNonRoot, false):
		name := pod.Spec.Containers[0].Name
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: name, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{
			Reason:  "CreateContainerConfigError",
			Message: fmt.Sprintf(`container's runAsUser breaks non-root policy (pod: "%s_%s(%s)", container: %s)`, pod.Name, pod.Namespace, pod.UID, name),
		}}}}
	default:
		return true
	}
	must(c.Status().Update(t.Context(), pod))
	return false
}

func isCritical(pod *corev1.Pod) bool {
	isSystem := pod.Spec.PriorityClassName == "system-node-critical" || pod.Spec.PriorityClassName == "system-cluster-critical"
	return isSystem || pod.Annotations[corev1.MirrorPodAnnotationKey] != ""
}
