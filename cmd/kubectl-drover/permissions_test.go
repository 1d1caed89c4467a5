package main

import (
	"testing"

	. "github.com/onsi/gomega"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/test/support/pages"
)

const permissionsPage = "../../docs/reference/permissions.md"

// documentedRules returns the RBAC rules that the manual lists below a heading.
func documentedRules(t *testing.T, heading string) []rbacv1.PolicyRule {
	t.Helper()
	var rules []rbacv1.PolicyRule
	block := pages.Read(t, permissionsPage).Take(t, heading, "apiGroups")
	NewWithT(t).Expect(yaml.UnmarshalStrict([]byte(block.Text), &rules)).To(Succeed())
	return rules
}
