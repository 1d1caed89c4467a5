package health

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/shorten"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/podowner"
)

// longestReason limits the text that an object of the workload cluster adds to the status.
const longestReason = 100

const notObserved = "has no status for its current spec"

// problem is what is wrong with an object. The zero value is for a healthy object.
type problem struct {
	// text is a predicate.
	text string
	// rollout is set if an ordinary rollout is all that is wrong.
	rollout *model.WorkloadRollout
	// stuck is true if the object itself reports that its rollout has failed.
	stuck bool
}

// object is an object that a check selects. Only a Deployment, StatefulSet or DaemonSet has an owner and pods.
type object struct {
	*unstructured.Unstructured
	owner podowner.Owner
	pods  []corev1.Pod
}

func (o object) problem(check controlplanev1.HealthCheck, nodes readyNodes) problem {
	var ofCondition, ofPods problem
	if check.Condition != "" {
		ofCondition = conditionProblem(o.Unstructured, check.Condition)
	}
	switch {
	case check.SelectsPodOwners():
		ofPods = ownerProblem(o.owner, o.pods, nodes, check)
		if ofPods.text != "" {
			ofPods.text += failedContainer(o.pods)
		}
	case check.Condition == "":
		ofPods.text = "has no pods that Drover knows: set the condition of the check"
	}
	if ofCondition.rank() > ofPods.rank() || (ofCondition.rank() == failing && ofPods.rank() == failing) {
		return ofCondition
	}
	return ofPods
}

// failedContainer returns the end of a text that names the first pod with a container that can't run, empty for none.
func failedContainer(pods []corev1.Pod) string {
	var found []string
	for _, pod := range pods {
		for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			if reason := failure(c); reason != "" && pod.DeletionTimestamp == nil {
				found = append(found, fmt.Sprintf(" (pod %s: %s)", pod.Name, shorten.To(longestReason, reason)))
			}
		}
	}
	if len(found) == 0 {
		return ""
	}
	return slices.Min(found)
}

// failure returns why a container does not run, empty during its ordinary start. A container in a crash loop is
// terminated for a part of the time, and keeps one reason here.
func failure(c corev1.ContainerStatus) string {
	switch waiting, ended := c.State.Waiting, c.State.Terminated; {
	case waiting != nil && waiting.Reason != "ContainerCreating" && waiting.Reason != "PodInitializing":
		return waiting.Reason
	case ended != nil && ended.ExitCode != 0 && c.RestartCount > 0:
		return "CrashLoopBackOff"
	default:
		return ""
	}
}

// The ranks of problems, from harmless to bad.
const (
	healthy = iota
	progressing
	failing
	stuck
)

func (p problem) rank() int {
	switch {
	case p.stuck:
		return stuck
	case p.rollout != nil:
		return progressing
	case p.text != "":
		return failing
	default:
		return healthy
	}
}

// conditionProblem leaves out the message of a condition, which may contain a secret.
func conditionProblem(object *unstructured.Unstructured, kind string) problem {
	isBehind := func(fields map[string]any, path ...string) bool {
		observed, found, _ := unstructured.NestedInt64(fields, path...)
		return found && observed < object.GetGeneration()
	}
	conditions, _, _ := unstructured.NestedSlice(object.Object, "status", "conditions")
	for _, item := range conditions {
		condition, _ := item.(map[string]any)
		if condition["type"] != kind {
			continue
		}
		status, _ := condition["status"].(string)
		reason, _ := condition["reason"].(string)
		switch {
		case status != string(metav1.ConditionTrue):
			if reason != "" {
				status += " (" + reason + ")"
			}
			return problem{text: fmt.Sprintf("has the condition %s=%s", kind, shorten.To(longestReason, status))}
		case isBehind(condition, "observedGeneration"), isBehind(object.Object, "status", "observedGeneration"):
			return problem{text: notObserved, rollout: &model.WorkloadRollout{}}
		default:
			return problem{}
		}
	}
	return problem{text: "has no condition " + kind}
}
