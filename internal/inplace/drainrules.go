package inplace

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
)

// drained is a pod that has to leave the Node.
type drained struct {
	*corev1.Pod
	// completes is true if the pod is awaited instead of evicted.
	completes bool
	order     int32
}

// nextPods returns the pods with the lowest order that have to leave the Node. The choice is that of the Machine
// controller (https://cluster-api.sigs.k8s.io/tasks/automated-machine-management/machine_deletions).
func (c *Changer) nextPods(ctx context.Context, cluster *workload.Cluster, s *Subject) ([]drained, error) {
	pods, err := cluster.PodsOn(ctx, s.node())
	if err != nil {
		return nil, err
	}
	rules, err := c.drainRules(ctx, s)
	if err != nil {
		return nil, err
	}
	var namespaces map[string]map[string]string
	if len(rules) > 0 {
		if namespaces, err = cluster.NamespaceLabels(ctx); err != nil {
			return nil, err
		}
	}
	var next []drained
	for i := range pods {
		how := drainOf(&pods[i], namespaces[pods[i].Namespace], rules)
		pod := drained{Pod: &pods[i], completes: how.Behavior == clusterv1.MachineDrainRuleDrainBehaviorWaitCompleted, order: ptr.Deref(how.Order, 0)}
		switch {
		case how.Behavior == clusterv1.MachineDrainRuleDrainBehaviorSkip:
		case len(next) == 0 || pod.order < next[0].order:
			next = []drained{pod}
		case pod.order == next[0].order:
			next = append(next, pod)
		}
	}
	return next, nil
}

// drainRules returns the MachineDrainRules that select the Machine, sorted by name.
func (c *Changer) drainRules(ctx context.Context, s *Subject) ([]clusterv1.MachineDrainRule, error) {
	list := &clusterv1.MachineDrainRuleList{}
	if err := c.Live.List(ctx, list, client.InNamespace(s.Machine.Namespace)); err != nil {
		return nil, fmt.Errorf("failed to list MachineDrainRules: %w", err)
	}
	rules := slices.DeleteFunc(list.Items, func(rule clusterv1.MachineDrainRule) bool {
		return len(rule.Spec.Machines) > 0 && !slices.ContainsFunc(rule.Spec.Machines, func(m clusterv1.MachineDrainRuleMachineSelector) bool {
			return selects(m.Selector, s.Machine.Labels) && selects(m.ClusterSelector, s.Cluster.Labels)
		})
	})
	slices.SortFunc(rules, func(a, b clusterv1.MachineDrainRule) int { return strings.Compare(a.Name, b.Name) })
	return rules, nil
}

// drainOf returns how a pod is drained: by its kind, its label, or the first rule that selects the pod.
func drainOf(pod *corev1.Pod, namespace map[string]string, rules []clusterv1.MachineDrainRule) clusterv1.MachineDrainRuleDrainConfig {
	_, static := pod.Annotations[corev1.MirrorPodAnnotationKey]
	owner, label := metav1.GetControllerOf(pod), strings.ToLower(pod.Labels[clusterv1.PodDrainLabel])
	switch {
	case static, owner != nil && owner.Kind == "DaemonSet", pod.Status.Phase == corev1.PodSucceeded, pod.Status.Phase == corev1.PodFailed, label == "skip":
		return clusterv1.MachineDrainRuleDrainConfig{Behavior: clusterv1.MachineDrainRuleDrainBehaviorSkip}
	case strings.ReplaceAll(label, "-", "") == "waitcompleted":
		return clusterv1.MachineDrainRuleDrainConfig{Behavior: clusterv1.MachineDrainRuleDrainBehaviorWaitCompleted}
	}
	for i := range rules {
		if spec := &rules[i].Spec; len(spec.Pods) == 0 || slices.ContainsFunc(spec.Pods, func(p clusterv1.MachineDrainRulePodSelector) bool {
			return selects(p.Selector, pod.Labels) && selects(p.NamespaceSelector, namespace)
		}) {
			return spec.Drain
		}
	}
	return clusterv1.MachineDrainRuleDrainConfig{Behavior: clusterv1.MachineDrainRuleDrainBehaviorDrain}
}

// selects reports whether a selector matches. A missing selector matches everything. Cluster API admits no invalid
// selector.
func selects(selector *metav1.LabelSelector, set map[string]string) bool {
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	return selector == nil || err == nil && parsed.Matches(labels.Set(set))
}
