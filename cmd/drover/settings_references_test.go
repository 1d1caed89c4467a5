package main

import (
	"slices"
	"testing"

	. "github.com/onsi/gomega"
)

func TestCrossNamespaceReferences(t *testing.T) {
	const flag = "--allow-cross-namespace-references"
	all := []string{"own", "shared", "registry", "share", "kube-system"}
	allowed := func(args ...string) []string {
		o, err := parse(args...)
		NewWithT(t).Expect(err).NotTo(HaveOccurred())
		return slices.DeleteFunc(slices.Clone(all), func(namespace string) bool {
			_, ok := o.Webhooks.CrossNamespaceReferences.Resolve("own", namespace)
			return !ok
		})
	}
	g := NewWithT(t)
	g.Expect(allowed()).To(ConsistOf("own"))
	for _, value := range []string{"", "=1", "=t", "=T", "=true", "=TRUE", "=True"} {
		g.Expect(allowed(flag+value)).To(Equal(all), value)
	}
	for _, value := range []string{"=0", "=f", "=F", "=false", "=FALSE", "=False"} {
		g.Expect(allowed(flag, flag+value)).To(ConsistOf("own"), value)
	}
	g.Expect(allowed(flag + "=shared")).To(ConsistOf("own", "shared"))
	g.Expect(allowed(flag, flag+"=shared, registry")).To(ConsistOf("own", "shared", "registry"))
	for value, want := range map[string]string{
		"": `"" is no name`, "shared,": `"" is no name`, "*": `"*" is no name`, "team-*": `"team-*" is no name`, "Shared": `"Shared" is no name`,
		"shared/login": `"shared/login" is no name`, "shared,true": `"true" is a boolean`, "false,shared": `"false" is a boolean`,
	} {
		_, err := parse(flag + "=" + value)
		g.Expect(err).To(MatchError(And(ContainSubstring(flag), ContainSubstring(want), ContainSubstring("use true, false, or namespaces"))), value)
	}
}
