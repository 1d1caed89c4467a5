package pdb

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/podowner"
)

// mostPods limits the reads for one budget. A few lost pods matter least in a large one.
const mostPods = 100

// Orphans finds budgets that count a pod whose Node does not exist. Kubernetes needs about a minute to delete such pods
// (pkg/controller/podgc), for example after a restore. Until then, it would evict the last pod that really runs.
//
// Orphans reads each object once, so it serves one round of evictions.
type Orphans struct {
	cluster  *workload.Cluster
	budgets  byNamespace
	refusals map[*policyv1.PodDisruptionBudget]string
	existing map[string]bool
}

// NewOrphans begins a round of evictions.
func NewOrphans(cluster *workload.Cluster) *Orphans {
	return &Orphans{
		cluster: cluster, budgets: byNamespace{},
		refusals: map[*policyv1.PodDisruptionBudget]string{}, existing: map[string]bool{},
	}
}

// Refusal returns why the eviction of a pod has to wait, empty if the API server may decide.
func (o *Orphans) Refusal(ctx context.Context, pod *corev1.Pod) (string, error) {
	covering, err := o.budgets.covering(ctx, o.cluster, pod)
	if err != nil {
		return "", err
	}
	if len(covering) != 1 || covering[0].Status.DisruptionsAllowed == 0 {
		return "", nil
	}
	return o.refusalOf(ctx, covering[0])
}

// AreCounted reports whether a budget of the pods counts an orphan. It is for evictions that others make later, when a
// budget that allows none now may allow one.
func (o *Orphans) AreCounted(ctx context.Context, pods []corev1.Pod) (bool, error) {
	for i := range pods {
		covering, err := o.budgets.covering(ctx, o.cluster, &pods[i])
		if err != nil {
			return false, err
		}
		for _, budget := range covering {
			if refusal, err := o.refusalOf(ctx, budget); refusal != "" || err != nil {
				return refusal != "", err
			}
		}
	}
	return false, nil
}

func (o *Orphans) refusalOf(ctx context.Context, budget *policyv1.PodDisruptionBudget) (string, error) {
	if _, checked := o.refusals[budget]; !checked {
		refusal, err := o.check(ctx, budget)
		if err != nil {
			return "", err
		}
		o.refusals[budget] = refusal
	}
	return o.refusals[budget], nil
}

func (o *Orphans) check(ctx context.Context, budget *policyv1.PodDisruptionBudget) (string, error) {
	pods, err := o.cluster.PodsOfBudget(ctx, budget, mostPods)
	if err != nil {
		return "", err
	}
	for i := range pods {
		pod, name := &pods[i], pods[i].Spec.NodeName
		isCounted := podowner.IsReady(pod) && pod.DeletionTimestamp.IsZero()
		if !isCounted || name == "" || o.existing[name] {
			continue
		}
		node, err := o.cluster.Node(ctx, name)
		if err != nil {
			return "", err
		}
		if node == nil {
			return fmt.Sprintf("the disruption budget %s still counts pod %s, whose Node %s does not exist", budget.Name, pod.Name, name), nil
		}
		o.existing[name] = true
	}
	return "", nil
}
