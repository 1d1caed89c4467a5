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
