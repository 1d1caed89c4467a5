package nodetask

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
)

// Delay is why the pod of a task has been Pending for long.
type Delay struct {
	// Cause is empty if the kubelet has reported nothing.
	Cause string
	// Pulls is true while the kubelet pulls the image.
	Pulls bool
}

// Diagnose adds the events of a Pending pod to what Look says. Only an event names a volume or a sandbox that fails.
func Diagnose(ctx context.Context, c client.Client, t Task) (Delay, error) {
	ctx, cancel := workload.ForCalls(ctx, 2)
	defer cancel()
	pod := &corev1.Pod{}
	if exists, err := get(ctx, c, t, pod); err != nil || !exists {
		return Delay{}, err
	}
	if result := resultOf(t.Verb, pod); result.State != Pending || result.Message != "" {
		return Delay{Cause: result.Message}, nil
	}
	events := &corev1.EventList{}
	// Without events, the pod is still replaced.
	_ = c.List(ctx, events, client.InNamespace(pod.Namespace), client.MatchingFields{"involvedObject.uid": string(pod.UID)}, client.Limit(workload.PageSize))
	has := func(reason string) bool {
		return slices.ContainsFunc(events.Items, func(e corev1.Event) bool { return e.Reason == reason })
	}
	if i := slices.IndexFunc(events.Items, func(e corev1.Event) bool { return e.Type == corev1.EventTypeWarning }); i >= 0 {
		return Delay{Cause: describe(pod, "does not start", events.Items[i].Reason, events.Items[i].Message)}, nil
	}
	if has("Pulling") && !has("Pulled") {
		return Delay{Pulls: true}, nil
	}
	if waiting := stateOf(pod).Waiting; waiting != nil {
		return Delay{Cause: describe(pod, "does not start", waiting.Reason, "")}, nil
	}
	return Delay{}, nil
}

// Renew replaces the Pending pod of a Prepare by one with the same ID and archive, so t needs no Change. The spec of a
// pod keeps what a policy has changed, also after the policy is gone. The error is a Refused as for Start.
func Renew(ctx context.Context, c client.Client, t Task) error {
	ctx, cancel := workload.ForCalls(ctx, startCalls)
	defer cancel()
	pod := &corev1.Pod{}
	if exists, err := get(ctx, c, t, pod); err != nil || !exists || resultOf(t.Verb, pod).State != Pending {
		return err
	}
	data, err := archiveOf(ctx, c, t, pod)
	if err == nil {
		err = remove(ctx, c, pod)
	}
	if err != nil {
		return err
	}
	t.component = pod.Labels[componentLabel]
	return start(ctx, c, t, data)
}

// describe returns a message about a pod. The kubelet quotes the name and the UID, which differ for each attempt.
func describe(pod *corev1.Pod, what, reason, message string) string {
	const most = 1000
	if pod.UID != "" {
		message = strings.NewReplacer("("+string(pod.UID)+")", "", pod.Name, appName).Replace(message)
	}
	text := oneLine("the task's pod on Node " + pod.Spec.NodeName + " " + what + ": " + reason + " " + message[:min(len(message), most)])
	if fields := pod.Annotations[ChangedFieldsAnnotation]; fields != "" {
		text += " (admission has changed " + oneLine(fields[:min(len(fields), most)]) + ")"
	}
	if strings.HasPrefix(pod.Status.Reason, "OutOf") { // the kubelet's prefix for each resource that a Node lacks
		text += ". Node " + pod.Spec.NodeName + " is full: cordon the Node, and remove a pod from it"
	}
	return text
}

// stateOf returns the state of the task's container, or of an init container that keeps it from starting. Admission
// may have added containers.
func stateOf(pod *corev1.Pod) corev1.ContainerState {
	for _, c := range pod.Status.InitContainerStatuses {
		if isObstacle(c.State.Waiting) && pod.Status.Phase == corev1.PodPending {
			return c.State
		}
	}
	for _, c := range pod.Status.ContainerStatuses {
		if cmp.Or(c.Name, containerName) == containerName {
			return c.State
		}
	}
	return corev1.ContainerState{}
}

// isObstacle reports whether a container waits for another reason than the usual steps of a start.
func isObstacle(waiting *corev1.ContainerStateWaiting) bool {
	return waiting != nil && waiting.Reason != "ContainerCreating" && waiting.Reason != "PodInitializing"
}
