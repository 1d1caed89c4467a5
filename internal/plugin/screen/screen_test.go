package screen

import (
	"testing"

	. "github.com/onsi/gomega"
)

func TestFit(t *testing.T) {
	const text = `Needs you: the first line has no column at all.
blocked by! Pod shop/cart-0: a budget allows nothing
You can     - free the pods that remain on the Node
            $ systemctl restart --no-block rke2-server
Runbook     https://example.com/a/link/that/stays/whole
  12. the Machine controller drains the old server
budgets  BLOCKED  a budget allows no disruption
`
	g := NewWithT(t)
	g.Expect(Fit(text, 0)).To(Equal(text))
	g.Expect(Fit(text, 40)).To(Equal(`Needs you: the first line has no column
at all.
blocked by! Pod shop/cart-0: a budget
            allows nothing
You can     - free the pods that remain
              on the Node
            $ systemctl restart --no-block rke2-server
Runbook     https://example.com/a/link/that/stays/whole
  12. the Machine controller drains the
      old server
budgets  BLOCKED  a budget allows no
                  disruption
`))
}

func TestNoCommandIsWrapped(t *testing.T) {
	for _, command := range []string{
		"kubectl -n rke2-control-plane-system describe pods",
		"kubectl create clusterrole capm3-rke2 --verb=get --resource=rke2configs && kubectl create clusterrolebinding capm3-rke2 --clusterrole=capm3-rke2",
		"clusterctl init --bootstrap - --control-plane -",
		"kubectl drover upgrade production -n shop --version v1.36.3+rke2r1",
		"kubectl annotate machine NAME cluster.x-k8s.io/delete-machine=yes",
		"journalctl -u drover-task -u rke2-server",
	} {
		for _, end := range []string{"", ", and then wait for a long time", " (https://example.com/a/page)"} {
			for limit := 30; limit <= 120; limit++ {
				text := Fit("managers       BLOCKED  Advice: to see the cause, run: "+command+end+"\n", limit)
				NewWithT(t).Expect(text).To(ContainSubstring(command), "%d columns", limit)
			}
		}
	}
}

func TestASentenceAfterACommandIsWrapped(t *testing.T) {
	lines := Wrap("", "kubectl drover status -A shows the rollouts that have a slot in each of the namespaces", 50)
	NewWithT(t).Expect(lines).To(HaveEach(WithTransform(Width, BeNumerically("<=", 50))))
}
