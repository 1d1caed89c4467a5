package admission_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/test/support/pages"
)

// A refusal would make a working installation look broken.
func TestProbesOfAnInstallationAreAdmitted(t *testing.T) {
	g := NewWithT(t)
	block := pages.Read(t, "../../../docs/install.md").Take(t, "Verify the installation", "--dry-run=server")
	_, manifests, _ := strings.Cut(strings.TrimSuffix(block.Text, "EOF\n"), "<<'EOF'\n")
	probes := strings.Split(manifests, "---\n")
	g.Expect(probes).To(HaveLen(2), "one for each provider")
	for _, probe := range probes {
		g.Expect(kube.Create(t.Context(), parse(t, space(t, nil), probe), client.DryRunAll)).To(Succeed())
	}
}
