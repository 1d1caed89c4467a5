// Package drainrule decides how a pod is drained, as the Machine controller does (core/reconcilers/machine/drain of
// Cluster API 1.14). Unlike there, a pod is also skipped if its DaemonSet does not exist.
package drainrule

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Rules are the MachineDrainRules that select one Machine, sorted by name.
type Rules []clusterv1.MachineDrainRule

// For reads the Rules of a Machine from the management cluster.
func For(ctx context.Context, r client.Reader, cluster *clusterv1.Cluster, m *clusterv1.Machine) (Rules, error) {
	list := &clusterv1.MachineDrainRuleList{}
	if err := r.List(ctx, list, client.InNamespace(m.Namespace)); err != nil {
		return nil, fmt.Errorf("failed to list MachineDrainRules: %w", err)
	}
	slices.SortFunc(list.Items, func(a, b clusterv1.MachineDrainRule) int { return strings.Compare(a.Name, b.Name) })
	return slices.DeleteFunc(list.Items, func(rule clusterv1.MachineDrainRule) bool {
		return len(rule.Spec.Machines) > 0 && !slices.ContainsFunc(rule.Spec.Machines, func(s clusterv1.MachineDrainRuleMachineSelector) bool {
			return Selects(s.Selector, m.Labels) && Selects(s.ClusterSelector, cluster.Labels)
		})
	}), nil
}

// Namespaces reads the labels of a namespace of the workload cluster.
type Namespaces func(ctx context.Context, name string) (map[string]string, error)

// Of returns how a pod is drained: by its kind, its label, or the first rule that selects the pod. With an error, the
// result is the default.
func (r Rules) Of(ctx context.Context, pod *corev1.Pod, namespaces Namespaces) (clusterv1.MachineDrainRuleDrainConfig, error) {
	how := clusterv1.MachineDrainRuleDrainConfig{Behavior: OwnBehavior(pod)}
	if how.Behavior != clusterv1.MachineDrainRuleDrainBehaviorDrain {
		return how, nil
	}
	for i := range r {
		if len(r[i].Spec.Pods) == 0 {
			return r[i].Spec.Drain, nil
		}
		for _, s := range r[i].Spec.Pods {
			if !Selects(s.Selector, pod.Labels) {
				continue
			}
			if s.NamespaceSelector == nil {
				return r[i].Spec.Drain, nil
			}
			namespace, err := namespaces(ctx, pod.Namespace)
			if err != nil {
				return how, err
			}
			if Selects(s.NamespaceSelector, namespace) {
				return r[i].Spec.Drain, nil
			}
		}
	}
	return how, nil
}

// OwnBehavior returns how a pod is drained without any rule.
func OwnBehavior(pod *corev1.Pod) clusterv1.MachineDrainRuleDrainBehavior {
	_, static := pod.Annotations[corev1.MirrorPodAnnotationKey]
	owner, label := metav1.GetControllerOf(pod), pod.Labels[clusterv1.PodDrainLabel]
	ended := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
	switch {
	case static, owner != nil && owner.Kind == "DaemonSet" && !ended, strings.EqualFold(label, string(clusterv1.MachineDrainRuleDrainBehaviorSkip)):
		return clusterv1.MachineDrainRuleDrainBehaviorSkip
	case strings.EqualFold(strings.Replace(label, "-", "", 1), string(clusterv1.MachineDrainRuleDrainBehaviorWaitCompleted)):
		return clusterv1.MachineDrainRuleDrainBehaviorWaitCompleted
	default:
		return clusterv1.MachineDrainRuleDrainBehaviorDrain
	}
}

// Selects reports whether a selector matches. A missing selector matches everything. Cluster API admits no invalid
// selector.
func Selects(selector *metav1.LabelSelector, set map[string]string) bool {
	if selector == nil {
		return true
	}
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	return err == nil && parsed.Matches(labels.Set(set))
}
