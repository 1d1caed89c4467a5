// Package pdb finds the pods that PodDisruptionBudgets protect, by the rules of the eviction API
// (pkg/registry/core/pod/storage/eviction.go of Kubernetes 1.36).
package pdb

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/drainrule"
	"github.com/drover-project/drover/internal/workload/podowner"
)

// Covering returns those budgets of its namespace that the eviction of a pod depends on.
func Covering(pod *corev1.Pod, budgets []policyv1.PodDisruptionBudget) []*policyv1.PodDisruptionBudget {
	notRunning := []corev1.PodPhase{corev1.PodPending, corev1.PodSucceeded, corev1.PodFailed}
	if slices.Contains(notRunning, pod.Status.Phase) || !pod.DeletionTimestamp.IsZero() {
		return nil
	}
	var covering []*policyv1.PodDisruptionBudget
	for i := range budgets {
		if b := &budgets[i]; b.Spec.Selector != nil && drainrule.Selects(b.Spec.Selector, pod.Labels) {
			covering = append(covering, b)
		}
	}
	return covering
}

// byNamespace reads the budgets of each namespace once.
type byNamespace map[string][]policyv1.PodDisruptionBudget

func (b byNamespace) covering(ctx context.Context, cluster *workload.Cluster, pod *corev1.Pod) ([]*policyv1.PodDisruptionBudget, error) {
	if _, read := b[pod.Namespace]; !read {
		budgets, err := cluster.DisruptionBudgets(ctx, pod.Namespace)
		if err != nil {
			return nil, err
		}
		b[pod.Namespace] = budgets
	}
	return Covering(pod, b[pod.Namespace]), nil
}

// Forbids reports whether the only budget of a running pod prevents the eviction, if a number of pods go together.
func Forbids(b *policyv1.PodDisruptionBudget, pod *corev1.Pod, together int32) bool {
	switch {
	case b.Status.DisruptionsAllowed >= together:
		return false
	case podowner.IsReady(pod):
		return true
	case ptr.Deref(b.Spec.UnhealthyPodEvictionPolicy, policyv1.IfHealthyBudget) == policyv1.AlwaysAllow:
		return false
	default:
		return b.Status.DesiredHealthy <= 0 || b.Status.CurrentHealthy < b.Status.DesiredHealthy
	}
}

// Protected returns the pods of a Node that a budget does not allow to end now, all at once. Pods that a drain skips do
// not count. The names are sorted, and have the form namespace/name.
func Protected(ctx context.Context, cluster *workload.Cluster, rules drainrule.Rules, node string) ([]string, error) {
	pods, err := cluster.PodsOn(ctx, node)
	if err != nil {
		return nil, err
	}
	budgets := byNamespace{}
	covering := map[*corev1.Pod][]*policyv1.PodDisruptionBudget{}
	ready := map[*policyv1.PodDisruptionBudget]int32{}
	for i := range pods {
		pod := &pods[i]
		how, err := rules.Of(ctx, pod, cluster.NamespaceLabels)
		if err != nil {
			return nil, err
		}
		if how.Behavior == clusterv1.MachineDrainRuleDrainBehaviorSkip {
			continue
		}
		if covering[pod], err = budgets.covering(ctx, cluster, pod); err != nil {
			return nil, err
		}
		if len(covering[pod]) > 0 && podowner.IsReady(pod) {
			ready[covering[pod][0]]++
		}
	}
	var names []string
	for pod, b := range covering {
		// Kubernetes evicts no pod with two budgets.
		if len(b) > 1 || (len(b) == 1 && Forbids(b[0], pod, max(ready[b[0]], 1))) {
			names = append(names, pod.Namespace+"/"+pod.Name)
		}
	}
	slices.Sort(names)
	return names, nil
}
