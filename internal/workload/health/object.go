package health

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/shorten"
)

// longestReason limits the text that an object of the workload cluster adds to the status.
const longestReason = 100

// podOwner has the fields of Deployments, StatefulSets and DaemonSets.
type podOwner struct {
	Spec struct {
		Replicas int32                `json:"replicas"`
		Selector metav1.LabelSelector `json:"selector"`
	} `json:"spec"`
	Status struct {
		ObservedGeneration     int64 `json:"observedGeneration"`
		AvailableReplicas      int32 `json:"availableReplicas"`
		DesiredNumberScheduled int32 `json:"desiredNumberScheduled"`
		NumberAvailable        int32 `json:"numberAvailable"`
	} `json:"status"`
}

func podOwnerOf(object *unstructured.Unstructured) (podOwner, error) {
	var owner podOwner
	err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &owner)
	return owner, err
}

const notObserved = "has no status for its current spec"

// problemOf returns what is wrong with an object, as a predicate, and empty for a healthy object.
func problemOf(object *unstructured.Unstructured, check controlplanev1.HealthCheck) string {
	switch {
	case check.Condition != "":
		return conditionProblem(object, check.Condition)
	case check.SelectsPodOwners():
		return availabilityProblem(object, check.MaxUnavailable)
	default:
		return "has no pods that Drover knows: set the condition of the check"
	}
}

func availabilityProblem(object *unstructured.Unstructured, maxUnavailable int32) string {
	owner, err := podOwnerOf(object)
	if err != nil {
		return "can't be read: " + err.Error()
	}
	if owner.Status.ObservedGeneration < object.GetGeneration() {
		return notObserved
	}
	desired, available := owner.Spec.Replicas, owner.Status.AvailableReplicas
	if object.GetKind() == "DaemonSet" {
		// A change that removes a label of the Nodes leaves a DaemonSet without any desired pod.
		if desired, available = owner.Status.DesiredNumberScheduled, owner.Status.NumberAvailable; desired == 0 {
			return "matches no Node"
		}
	}
	if required := max(desired-maxUnavailable, min(desired, 1)); available < required {
		return fmt.Sprintf("has %d of %d pods available", available, desired)
	}
	return ""
}

// conditionProblem leaves out the message of a condition, which may contain a secret.
func conditionProblem(object *unstructured.Unstructured, kind string) string {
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
			return fmt.Sprintf("has the condition %s=%s", kind, shorten.To(longestReason, status))
		case isBehind(condition, "observedGeneration"), isBehind(object.Object, "status", "observedGeneration"):
			return notObserved
		default:
			return ""
		}
	}
	return "has no condition " + kind
}
