package blocker

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/workload/drainrule"
	"github.com/drover-project/drover/internal/workload/pdb"
)

// overdue is how long a pod may exceed its grace period before the kubelet is
// named as the reason.
const overdue = 30 * time.Second

// pods returns the pods that block the drain, by the rules of the Machine
// controller (core/reconcilers/machine/drain of Cluster API 1.14). Pods of
// DaemonSets, static pods, and pods that a label or a MachineDrainRule skips do
// not block the drain.
func (f Finder) pods(ctx context.Context, s *scope.Scope, m model.Machine, now time.Time) ([]explain.BlockingObject, error) {
	pods, err := f.Workload.PodsOn(ctx, m.NodeName)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(pods, func(a, b corev1.Pod) int { return strings.Compare(a.Namespace+"/"+a.Name, b.Namespace+"/"+b.Name) })
	// Without the permission to read rules or namespaces, the default applies.
	var rules drainrule.Rules
	var began time.Time
	if machine := s.Machines[m.Name]; machine != nil {
		rules, _ = drainrule.For(ctx, f.Client, s.Cluster, machine)
		began, _ = drainTimes(m, machine)
	}
	budgets := map[string][]policyv1.PodDisruptionBudget{}
	var out []explain.BlockingObject
	var failed error
	for i := range pods {
		pod := &pods[i]
		how, _ := rules.Of(ctx, pod, f.Workload.NamespaceLabels)
		behavior := how.Behavior
		if behavior == clusterv1.MachineDrainRuleDrainBehaviorSkip {
			continue
		}
		if _, read := budgets[pod.Namespace]; !read && behavior == clusterv1.MachineDrainRuleDrainBehaviorDrain && pod.DeletionTimestamp.IsZero() {
			if budgets[pod.Namespace], err = f.Workload.DisruptionBudgets(ctx, pod.Namespace); err != nil {
				failed = err
			}
		}
		o := why(pod, behavior, budgets[pod.Namespace], began, now)
		o.Machine = m.Name
		o.Kind = "Pod"
		o.Name = pod.Namespace + "/" + pod.Name
		out = append(out, o)
	}
	// Pods that need an operator come first.
	slices.SortStableFunc(out, func(a, b explain.BlockingObject) int { return rank(a) - rank(b) })
	return out, failed
}

func rank(o explain.BlockingObject) int {
	if o.Stuck {
		return 0
	}
	return 1
}

// why returns the reason for which a pod remains on its Node, in a drain since a time.
func why(pod *corev1.Pod, behavior clusterv1.MachineDrainRuleDrainBehavior, budgets []policyv1.PodDisruptionBudget, began, now time.Time) explain.BlockingObject {
	switch {
	case !pod.DeletionTimestamp.IsZero():
		return ending(pod, now)
	case behavior == clusterv1.MachineDrainRuleDrainBehaviorWaitCompleted:
		return explain.BlockingObject{
			Why: "must complete first (" + clusterv1.PodDrainLabel + ": wait-completed, or a MachineDrainRule)", Since: began,
			Unblock: "it ends when the pod has completed",
		}
	}
	if o, held := Budget(pod, budgets); held {
		o.Since = began
		return o
	}
	return explain.BlockingObject{Why: "is about to be evicted", Unblock: "no action is needed"}
}

// Budget reports whether the budgets of its namespace prevent the eviction of a pod, by the rules of the eviction API.
func Budget(pod *corev1.Pod, budgets []policyv1.PodDisruptionBudget) (explain.BlockingObject, bool) {
	covering := pdb.Covering(pod, budgets)
	if len(covering) > 1 {
		names := make([]string, 0, len(covering))
		for _, b := range covering {
			names = append(names, b.Name)
		}
		return explain.BlockingObject{
			Stuck: true, Why: "covered by more than one PodDisruptionBudget, so that Kubernetes never evicts the pod: " + strings.Join(names, ", "),
			Unblock: "change the budgets so that only one covers the pod",
		}, true
	}
	if len(covering) == 1 && pdb.Forbids(covering[0], pod, 1) {
		b := covering[0]
		return explain.BlockingObject{
			Stuck: true,
			Why: fmt.Sprintf("PodDisruptionBudget %s allows %d disruptions: %s, %d required", b.Name,
				b.Status.DisruptionsAllowed, explain.Plural(int(b.Status.CurrentHealthy), "healthy pod"), b.Status.DesiredHealthy),
			Unblock: "add healthy pods, or change the budget",
		}, true
	}
	return explain.BlockingObject{}, false
}

// ending returns why a deleted pod still exists. The deletionTimestamp includes
// the grace period.
func ending(pod *corev1.Pod, now time.Time) explain.BlockingObject {
	grace := time.Duration(ptr.Deref(pod.DeletionGracePeriodSeconds, 0)) * time.Second
	o := explain.BlockingObject{Since: pod.DeletionTimestamp.Add(-grace), Unblock: "no action is needed"}
	switch {
	case len(pod.Finalizers) > 0:
		o.Stuck = true
		o.Why = "is deleted, but has the finalizer " + strings.Join(pod.Finalizers, ", ")
		o.Unblock = "remove the finalizer if its owner is gone"
	case now.Sub(pod.DeletionTimestamp.Time) > overdue:
		o.Stuck = true
		o.Why = fmt.Sprintf("has exceeded its grace period of %s: the kubelet does not stop the pod", grace)
		o.Unblock = "check the kubelet of the Node, or delete the pod with --grace-period=0 --force if the host is gone"
	default:
		o.Why = fmt.Sprintf("is within its grace period of %s", grace)
	}
	return o
}
