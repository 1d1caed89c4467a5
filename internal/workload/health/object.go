package health

import (
	"fmt"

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
	case check.Condition == "":
		ofPods.text = "has no pods that Drover knows: set the condition of the check"
	}
	if ofCondition.rank() > ofPods.rank() || (ofCondition.rank() == failing && ofPods.rank() == failing) {
		return ofCondition
	}
	return ofPods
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
