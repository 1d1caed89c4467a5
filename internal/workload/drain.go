package workload

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The reads below show what blocks the drain of a Node or the detachment of
// volumes.

// PodsOn lists the pods of a Node.
func (c *Cluster) PodsOn(ctx context.Context, node string) ([]corev1.Pod, error) {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	list := &corev1.PodList{}
	if err := c.client.List(ctx, list, client.MatchingFields{"spec.nodeName": node}); err != nil {
		return nil, fmt.Errorf("failed to list pods on Node %s: %w", node, err)
	}
	return list.Items, nil
}

// DisruptionBudgets lists the PodDisruptionBudgets of a namespace.
func (c *Cluster) DisruptionBudgets(ctx context.Context, namespace string) ([]policyv1.PodDisruptionBudget, error) {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	list := &policyv1.PodDisruptionBudgetList{}
	if err := c.client.List(ctx, list, client.InNamespace(namespace)); err != nil {
		return nil, fmt.Errorf("failed to list PodDisruptionBudgets in %s: %w", namespace, err)
	}
	return list.Items, nil
}

// PodsOfBudget lists the first pods that a PodDisruptionBudget selects.
func (c *Cluster) PodsOfBudget(ctx context.Context, budget *policyv1.PodDisruptionBudget, limit int64) ([]corev1.Pod, error) {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	list := &corev1.PodList{}
	selector, err := metav1.LabelSelectorAsSelector(budget.Spec.Selector)
	if err == nil {
		err = c.client.List(ctx, list, client.InNamespace(budget.Namespace), client.MatchingLabelsSelector{Selector: selector}, client.Limit(limit))
	}
	if err != nil {
		return nil, fmt.Errorf("failed to list the pods of PodDisruptionBudget %s/%s: %w", budget.Namespace, budget.Name, err)
	}
	return list.Items, nil
}

// NamespaceLabels returns the labels of a namespace.
func (c *Cluster) NamespaceLabels(ctx context.Context, name string) (map[string]string, error) {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	namespace := &corev1.Namespace{}
	if err := c.client.Get(ctx, client.ObjectKey{Name: name}, namespace); err != nil {
		return nil, fmt.Errorf("failed to read Namespace %s: %w", name, err)
	}
	return namespace.Labels, nil
}

// VolumeAttachments lists the volumes that are attached to a Node.
func (c *Cluster) VolumeAttachments(ctx context.Context, node string) ([]storagev1.VolumeAttachment, error) {
	attached, err := List(ctx, c.client, &storagev1.VolumeAttachmentList{}, func(a *storagev1.VolumeAttachment) bool {
		return a.Spec.NodeName == node && a.Status.Attached
	})
	if err != nil {
		return nil, fmt.Errorf("failed to list VolumeAttachments: %w", err)
	}
	return attached, nil
}

// ClaimOf returns the claim of a PersistentVolume as namespace/name, empty if
// there is none or the PersistentVolume can't be read.
func (c *Cluster) ClaimOf(ctx context.Context, volume string) string {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	pv := &corev1.PersistentVolume{}
	if err := c.client.Get(ctx, client.ObjectKey{Name: volume}, pv); err != nil || pv.Spec.ClaimRef == nil {
		return ""
	}
	return pv.Spec.ClaimRef.Namespace + "/" + pv.Spec.ClaimRef.Name
}
