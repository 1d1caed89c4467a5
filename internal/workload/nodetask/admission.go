package nodetask

import (
	"context"
	"fmt"
	"slices"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/secretwrite"
	"github.com/drover-project/drover/internal/workload"
)

// criticalPriority is the priority from which the kubelet of a full Node ends other pods to admit a pod
// (kubernetes: pkg/kubelet/preemption). No default PriorityClass can have that value, but a policy can set it.
const criticalPriority = 2_000_000_000

// Trial is what the API server would make of the pod of a task.
type Trial struct {
	// Fatal are the fields that admission changes so that the pod can't work, and Doubtful those with an unknown effect.
	Fatal, Doubtful []string
}

// Try sends the pod and the Secret of a Prepare as a dry run, and stores nothing. The error is a Refused if Start would
// return one. The pods of earlier tasks take no room, because a change removes them first.
func Try(ctx context.Context, c client.Client, node string) (Trial, error) {
	ctx, cancel := workload.ForCalls(ctx, 6)
	defer cancel()
	t := Task{ID: rand.String(12), Verb: Prepare, Node: node}
	others, err := podsOn(ctx, c, node)
	if err != nil {
		return Trial{}, err
	}
	sent, admitted, err := admit(ctx, c, t, nil, slices.DeleteFunc(others, func(p corev1.Pod) bool { return isTask(&p) }))
	if err != nil {
		return Trial{}, err
	}
	secret := &corev1.Secret{ObjectMeta: t.meta(), Data: map[string][]byte{archiveKey: {}}}
	return trialOf(sent, admitted), creationError("Secret", t, secretwrite.Create(ctx, client.NewDryRunClient(c), secret))
}

// admit returns the pod of a task as Drover sends it, and as the API server would store it. The error is a Refused if the
// API server or the kubelet would refuse the pod, or if the pod could harm the others on its Node.
func admit(ctx context.Context, c client.Client, t Task, data []byte, others []corev1.Pod) (sent, admitted *corev1.Pod, err error) {
	node := &corev1.Node{}
	if t.Missing != nil {
		node.Name = t.Node
		node.Status.NodeInfo = t.Missing.Host
	} else if err := c.Get(ctx, client.ObjectKey{Name: t.Node}, node); err != nil {
		return nil, nil, fmt.Errorf("failed to read Node %s: %w", t.Node, err)
	}
	if sent, err = podFor(ctx, c, t, node, data); err != nil {
		return nil, nil, err
	}
	admitted = sent.DeepCopy()
	err = c.Create(ctx, admitted, client.DryRunAll)
	switch {
	case isWebhookFailure(err):
		err = refusal("pod", t, err)
	case err != nil:
		err = creationError("pod", t, err)
	case ptr.Deref(admitted.Spec.Priority, 0) >= criticalPriority:
		err = Refused{fmt.Sprintf("a policy gives the task's pod for Node %s the priority class %s, for which a kubelet ends other pods: %s",
			t.Node, admitted.Spec.PriorityClassName, exempt)}
	case admitted.Spec.NodeName != t.Node:
		err = Refused{fmt.Sprintf("a policy changes nodeName of the task's pod for Node %s: %s", t.Node, exempt)}
	default:
		err = lacksRoom(node, admitted, others)
	}
	return sent, admitted, err
}

const exempt = "exempt pods with the label " + nameLabel + "=" + appName + " from the policy"

// podsOn returns the pods of a Node, with no more than their names, phases and requests.
func podsOn(ctx context.Context, c client.Client, node string) ([]corev1.Pod, error) {
	pods, err := workload.List(ctx, c, &corev1.PodList{}, func(pod *corev1.Pod) bool {
		*pod = corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name, Labels: map[string]string{nameLabel: pod.Labels[nameLabel]}},
			Spec:       corev1.PodSpec{Resources: &corev1.ResourceRequirements{Requests: requestsOf(pod)}},
			Status:     corev1.PodStatus{Phase: pod.Status.Phase},
		}
		return true
	}, client.MatchingFields{"spec.nodeName": node})
	if err != nil {
		return nil, fmt.Errorf("failed to list the pods of Node %s: %w", node, err)
	}
	return pods, nil
}

func isTask(pod *corev1.Pod) bool {
	return pod.Namespace == metav1.NamespaceSystem && pod.Labels[nameLabel] == appName
}

func hasEnded(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// lacksRoom returns a Refused if the kubelet would reject a pod (kubernetes: pkg/kubelet/lifecycle, pkg/kubelet/eviction).
// Under memory pressure alone, the kubelet admits a pod that tolerates all taints.
func lacksRoom(node *corev1.Node, pod *corev1.Pod, others []corev1.Pod) error {
	remedies := map[corev1.NodeConditionType]string{corev1.NodeDiskPressure: "free disk space", corev1.NodePIDPressure: "end processes"}
	for _, c := range node.Status.Conditions {
		if remedy := remedies[c.Type]; remedy != "" && c.Status == corev1.ConditionTrue {
			return Refused{fmt.Sprintf("Node %s has %s, so its kubelet rejects the task's pod: %s on the host", node.Name, c.Type, remedy)}
		}
	}
	needed := requestsOf(pod)
	total, count := needed.DeepCopy(), int64(1)
	for i := range others {
		if !hasEnded(&others[i]) {
			add(total, requestsOf(&others[i]))
			count++
		}
	}
	if most, known := node.Status.Allocatable[corev1.ResourcePods]; known && count > most.Value() {
		return Refused{fmt.Sprintf("Node %s is full: the kubelet allows %d pods, and the task's pod would be one more. "+
			"Cordon the Node and remove a pod from it, or raise max-pods on the host", node.Name, most.Value())}
	}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage} {
		request, sum := needed[name], total[name]
		if most, known := node.Status.Allocatable[name]; known && !request.IsZero() && sum.Cmp(most) > 0 {
			return Refused{fmt.Sprintf("Node %s is full: a LimitRange or a policy makes the task's pod request %s of %s, and the Node has less left. "+
				"Cordon the Node and remove a pod from it, or lower that request", node.Name, &request, name)}
		}
	}
	return nil
}

// requestsOf returns what a pod holds on its Node (kubernetes: component-helpers/resource).
func requestsOf(pod *corev1.Pod) corev1.ResourceList {
	total, peak := corev1.ResourceList{}, corev1.ResourceList{}
	for _, c := range pod.Spec.InitContainers {
		during := total.DeepCopy()
		add(during, c.Resources.Requests)
		raise(peak, during)
		if ptr.Deref(c.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways {
			total = during
		}
	}
	for _, c := range pod.Spec.Containers {
		add(total, c.Resources.Requests)
	}
	raise(total, peak)
	if pod.Spec.Resources != nil {
		raise(total, pod.Spec.Resources.Requests)
	}
	add(total, pod.Spec.Overhead)
	return total
}

func add(to, list corev1.ResourceList) {
	for name, amount := range list {
		sum := to[name].DeepCopy()
		sum.Add(amount)
		to[name] = sum
	}
}

func raise(to, list corev1.ResourceList) {
	for name, amount := range list {
		if amount.Cmp(to[name]) > 0 {
			to[name] = amount.DeepCopy()
		}
	}
}

// TryMirrorPod returns why the API server refuses a pod like the mirror pod of a component of RKE2, empty if a dry run
// passes. A kubelet runs its static pods also if their mirror pods are refused, and reports that only in its log.
func TryMirrorPod(ctx context.Context, c client.Client, node *corev1.Node, component string) (string, error) {
	ctx, cancel := workload.ForCalls(ctx, 3)
	defer cancel()
	registry, err := registryOf(ctx, c, node)
	if err != nil {
		return "", err
	}
	repository := "/rancher/hardened-kubernetes:"
	if component == workload.Etcd {
		repository = "/rancher/hardened-etcd:"
	}
	// These are the parts of RKE2's manifests that policies and quotas refuse (rke2: pkg/podtemplate).
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: metav1.NamespaceSystem, Name: component + "-" + node.Name,
			Labels:      map[string]string{workload.ComponentLabel: component, "tier": "control-plane"},
			Annotations: map[string]string{corev1.MirrorPodAnnotationKey: "dry-run"},
		},
		Spec: corev1.PodSpec{
			NodeName: node.Name, HostNetwork: true, PriorityClassName: "system-cluster-critical",
			Containers: []corev1.Container{{
				Name: component, Image: registry + repository + strings.ReplaceAll(node.Status.NodeInfo.KubeletVersion, "+", "-"),
				Resources: corev1.ResourceRequirements{Requests: defaultRequests(component)},
			}},
		},
	}
	mount(pod, "data", "/data", corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/var/lib/rancher/rke2/server"}})
	err = c.Create(ctx, pod, client.DryRunAll)
	if !isRefusal(err) && !isWebhookFailure(err) {
		return "", client.IgnoreAlreadyExists(err)
	}
	if allowed, reviewErr := MayCreate(ctx, c, "pods"); reviewErr == nil && !allowed {
		return "", err
	}
	return oneLine(err.Error()), nil
}

// defaultRequests returns what RKE2 requests for a component (rke2: pkg/podtemplate, config.go).
func defaultRequests(component string) corev1.ResourceList {
	cpu, memory := "100m", "128Mi"
	switch component {
	case workload.APIServer:
		cpu, memory = "250m", "1024Mi"
	case workload.ControllerManager:
		cpu, memory = "200m", "256Mi"
	case workload.Etcd:
		cpu, memory = "200m", "512Mi"
	}
	return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu), corev1.ResourceMemory: resource.MustParse(memory)}
}

// isWebhookFailure reports whether a dry run has failed as it does when a webhook does not respond.
func isWebhookFailure(err error) bool {
	return apierrors.ReasonForError(err) == metav1.StatusReasonInternalError
}

// MayCreate reports whether the client has the permission to create a resource in kube-system. A missing permission has
// the same status as the refusal of a quota or a policy.
func MayCreate(ctx context.Context, c client.Client, resource string) (bool, error) {
	ctx, cancel := workload.ForCalls(ctx, 1)
	defer cancel()
	review := &authorizationv1.SelfSubjectAccessReview{}
	review.Spec.ResourceAttributes = &authorizationv1.ResourceAttributes{Namespace: metav1.NamespaceSystem, Verb: "create", Resource: resource}
	if err := c.Create(ctx, review); err != nil {
		return false, fmt.Errorf("failed to ask for the permission to create %s: %w", resource, err)
	}
	return review.Status.Allowed, nil
}
