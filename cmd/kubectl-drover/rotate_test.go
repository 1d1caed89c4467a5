package main

import (
	"os"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/workload/clustertest"
)

func TestSubjectsOfRotate(t *testing.T) {
	g := NewWithT(t)
	for _, args := range [][]string{{"c"}, {"c", "certs"}, {"token", "c"}, {"c", "token", "certificates"}} {
		_, err := command(t, append([]string{"rotate", "--kubeconfig", "/no/such/file"}, args...)...)
		g.Expect(err).To(MatchError(HaveSuffix("kubectl drover rotate CLUSTER certificates|encryption-keys|token")))
	}
	g.Expect(command(t, "__complete", "rotate", "c", "")).To(HavePrefix("certificates\nencryption-keys\ntoken\n:4\n"))
}

// TestRotate runs the command with the permissions that the documentation lists.
func TestRotate(t *testing.T) {
	w := newFixture(t)
	g := w.g
	page, err := os.ReadFile("../../docs/operate/rotation.md")
	g.Expect(err).NotTo(HaveOccurred())
	_, block, _ := strings.Cut(string(page), "needs these permissions:\n\n```yaml\n")
	block, _, _ = strings.Cut(block, "```")
	var rules []rbacv1.PolicyRule
	g.Expect(yaml.UnmarshalStrict([]byte(block), &rules)).To(Succeed())
	kubeconfig := w.operator("rotates", rules...)
	s, n := &w.cp.Status, w.cp.Spec.Replicas
	s.ObservedGeneration, s.Replicas, s.ReadyReplicas, s.UpToDateReplicas = w.cp.Generation, n, n, n
	conditions.Set(w.cp, metav1.Condition{Type: controlplanev1.AvailableCondition, Status: metav1.ConditionTrue, Reason: "Available"})
	w.status(w.cp)
	run := func(args ...string) (string, error) {
		return command(t, append([]string{"rotate", "c", "--wait=false", "-n", clustertest.Namespace, "--kubeconfig", kubeconfig}, args...)...)
	}
	// The API server needs a moment to know new roles.
	g.Eventually(run).WithArguments("EncryptionKeys", "-y", "--skip-snapshot").WithTimeout(time.Minute).Should(ContainSubstring("Created RKE2Rotation c-encryption-keys-"))
	g.Expect(run("encryption-keys", "--accept-outage")).To(ContainSubstring("No further rotation is requested"))
	list := &controlplanev1.RKE2RotationList{}
	g.Expect(w.api.List(t.Context(), list)).To(Succeed())
	g.Expect(list.Items).To(ConsistOf(HaveField("Spec", controlplanev1.RKE2RotationSpec{
		ClusterName: "c", What: controlplanev1.RotateEncryptionKeys, AcceptOutage: true, SkipSnapshot: true,
	})))
}
