package network

import (
	"context"
	"fmt"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// RKE2 packs each chart with the demand for the Kubernetes version of its release. The Jobs of flannel and CoreDNS ask
// the API server of their own Node, so they fail on a server that has the previous release. The scheduler may choose
// any server. These steps choose for it, so that each run meets both cases.

// allowJobs cordons all servers but those that pass a test, and moves the pods of the Jobs away from the cordoned ones.
func (c *cluster) allowJobs(ctx context.Context, allowed func(node string) bool) {
	c.WaitNone(ctx, "the cordons", func(ctx context.Context) []string {
		for _, m := range harness.Must(c.Servers(ctx)) {
			if node := m.Status.NodeRef.Name; node != "" && m.DeletionTimestamp == nil {
				harness.Patch(ctx, c.Workload, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: node}}, harness.Fields{"spec": harness.Fields{"unschedulable": !allowed(node)}})
			}
		}
		for _, pod := range c.systemPods(ctx, client.HasLabels{jobLabel}) {
			if pod.Spec.NodeName != "" && !allowed(pod.Spec.NodeName) && pod.Status.Phase != corev1.PodSucceeded {
				harness.Require(client.IgnoreNotFound(c.Workload.Delete(ctx, &pod)))
			}
		}
		return nil
	})
}

func anywhere(string) bool { return true }

// postponeJobs keeps the Jobs from getting pods, until the result is called. Only these pods request no resources.
func (c *cluster) postponeJobs(ctx context.Context) (start func()) {
	quota := &corev1.ResourceQuota{
		ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: "no-jobs"},
		Spec:       corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{corev1.ResourcePods: {}}, Scopes: []corev1.ResourceQuotaScope{corev1.ResourceQuotaScopeBestEffort}},
	}
	harness.Create(ctx, c.Workload, quota)
	return func() { harness.Require(c.Workload.Delete(ctx, quota)) }
}

// waitJobFails waits until the Job of flannel has failed once.
func (c *cluster) waitJobFails(ctx context.Context) {
	c.WaitNone(ctx, "the Job of flannel to fail on a server with the previous release", func(ctx context.Context) []string {
		for _, pod := range c.systemPods(ctx, client.MatchingLabels{jobLabel: flannelChart}) {
			if slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.RestartCount > 0 }) {
				c.Run.Step("pod %s fails on Node %s", pod.Name, pod.Spec.NodeName)
				return nil
			}
		}
		return []string{"it has not failed"}
	})
}

// stallFlannel keeps the worker's pod of flannel from being replaced, until the result is called.
func (c *cluster) stallFlannel(ctx context.Context) (release func()) {
	pods := c.systemPods(ctx, client.MatchingLabels{"app": "flannel"})
	worker := c.Workers(ctx)[0].Status.NodeRef.Name
	pod := &pods[slices.IndexFunc(pods, func(p corev1.Pod) bool { return p.Spec.NodeName == worker })]
	named := metav1.ObjectMeta{Name: "stall-flannel"}
	deletions := admissionv1.RuleWithOperations{
		Operations: []admissionv1.OperationType{admissionv1.Delete},
		Rule:       admissionv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"pods"}},
	}
	policy := &admissionv1.ValidatingAdmissionPolicy{ObjectMeta: named, Spec: admissionv1.ValidatingAdmissionPolicySpec{
		MatchConstraints: &admissionv1.MatchResources{ResourceRules: []admissionv1.NamedRuleWithOperations{{ResourceNames: []string{pod.Name}, RuleWithOperations: deletions}}},
		Validations:      []admissionv1.Validation{{Expression: "false"}},
	}}
	binding := &admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: named, Spec: admissionv1.ValidatingAdmissionPolicyBindingSpec{
		PolicyName: policy.Name, ValidationActions: []admissionv1.ValidationAction{admissionv1.Deny},
	}}
	harness.Create(ctx, c.Workload, policy, binding)
	return func() {
		harness.Require(c.Workload.Delete(ctx, binding))
		// After many refusals, the DaemonSet's controller would wait for minutes.
		c.WaitNone(ctx, "the deletion of pod "+pod.Name, func(ctx context.Context) []string {
			harness.Require(client.IgnoreNotFound(c.Workload.Delete(ctx, pod)))
			return nil
		})
	}
}

// checkWaitsForFlannel records that Drover waits for the rollout of flannel. disturbed counts the servers that Drover has
// restarted or deleted, which must stay at a number.
func (c *cluster) checkWaitsForFlannel(ctx context.Context, disturbed func() int, number int) {
	var message string
	c.WaitNone(ctx, "the wait for flannel", func(ctx context.Context) []string {
		for _, w := range c.TypedPlane(ctx).Status.Waits {
			message = w.Message
			if w.Rule == "wait_for_charts" && strings.Contains(message, flannelSet) {
				return nil
			}
		}
		if disturbed() > number {
			return nil
		}
		return []string{message}
	})
	_, faults := c.Run.Watch(ctx, 3*harness.ReactionTime, func(context.Context) ([]string, error) {
		if n := disturbed(); n > number {
			return []string{fmt.Sprintf("%d servers were disturbed", n)}, nil
		}
		return nil, nil
	})
	c.Run.CheckNone("control plane", "waits while flannel is rolled out", faults, "%s", message)
}
