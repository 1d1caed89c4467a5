package main

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/workload"
)

// changesInPlace lets the upgrade change all Nodes in place, until the test ends.
func (w *checked) changesInPlace(t *testing.T) {
	for _, name := range []string{"n0", "n1", "n2", "w0"} {
		w.nodeStatus(name, func(s *corev1.NodeStatus) {
			s.Images = []corev1.ContainerImage{{Names: []string{"docker.io/rancher/mirrored-pause:3.6"}}}
		})
	}
	before := w.cp.Spec.Rollout.InPlace.Mode
	w.edit(w.cp, func() { w.cp.Spec.Rollout.InPlace.Mode = controlplanev1.InPlaceMode("Prefer") })
	t.Cleanup(func() { w.edit(w.cp, func() { w.cp.Spec.Rollout.InPlace.Mode = before }) })
}

func (w *checked) nodeStatus(name string, change func(*corev1.NodeStatus)) {
	node := &corev1.Node{}
	w.g.Expect(w.api.Get(w.Context(), client.ObjectKey{Name: name}, node)).To(Succeed())
	change(&node.Status)
	w.status(node)
}

func (w *checked) taskPods(t *testing.T) {
	g := NewWithT(t)
	w.changesInPlace(t)
	result := func() string { return w.check(t, newVersion).of(check.TaskPods) }
	const passed = "passed: the task's pod passes a dry run, and has room on 4 Nodes"
	g.Expect(result()).To(Equal(passed))

	allow := func(node, pods string) {
		w.nodeStatus(node, func(s *corev1.NodeStatus) {
			s.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse(pods)}
		})
	}
	for node, pods := range map[string]string{"n1": "4", "w0": "0"} {
		allow(node, pods)
		g.Expect(result()).To(HavePrefix("blocked: Node " + node + " is full"))
		allow(node, "110")
	}

	memory := corev1.ResourceList{corev1.ResourceLimitsMemory: resource.MustParse("1Gi")}
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: "site"}, Spec: corev1.ResourceQuotaSpec{Hard: memory}}
	w.create(quota)
	quota.Status = corev1.ResourceQuotaStatus{Hard: memory, Used: memory}
	w.status(quota)
	g.Eventually(result).Should(MatchRegexp("^blocked: .*failed quota: site: must specify limits.memory"))
	g.Expect(w.check(t, newVersion).Clusters[0].Denied).To(BeEmpty(), "a quota is no missing permission")
	g.Expect(w.api.Delete(t.Context(), quota)).To(Succeed())
	g.Eventually(result).Should(Equal(passed))

	// The kubeconfig of the cluster may only read.
	meta := metav1.ObjectMeta{Name: "reader"}
	w.create(&rbacv1.ClusterRole{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{{APIGroups: []string{"*"}, Resources: []string{"*"}, Verbs: []string{"get", "list"}}}})
	w.create(&rbacv1.ClusterRoleBinding{
		ObjectMeta: meta, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: meta.Name}, Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: meta.Name}},
	})
	g.Eventually(func() string {
		s := w.session()
		s.Connector.Clusters = workload.New(workload.Kubeconfigs{Secrets: s.Client, Adjust: func(c *rest.Config) { c.Impersonate.UserName = meta.Name }})
		return w.ask(t, question(newVersion), s).of(check.TaskPods)
	}).Should(HavePrefix("unknown: the dry run needs the permission to create pods"))

	pods := &corev1.PodList{}
	g.Expect(w.api.List(t.Context(), pods, client.MatchingLabels{"app.kubernetes.io/name": "drover-task"})).To(Succeed())
	g.Expect(pods.Items).To(BeEmpty())
}
