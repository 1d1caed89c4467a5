package charts

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/podowner"
)

// pods is the state of the pods of a Job, DaemonSet or Deployment that are not ready.
type pods struct {
	// excused counts the pods that no wait makes ready.
	excused int
	// mayNeedNewerServer is true if that is why a pod is excused.
	mayNeedNewerServer bool
	// problem describes one of the other pods, for the end of a sentence. Empty if there is none.
	problem string
}

// allExcused reports whether only excused pods keep the owner from finishing.
func (p pods) allExcused() bool { return p.excused > 0 && p.problem == "" }

func (r Reader) podsOf(ctx context.Context, namespace string, labels *metav1.LabelSelector) (pods, error) {
	var out pods
	list, err := podowner.Pods(ctx, r.Client, namespace, labels)
	if err != nil {
		return out, err
	}
	for i := range list {
		pod := &list[i]
		hasEnded := pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
		if (podowner.IsReady(pod) || hasEnded) && pod.DeletionTimestamp == nil {
			continue
		}
		if r.mayNeedNewerServer(pod) {
			out.excused++
			out.mayNeedNewerServer = true
			continue
		}
		excused, err := r.isExcused(ctx, pod)
		if err != nil {
			return out, err
		}
		if !excused {
			out.problem = ": " + describe(pod)
			return out, nil
		}
		out.excused++
	}
	return out, nil
}

// isExcused reports whether a pod has no Node to run on, or gets its image with the upgrade of another Machine.
func (r Reader) isExcused(ctx context.Context, pod *corev1.Pod) (bool, error) {
	if pod.Spec.NodeName == "" {
		return podowner.Condition(pod, corev1.PodScheduled).Reason == corev1.PodReasonUnschedulable, nil
	}
	node := &corev1.Node{}
	if err := r.Client.Get(ctx, client.ObjectKey{Name: pod.Spec.NodeName}, node); err != nil {
		return false, client.IgnoreNotFound(err)
	}
	awaitsImage := r.AirGapped && slices.Contains([]string{"ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull"}, waitingReason(pod))
	if workload.IsServer(node) {
		return awaitsImage && slices.Contains(r.ToReplace, node.Name), nil
	}
	return awaitsImage || workers.ReadyOf(node) == corev1.ConditionUnknown, nil
}

// mayNeedNewerServer reports whether Helm has failed in a pod, and may have asked an API server that is too old. The Job
// of a bootstrap chart has the network of its server, and asks that server. Other Jobs ask any server.
func (r Reader) mayNeedNewerServer(pod *corev1.Pod) bool {
	if pod.Labels[jobLabel] == "" || !slices.ContainsFunc(pod.Status.ContainerStatuses, hasFailed) {
		return false
	}
	if pod.Spec.HostNetwork {
		return slices.Contains(r.TooOld, pod.Spec.NodeName)
	}
	return len(r.TooOld) > 0
}

// hasFailed reports whether a container does not run, and has ended with an error.
func hasFailed(c corev1.ContainerStatus) bool {
	ended := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
	return c.State.Running == nil && ended != nil && ended.ExitCode != 0
}

// waitingReason returns why the first container waits that does not only wait for an init container.
func waitingReason(pod *corev1.Pod) string {
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if waiting := c.State.Waiting; waiting != nil && waiting.Reason != "PodInitializing" {
			return waiting.Reason
		}
	}
	return ""
}

func describe(pod *corev1.Pod) string {
	text := fmt.Sprintf("pod %s is not ready", pod.Name)
	if pod.Spec.NodeName != "" {
		text += " on Node " + pod.Spec.NodeName
	}
	if reason := waitingReason(pod); reason != "" {
		text += " (" + reason + ")"
	}
	return text
}
