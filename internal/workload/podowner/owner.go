// Package podowner reads how far the rollout of a Deployment, StatefulSet or DaemonSet is. The rules are those of
// `kubectl rollout status`, and the meaning of each number is that of the controllers of Kubernetes 1.36.
package podowner

import (
	"fmt"
	"math"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
)

// Owner is a Deployment, StatefulSet or DaemonSet, as its status describes it.
type Owner struct {
	Kind string
	metav1.ObjectMeta
	Selector *metav1.LabelSelector
	// Observed is false while the status is that of a previous spec.
	Observed bool
	// Desired, Updated and Available are numbers of pods. Available includes pods of previous revisions.
	Desired, Updated, Available int32
	// ToUpdate is the number of pods that the controller updates by itself: fewer than Desired with a partition, and
	// none with the strategy OnDelete.
	ToUpdate int32
	// Previous is the number of pods of previous revisions.
	Previous int32
	// AtOnce is the number of pods that the strategy may take down together.
	AtOnce int32
	// Revision differs for each template of the pods.
	Revision string
	// RollsOut is true until the controller has finished a rollout.
	RollsOut bool
	// Deadline is progressDeadlineSeconds of a Deployment, zero for none.
	Deadline time.Duration
	// PastDeadline and Paused are true only for a Deployment.
	PastDeadline, Paused bool

	// revisionLabel is the label of a pod that contains its Revision, empty for none.
	revisionLabel string
	// oneRevision is true if the status of a StatefulSet names no previous revision.
	oneRevision bool
}

// Of returns the Owner of an object. The error is for another kind, and for fields of the wrong type.
func Of(object *unstructured.Unstructured) (Owner, error) {
	switch object.GetKind() {
	case "Deployment":
		return convert(object, OfDeployment)
	case "StatefulSet":
		return convert(object, ofStatefulSet)
	case "DaemonSet":
		return convert(object, OfDaemonSet)
	default:
		return Owner{}, fmt.Errorf("kind %s has no rollout", object.GetKind())
	}
}

func convert[T any](object *unstructured.Unstructured, of func(*T) Owner) (Owner, error) {
	var typed T
	err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &typed)
	return of(&typed), err
}

// OfDeployment returns the Owner of a Deployment.
func OfDeployment(d *appsv1.Deployment) Owner {
	status, desired := d.Status, ptr.Deref(d.Spec.Replicas, 1)
	o := Owner{
		Kind: "Deployment", ObjectMeta: d.ObjectMeta, Selector: d.Spec.Selector, Observed: status.ObservedGeneration >= d.Generation,
		Desired: desired, ToUpdate: desired, Updated: status.UpdatedReplicas, Available: status.AvailableReplicas,
		Previous: status.Replicas - status.UpdatedReplicas, AtOnce: desired,
		Revision: d.Annotations["deployment.kubernetes.io/revision"], Paused: d.Spec.Paused,
	}
	if update := d.Spec.Strategy.RollingUpdate; update != nil {
		o.AtOnce = atOnce(update.MaxUnavailable, desired)
	}
	if seconds := ptr.Deref(d.Spec.ProgressDeadlineSeconds, math.MaxInt32); seconds != math.MaxInt32 {
		o.Deadline = time.Duration(seconds) * time.Second
	}
	var reason string
	for _, c := range status.Conditions {
		if c.Type == appsv1.DeploymentProgressing {
			reason = c.Reason
		}
	}
	switch reason {
	case "ProgressDeadlineExceeded":
		o.RollsOut = true
		o.PastDeadline = true
	case "NewReplicaSetCreated", "FoundNewReplicaSet", "ReplicaSetUpdated":
		o.RollsOut = o.Previous > 0 || min(o.Updated, o.Available) < desired
	case "NewReplicaSetAvailable":
		// A pod that is missing now was evicted or is added. Only Recreate keeps the reason while the previous pods end.
		o.RollsOut = o.Previous > 0 || (d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType && status.Replicas == 0)
	default:
		o.RollsOut = o.Previous > 0 || o.Updated < desired
	}
	return o
}

func ofStatefulSet(s *appsv1.StatefulSet) Owner {
	status, desired := s.Status, ptr.Deref(s.Spec.Replicas, 1)
	o := Owner{
		Kind: "StatefulSet", ObjectMeta: s.ObjectMeta, Selector: s.Spec.Selector, Observed: status.ObservedGeneration >= s.Generation,
		Desired: desired, ToUpdate: desired, Updated: status.UpdatedReplicas, Available: status.AvailableReplicas,
		Previous: status.Replicas - status.UpdatedReplicas, AtOnce: 1,
		Revision: status.UpdateRevision, revisionLabel: appsv1.StatefulSetRevisionLabel, oneRevision: status.CurrentRevision == status.UpdateRevision,
	}
	if update := s.Spec.UpdateStrategy.RollingUpdate; update != nil {
		o.ToUpdate = max(desired-ptr.Deref(update.Partition, 0), 0)
		o.AtOnce = atOnce(update.MaxUnavailable, desired)
	}
	// The revisions become equal when all pods are updated and ready, which a partition and OnDelete prevent.
	switch {
	case s.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType:
		o.ToUpdate = 0
	case o.ToUpdate == desired:
		o.RollsOut = !o.oneRevision || (o.Updated < desired && o.Previous > 0)
	default:
		o.RollsOut = o.Updated < o.ToUpdate
	}
	return o
}

// OfDaemonSet returns the Owner of a DaemonSet.
func OfDaemonSet(d *appsv1.DaemonSet) Owner {
	status, desired := d.Status, d.Status.DesiredNumberScheduled
	o := Owner{
		Kind: "DaemonSet", ObjectMeta: d.ObjectMeta, Selector: d.Spec.Selector, Observed: status.ObservedGeneration >= d.Generation,
		Desired: desired, ToUpdate: desired, Updated: status.UpdatedNumberScheduled, Available: status.NumberAvailable,
		Previous: desired - status.UpdatedNumberScheduled, AtOnce: 1,
		Revision: d.Annotations[appsv1.DeprecatedTemplateGeneration], revisionLabel: "pod-template-generation",
	}
	if update := d.Spec.UpdateStrategy.RollingUpdate; update != nil {
		o.AtOnce = atOnce(update.MaxUnavailable, desired)
	}
	if d.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType {
		o.ToUpdate = 0
	}
	o.RollsOut = o.Updated < o.ToUpdate
	return o
}

// atOnce returns maxUnavailable of a strategy as a number of pods, at least 1.
func atOnce(maxUnavailable *intstr.IntOrString, desired int32) int32 {
	n, _ := intstr.GetScaledValueFromIntOrPercent(maxUnavailable, int(desired), true) // 0 if not set
	return max(int32(n), 1)
}

// WithPods corrects the status of a StatefulSet, in which an evicted pod looks like a pod of a previous revision.
func (o Owner) WithPods(pods []corev1.Pod) Owner {
	if o.Kind != "StatefulSet" {
		return o
	}
	for i := range pods {
		if pods[i].DeletionTimestamp != nil && !o.IsPrevious(&pods[i]) && o.Previous > 0 {
			o.Previous--
		}
	}
	o.RollsOut = o.RollsOut && (o.Previous > 0 || !o.oneRevision)
	return o
}

// Done returns the number of pods that are available and need no update, at most.
func (o Owner) Done() int32 { return min(o.Available, o.Updated+o.Desired-o.ToUpdate) }

// StepsLeft returns a number that falls with each step of a rollout.
func (o Owner) StepsLeft() int {
	return int(max(o.ToUpdate-o.Updated, 0) + o.Previous + max(o.Desired-o.Available, 0))
}

// IsPrevious reports whether a pod of a StatefulSet or DaemonSet is known to have a previous revision.
func (o Owner) IsPrevious(pod *corev1.Pod) bool {
	revision := pod.Labels[o.revisionLabel]
	return revision != "" && o.Revision != "" && revision != o.Revision
}

// Owns reports whether a pod that matches the selector is one of the Owner, and has not ended.
func (o Owner) Owns(pod *corev1.Pod) bool {
	switch controller := metav1.GetControllerOf(pod); {
	case pod.Status.Phase == corev1.PodSucceeded, pod.Status.Phase == corev1.PodFailed:
		return false
	case controller == nil: // the Owner adopts the pod
		return true
	case o.Kind == "Deployment":
		hash, hasName := strings.CutPrefix(controller.Name, o.Name+"-")
		return controller.Kind == "ReplicaSet" && hasName && !strings.Contains(hash, "-")
	default:
		return controller.Kind == o.Kind && controller.Name == o.Name
	}
}
