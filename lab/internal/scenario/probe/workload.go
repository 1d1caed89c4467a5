package probe

import (
	"context"
	"reflect"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const removeAnnotation = "etcd.rke2.cattle.io/remove"

// FollowWorkload follows Nodes, their Leases, and the budgets and the pods that match the selector in namespace, in the workload
// cluster, until ctx ends.
func FollowWorkload(ctx context.Context, c client.WithWatch, namespace string, selector client.MatchingLabels, log *timeline.Log) {
	go follow(ctx, c, &corev1.NodeList{}, record(log, nodeEvents))
	go follow(ctx, c, &coordinationv1.LeaseList{}, record(log, leaseEvents), client.InNamespace(corev1.NamespaceNodeLease))
	go follow(ctx, c, &corev1.PodList{}, record(log, podEvents), client.InNamespace(namespace), selector)
	go follow(ctx, c, &policyv1.PodDisruptionBudgetList{}, record(log, budgetEvents), client.InNamespace(namespace))
}

// record returns a function that appends the events of a change to log. events returns the differences between two
// versions of an object; before is nil for the first version.
func record[T client.Object](log *timeline.Log, events func(before, now T, gone bool) []timeline.Event) func(seen[T]) {
	return func(s seen[T]) {
		for _, e := range events(s.before, s.now, s.gone) {
			e.Revision = s.revision
			log.Append(s.dated(e))
		}
	}
}

func nodeEvents(before, now *corev1.Node, gone bool) []timeline.Event {
	var out []timeline.Event
	add := func(kind timeline.Kind, detail string) {
		out = append(out, timeline.Event{Kind: kind, Node: now.Name, Detail: detail})
	}
	if before == nil {
		before = &corev1.Node{}
	}
	was, _ := nodeReady(before)
	is, reason := nodeReady(now)
	switch {
	case is == was:
	case is == corev1.ConditionTrue:
		add(timeline.NodeReady, reason)
	case is != "" && (was == corev1.ConditionTrue || was == ""):
		add(timeline.NodeNotReady, reason)
	}
	_, had := before.Labels[corev1.LabelNodeExcludeBalancers]
	if _, has := now.Labels[corev1.LabelNodeExcludeBalancers]; has && !had {
		add(timeline.NodeExcluded, "")
	} else if had && !has {
		add(timeline.NodeIncluded, "")
	}
	if before.Annotations[removeAnnotation] != "true" && now.Annotations[removeAnnotation] == "true" {
		add(timeline.NodeRemoveAsked, "")
	}
	if gone {
		add(timeline.NodeGone, "")
	}
	return out
}

func nodeReady(n *corev1.Node) (corev1.ConditionStatus, string) {
	for _, c := range n.Status.Conditions {
		if c.Type == corev1.NodeReady {
			return c.Status, c.Reason
		}
	}
	return "", ""
}

func leaseEvents(before, now *coordinationv1.Lease, gone bool) []timeline.Event {
	renewed := now.Spec.RenewTime
	if gone || renewed == nil || (before != nil && renewed.Equal(before.Spec.RenewTime)) {
		return nil
	}
	return []timeline.Event{{Kind: timeline.LeaseRenewed, At: renewed.Time, Node: now.Name}}
}

func podEvents(before, now *corev1.Pod, gone bool) []timeline.Event {
	var out []timeline.Event
	// After a restore, a pod that was pending in the snapshot leaves its Node, and can run on another one.
	if before == nil || before.Spec.NodeName != now.Spec.NodeName {
		if before != nil && before.Spec.NodeName != "" {
			out = append(out, timeline.Event{Kind: timeline.PodGone, Node: before.Spec.NodeName, Object: now.Namespace + "/" + now.Name})
		}
		before = &corev1.Pod{}
	}
	if now.Spec.NodeName == "" {
		return out
	}
	add := func(kind timeline.Kind) {
		out = append(out, timeline.Event{Kind: kind, Node: now.Spec.NodeName, Object: now.Namespace + "/" + now.Name})
	}
	if now.Status.Phase == corev1.PodRunning && before.Status.Phase != corev1.PodRunning {
		add(timeline.PodRunning)
	} else if now.DeletionTimestamp == nil && hasRestarted(before, now) {
		add(timeline.PodRestarted)
	}
	if now.DeletionTimestamp != nil && before.DeletionTimestamp == nil {
		add(timeline.PodTerminating)
	}
	if gone {
		add(timeline.PodGone)
	}
	return out
}

// hasRestarted reports whether a container runs that is newer than all known ones. Restored data have an older one.
func hasRestarted(before, now *corev1.Pod) bool {
	since := runningSince(now)
	for _, c := range before.Status.ContainerStatuses {
		for _, ended := range []*corev1.ContainerStateTerminated{c.State.Terminated, c.LastTerminationState.Terminated} {
			if ended != nil && !since.After(ended.StartedAt.Time) {
				return false
			}
		}
	}
	return since.After(runningSince(before))
}

// runningSince returns the start of the first running container, or zero.
func runningSince(pod *corev1.Pod) time.Time {
	for _, c := range pod.Status.ContainerStatuses {
		if running := c.State.Running; running != nil {
			return running.StartedAt.Time
		}
	}
	return time.Time{}
}

func budgetEvents(before, now *policyv1.PodDisruptionBudget, _ bool) []timeline.Event {
	if now.Spec.MinAvailable == nil || (before != nil && reflect.DeepEqual(before.Spec.MinAvailable, now.Spec.MinAvailable)) {
		return nil
	}
	return []timeline.Event{{Kind: timeline.BudgetSet, Detail: now.Spec.MinAvailable.String()}}
}
